//! Decides where the variables of a machine live, and which of them each state needs.
#pragma once

#include "semantics/workflow/machine.hpp"

namespace janus::semantics::workflow {

/// Sets `State::is_reached`, `State::live` and `Variable::home`, and reports the variables that
/// cannot be stored.
void choose_stored_variables(Machine& machine);

/// Returns what an instance has and needs at the beginning of the state.
WorkflowPlace describe_variables(State const& state);

/// Describes the steps and the deferred blocks for the schema.
void describe_machine(Machine const& machine, WorkflowSteps& workflow);

} // namespace janus::semantics::workflow
