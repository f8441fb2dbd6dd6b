//! Finds the places where a local is read for the last time, so that its content may be moved out.
//! The analysis is conservative. A read counts as the last only if no other read of the local can
//! run after it or within the same statement, no loop repeats it, and no closure, `defer` or alias
//! sees the local.
#pragma once

#include "semantics/program/program.hpp"

#include <vector>

namespace janus::lowering {

/// Returns the last reads in one body (of a function, arm, hook or closure), sorted by address.
std::vector<semantics::Expr const*> last_uses(semantics::Expr& body);

} // namespace janus::lowering
