//! Finds the grains that must store values which no handler has changed, because their next
//! activation would compute different ones.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Sets `Actor::state_variation`, `Field::default_varies` and `Local::reports_use`.
void find_varying_state(Program& program);

/// Reports W0032 for each `let` of a grain whose value is random or depends on the time.
void warn_of_varying_constants(Program const& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
