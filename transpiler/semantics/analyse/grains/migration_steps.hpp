//! Rejects the `migrate` steps that would be silently wrong. A migrated state is stored only with
//! its next change, so a step may run many times and must have no effect on actors. All steps run
//! on the newest fields, so a step must not use a field that a later one has yet to convert.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/analyse/effects/reached_code.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Returns what the operation does to an actor, such as "sends a message", or an empty string.
std::string_view effect_on_actors(ReachedNode operation);

/// Sets `Migration::retypes`. Such a field gets its initial value unless the step assigns it.
void find_retyped_fields(Program& program);

void check_migration_steps(Program const& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
