//! Rejects the `migrate` steps that would be silently wrong. A migrated state is stored only with
//! its next change, so a step may run many times and must have no effect on actors. All steps run
//! on the newest fields, so a step must not use a field that a later one has yet to convert.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

void check_migration_steps(Program const& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
