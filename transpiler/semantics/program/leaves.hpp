//! Detects jumps inside an expression.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Returns whether the expression contains `return`, `?`, `break` or `continue` outside closures.
bool leaves(Expr& expression);

} // namespace janus::semantics
