//! Checks `return`, `break`, `continue` and `fail`, and finds the errors that may leave the
//! enclosing function.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Jumps : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns the error type of the enclosing function, or null if it has none or it is not yet
    /// known. Set `failing` if an error is about to leave the function. A script then gets the
    /// result type `!void`, so that the error ends the program as it would from `main`.
    TypeRef function_error_type(bool failing = false);
    /// Returns whether any error may leave the current body, as it may in a task, an arm or a hook.
    bool errors_escape() const;
    /// Sets the quick fix that appends `?` to the value, if its error may leave the current body.
    void offer_propagation(Diagnostic& problem, Expr const& value);
    Expr* jump(ast::Jump const& expression);
    /// Returns the value of a bare `return`: success for `void ! E`, and null for `void`. Reports
    /// an error if the function must return a value.
    Expr* empty_return_value(Span span, TypeRef declared);
    Expr* fail_(ast::Jump const& expression);

private:
    Expr* return_outcome(ast::Jump const& expression, Jump& success);
    Expr* return_(ast::Jump const& expression);
};

} // namespace janus::semantics
