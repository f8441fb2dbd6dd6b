//! Decides whether a checked expression is constant, which means that it always has the same value
//! and has no side effects. `comptime` accepts only such expressions.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Returns the first subexpression that is not constant, or null if the whole expression is
/// constant.
Expr const* not_constant(Environment const& environment, Expr& expression);

} // namespace janus::semantics
