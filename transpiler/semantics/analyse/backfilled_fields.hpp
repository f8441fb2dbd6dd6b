//! Rejects initial values with effects in a grain that has `@index` or `@column`. To fill in the
//! columns of a stored state, the runtime computes these values without activating the grain.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

void check_backfilled_fields(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
