//! Lowers the description of a workflow's steps, which the runtime reads.
#pragma once

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"

namespace janus::lowering {

cpp::StepTable lower_step_table(ModuleContext const& module,
                                semantics::WorkflowSteps const& workflow);

/// Returns whether the compiler has declared the type for a workflow, and the header leaves it out.
/// The enum of the positions is defined with the step table, and the runtime has the empty frame.
bool is_omitted_workflow_type(semantics::Program const& program,
                              semantics::Declaration const& type);

/// Returns whether the struct holds the variables of a workflow that is not generic.
bool is_workflow_frame(semantics::Struct const& type);

} // namespace janus::lowering
