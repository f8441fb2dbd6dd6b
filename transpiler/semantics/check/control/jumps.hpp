//! `return`, `break`, `continue` and `fail`, and the error that may leave the function around.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Jumps : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// The error side of the function around, or null if it has none (or it is not known yet).
    /// `failing`: an error is about to leave. From a script it ends the program, as it does from a
    /// `main` that returns `!void`.
    TypeRef function_error_type(bool failing = false);
    bool errors_escape() const;
    Expr* jump(ast::Jump const& expression);
    /// The value of a `return` without one: success, if there may be an error.
    Expr* empty_return_value(Span span, TypeRef declared);
    Expr* fail_(ast::Jump const& expression);

private:
    Expr* return_outcome(ast::Jump const& expression, Jump& success);
    Expr* return_(ast::Jump const& expression);
};

} // namespace janus::semantics
