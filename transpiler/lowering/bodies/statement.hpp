//! Lowers sequences of statements, `let`, assignments and `defer`.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

class Statements : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Lowers the statements, with their comments, and then `value` into the target. Returns true
    /// if control evidently does not reach the end.
    bool statements(std::span<semantics::Stmt* const> list, semantics::Expr* value,
                    source::Span around, Target const& target);
    void let(semantics::Stmt& statement);
    /// Declares the `std::shared_ptr` that holds a variable which closures share.
    void declare_cell(semantics::Local const& local, cpp::Expr value);

private:
    void statement(semantics::Stmt& statement);
    /// Returns whether the value is the receiving end of a reply, as `Reply[T].new()` creates it.
    bool is_reply_receiver(semantics::Expr const& value) const;
    void let_pattern(semantics::Let& let);
    void assign(semantics::Stmt& statement);
    void defer(semantics::Stmt& statement);
    void compound_assign(semantics::Assign& made, cpp::Expr const& target);
    void let_reference(semantics::Let& let);
};

} // namespace janus::lowering
