//! Reports types that have the same name in a store or between nodes, although they are declared in
//! different scopes. Not thread-safe for one program.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Checks the grains, remote actors, messages and errors of all modules. Call it once all bodies
/// have been checked, because they decide which actors are remote.
void check_shared_names(Program const& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
