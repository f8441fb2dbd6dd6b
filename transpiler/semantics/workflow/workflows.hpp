//! Turns the `on_run` of each workflow into a state machine; see docs/internals/workflow-pass.md.
//!
//! 1. `StepUsers` finds the functions that have steps.
//! 2. `Splitter` cuts a copy of the code into the states of a `Machine`.
//! 3. `choose_stored_variables` decides what the row holds at each step.
//! 4. `install_machine` replaces the hook, and adds the fields and arms of a workflow.
//!
//! The first three stages report the violations of the rules, and change nothing in the program.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Reports the errors in the use of steps. Suspension and accesses must have been inferred.
void check_workflows(Environment& environment);

/// Rewrites the workflows of a program without errors. No step remains in it afterwards.
void translate_workflows(Environment& environment);

/// Reports `@was` and `post` in the functions that have no steps, and the messages that a generic
/// function cannot post for a workflow.
void check_step_helpers(Environment& environment);

} // namespace janus::semantics
