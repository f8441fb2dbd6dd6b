//! Declares the passes that check references and shared variables. Each heading names the file that
//! explains them.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/walk.hpp"

#include <string_view>

namespace janus::semantics {

// -- exclusive_state.cpp

/// Returns whether the function is a method of the runtime class `type` whose name ends with
/// `name`. For example, "send" matches both `send` and `try_send`.
bool is_runtime_method(Function const& function, std::string_view type, std::string_view name);

/// Reports S3002 wherever state with the tag `Local.Exclusive` is sent, returned or copied.
void check_sent_values(Owner owner, diagnostics::Diagnostics& diagnostics);

// -- exclusivity.cpp

/// Reports S3010 to S3012 and W0020, and sets `Local::is_disturbed`. Needs
/// `find_indirect_accesses` to have run.
void check_exclusivity(Program const& program, Owner owner, diagnostics::Diagnostics& diagnostics);

/// Reports S6001 for a name from a `&mut` pattern that is used after an assignment in the same
/// function has replaced the matched value. Any other replacement is found at run time, when the
/// name is looked up.
void reject_replaced_subjects(Owner owner, diagnostics::Diagnostics& diagnostics);

// -- lost_writes.cpp

/// Reports S0004 for each write that would go into a copy, whether it is made by assignment, by a
/// method, or through a `&mut`, slice or `&dyn` argument. Call it once accesses and captures are
/// known.
void reject_lost_writes(Owner owner, diagnostics::Diagnostics& diagnostics);

// -- shared_variables.cpp

/// Returns whether the users of a module-level variable must run on one strand: it is a `var`, or a
/// `let` that may lead to something changeable.
bool is_shared_variable(Program& program, Global const& global);

/// Sets `Actor::shares_variables`, `SpawnTask::shares`, `Call::in_parallel` and `confined`. Call it
/// once captures are known. Reports S3002 if the `identify` of an `http.api` is confined.
void find_shared_variables(Program& program, diagnostics::Diagnostics& diagnostics);

// -- stored_objects.cpp

/// Returns whether callers copy the objects in this argument. They do so because the library, and a
/// module that is translated on its own, do not know that a generic value holds objects.
bool is_copied_by_caller(Function const& callee, Local const& parameter);

/// Sets `Expr::copies_objects`. Objects that no method changes are never copied, because sharing
/// them cannot be observed. Call it after `find_function_accesses`.
void find_stored_objects(Program& program);

// -- task_sharing.cpp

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
