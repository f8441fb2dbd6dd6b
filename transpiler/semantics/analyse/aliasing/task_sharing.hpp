//! Checks the variables that tasks and actors share. A task and its spawner that share a `var`
//! never run in parallel, but the order of their changes is unspecified. Not thread-safe for one
//! program.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

/// Returns whether copies of a value of this type lead to the same changeable storage: it is, or it
/// may hold, a value that `is_single_threaded`, or a `&dyn` whose methods change it.
bool shares_storage(Program& program, TypeRef type);

/// Returns whether a closure uses the state, the parameters or the functions of its actor.
bool uses_actor(Closure const& closure);

/// Reports W0009 for shared variables, S3002 for closures that would share variables with another
/// actor, and P0014 for a borrow into an option that is also borrowed. Captures must be known.
/// Returns the closures of the tasks that the code starts.
std::vector<Expr*> warn_of_shared_variables(Program& program, Owner owner,
                                            diagnostics::Diagnostics& diagnostics);

/// Reports W0009 for each module-level variable that an actor or one of `tasks` changes.
void warn_of_shared_globals(Program& program, std::vector<Expr*> const& tasks,
                            diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
