//! Rejects initial values and schema migrations that have effects or use module-level variables in
//! a grain that has `@index` or `@column`. To fill in the columns of a stored state, the runtime
//! runs that code without activating the grain. An exposed field must also get the same initial
//! value each time.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

void check_backfilled_fields(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
