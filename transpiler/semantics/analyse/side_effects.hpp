//! Finds out whether an expression does anything besides computing its value.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Returns false only if the expression, and every function that it calls, changes no variable
/// but its own, does no input or output, does not wait and does not jump. `panic`, `assert` and
/// `unwrap` count as effects; an overflow or a bad index does not. A function with
/// an error counts as having effects.
[[nodiscard]] bool may_have_effects(Builtins const& builtins, Expr& expression);

} // namespace janus::semantics
