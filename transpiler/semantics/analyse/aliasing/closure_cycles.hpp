//! Finds closures that are stored in a variable which they capture. The closure and the variable
//! would keep each other alive, because both are freed by counting references.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

/// Sets `Local::is_emptied` if the closure cannot be called after the variable's block has ended,
/// and otherwise reports S6001. Needs `find_captures` to have run.
void check_closure_cycles(Owner owner, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
