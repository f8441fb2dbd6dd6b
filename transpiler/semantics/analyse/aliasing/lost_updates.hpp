//! Detects lost updates. `total += f()` reads `total` before `f` waits, so it overwrites what
//! another task, another actor or a `@reentrant` arm writes meanwhile. Not thread-safe for one
//! program.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/analyse/aliasing/shared_changes.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Reports W0015 for each such update that can be seen in `owner` alone. Call it once captures and
/// suspension are known. Returns the module-level variables that the owner changes if it is an
/// actor, and its updates of such variables in any case.
Changes warn_of_lost_updates(FunctionChanges const& functions, Owner owner,
                             diagnostics::Diagnostics& diagnostics);

/// Reports W0015 for the updates of module-level variables that actors change. `all` merges the
/// results of `warn_of_lost_updates` for the whole program.
void warn_of_lost_global_updates(Changes const& all, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
