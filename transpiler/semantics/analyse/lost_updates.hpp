//! Detects lost updates. `total += f()` reads `total` before `f` waits, so it overwrites what
//! another task, another actor or a `@reentrant` arm writes meanwhile. Not thread-safe for one
//! program.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Reports W0015 for each such update. Call it once captures and suspension are known.
void warn_of_lost_updates(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
