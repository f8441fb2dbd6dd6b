//! Dispatches an expression to the checker for its kind. Type checking is bidirectional: `expected`
//! is the type that the context wants, or null. It is a hint, which the expression need not follow.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Expressions : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* value_or_effect(ast::Expr const* expression, Want want, TypeRef expected);
    /// Checks a time, which is a `Duration` or a number of milliseconds (of seconds for options
    /// such as `max_seconds`). With `as_number`, a `Duration` is converted to milliseconds.
    Expr* check_time(ast::Expr const* expression, bool as_number = false);

private:
    Expr* by_kind(ast::Expr const* expression, Want want, TypeRef expected);
    Expr* comptime(ast::Wrapped const& expression, Want want, TypeRef expected);
};

} // namespace janus::semantics
