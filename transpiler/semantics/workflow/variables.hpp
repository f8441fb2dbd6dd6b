//! Decides where the variables of a machine live, and which of them each state needs.
#pragma once

#include "semantics/workflow/machine.hpp"

namespace janus::semantics::workflow {

/// Sets `State::is_reached`, `State::live` and `Variable::home`, and reports the variables that
/// cannot be stored.
void choose_stored_variables(Machine& machine);

/// Returns the stored variables that are in scope at the beginning of the state.
std::vector<Variable const*> stored_variables(State const& state);

/// Describes the steps and the deferred blocks, without their hashes.
WorkflowSteps describe_machine(Machine const& machine);

} // namespace janus::semantics::workflow
