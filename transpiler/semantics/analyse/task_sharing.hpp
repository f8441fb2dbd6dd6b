//! Warns where a task and its spawner share a `var` (W0009): they never run at the same time, but
//! which of them changes it first is not settled. After captures are known. Not thread-safe for one
//! program.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Returns whether copies of a value of this type lead to the same changeable storage: it is, or it
/// holds, a view, an iterator or a `&dyn` whose methods change it.
bool shares_storage(Program& program, TypeRef type);

/// Whether a closure reaches into the actor around it: its state, parameters or functions.
bool uses_actor(Closure const& closure);

void warn_of_shared_variables(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
