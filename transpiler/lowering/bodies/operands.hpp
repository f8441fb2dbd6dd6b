//! Orders the operands of one operation, and copies or lends those that the operation may
//! invalidate.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

class Operands : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Evaluates the operands from left to right and then looks up those that are places. If
    /// `operation` may run code of the program, the references that it receives are protected.
    std::vector<cpp::Expr> operands(std::vector<Operand> const& wanted, OperandOrder order,
                                    semantics::Expr const* operation = nullptr);
    /// Returns a copy of the value that no write can reach, not even one through a slice.
    cpp::Expr snapshot(semantics::Expr const& value, cpp::Expr text) const;

private:
    /// An operand that has been lowered but not yet passed to its operation.
    struct Lowered {
        cpp::Expr text;
        Effect effect = Effect::none;
        bool is_place = false; // looked up when the operation runs, after all other operands
        bool can_move = false; // a place in a collection or option
        bool is_lent = false;  // `text` stays empty until `Loans::lend` provides it
    };

    bool is_viewed_late(semantics::Expr const& call, semantics::Expr const& argument) const;
    Lowered lower_operand(Operand const& operand, Effect later, semantics::Expr const* operation);
    void keep(Operand const& operand, Lowered& lowered);
    bool is_left_alone(std::vector<Operand> const& wanted, std::size_t at) const;
    bool finish_reading(std::vector<Operand> const& wanted, std::vector<Lowered>& lowered,
                        std::vector<semantics::Local const*> const& locals, std::size_t except);
    void unshare(std::vector<Operand> const& wanted, std::vector<Lowered>& lowered,
                 semantics::Expr const* operation);
    bool must_keep(std::vector<Operand> const& wanted, std::vector<Lowered> const& lowered,
                   std::size_t at, OperandOrder order) const;
    std::vector<bool> needed_snapshots(std::vector<Operand> const& wanted,
                                       std::vector<Lowered> const& lowered,
                                       semantics::Expr const* operation) const;
};

} // namespace janus::lowering
