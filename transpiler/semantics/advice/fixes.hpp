//! The quick fixes that several diagnostics share. Each function sets the fix of `problem`, unless
//! the code has no place for it.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Converts the expression with `as`.
void offer_cast(Diagnostic& problem, Span value, TypeRef type);

/// Converts a number with `as`, but not a quotient to a float, because the author probably wants to
/// keep its fraction.
void offer_cast(Diagnostic& problem, Expr const& number, TypeRef type);

/// Converts a number to a string. The text of another value, such as an error union or a list, is
/// seldom the string that the author wants.
void offer_interpolation(Diagnostic& problem, Span value);

/// Converts the number in a call such as `f64(n)` or `str(n)`, which names a type.
void offer_conversion(Diagnostic& problem, Environment& environment, ast::Call const& call,
                      TypeRef type);

/// Adds an error type to the result of a function, which may be null. An open `error` is `!T`.
void offer_error_result(Diagnostic& problem, Environment const& environment,
                        Function const* function, TypeRef error);

/// Replaces the name of an actor, which was written as a type, with the type of a reference to it.
void offer_actor_reference(Diagnostic& problem, Actor const& actor);

/// Adds `self` to the parameters of a function, which may be null.
void offer_self_parameter(Diagnostic& problem, Environment const& environment,
                          Function const* function);

} // namespace janus::semantics
