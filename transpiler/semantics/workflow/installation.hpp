//! Makes an ordinary grain of a workflow, so that lowering needs to know nothing about steps.
#pragma once

#include "semantics/workflow/machine.hpp"

namespace janus::semantics::workflow {

/// Replaces the body of the hook with `loop do match position … end`. Also adds the frame, the arms
/// for `Workflow[In, Out]` and the description for the schema.
void install_machine(Machine& machine, Nodes& nodes, Actor& grain, Hook& hook);

} // namespace janus::semantics::workflow
