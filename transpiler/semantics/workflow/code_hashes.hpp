//! Hashes the code around each step, so that a change can be proven harmless for the instances that
//! are at that step. Such an instance runs three parts, each perhaps in another version:
//!
//!   before  All code that can run before the step, with the values that it gives to the stored
//!           variables. It includes the arguments of a step that is never retried.
//!   step    The arguments that a retry evaluates again. For `step.run`, these are the values that
//!           its closure captures.
//!   after   All code that can run after the step, without the deferred blocks that are pending.
//!           Each of those has a hash of its own, which covers the same code with that block.
//!
//! A loop around the step is in both `before` and `after`. If two parts are unchanged, the instance
//! makes a whole run of one version. A further hash covers all of `on_run` with the closures of its
//! effects, and so survives moving a constant into or out of such a closure.
#pragma once

#include "semantics/workflow/machine.hpp"

namespace janus::semantics::workflow {

/// Adds the hashes, their sources and the uses of fields to the result of `describe_machine`. The
/// machine must not have been installed yet.
void add_code_hashes(Machine const& machine, Program const& program, Actor const& grain,
                     WorkflowSteps& described);

} // namespace janus::semantics::workflow
