//! Lowers `while` and `for`.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

/// Returns whether an iteration of the loop may end the actor's turn.
bool may_yield(semantics::Stmt const& loop);
/// Returns whether the type is a list, or a range that `janus::indexed` accepts.
bool is_indexed(semantics::TypeRef type);

class Loops : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Declares the `janus::FairTurn` if the function or one of its loops may yield.
    void begin_turn(semantics::Expr& body);
    /// Returns the statement that yields if the actor's turn is used up.
    cpp::Stmt await_turn() const;
    void while_(semantics::Stmt& statement);
    void for_(semantics::Stmt& statement);
    /// Returns the statements of one iteration, including the yield and the label for `continue`.
    Stmts loop_body(semantics::Stmt& loop, semantics::Expr& body);

private:
    /// Lowers a loop over a range to a counting `for`. Returns false if that form does not apply.
    bool for_range(semantics::For& loop);
    void for_each(semantics::For& loop);
    /// Returns the operand of a range-for: the place itself if the loop cannot change it, and
    /// otherwise a copy.
    cpp::Expr iterated(semantics::Expr& iterable, semantics::For& loop, bool is_viewed);
    std::string loop_variable(semantics::For& loop, std::string& type, Stmts& before);
    void end_label(semantics::Stmt const& loop);
};

} // namespace janus::lowering
