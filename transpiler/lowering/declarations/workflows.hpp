//! Lowers what is particular to a workflow: the table of its steps, and its `janus_resume`.
#pragma once

#include "lowering/cpp_code.hpp"
#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"
#include "semantics/program/program.hpp"

namespace janus::lowering {

/// Lowers the description of a workflow's steps, which the runtime reads.
cpp::StepTable lower_step_table(ModuleContext const& module,
                                semantics::WorkflowSteps const& workflow);

/// Returns whether the compiler has declared the type for a workflow, and the header leaves it out.
/// The enum of the positions is defined with the step table, and the runtime has the empty frame.
bool is_omitted_workflow_type(semantics::Program const& program,
                              semantics::Declaration const& type);

/// Returns whether the struct holds the variables of a workflow that is not generic.
bool is_workflow_frame(semantics::Struct const& type);

/// Returns the label to which a transition to this position of a workflow jumps.
std::string label_of_position(semantics::Case const& position, semantics::Variants const& type);

/// Gives the lowered body of `janus_resume` its final form. The checked code is a loop around a
/// match, whose transitions have become `goto`s. The result is a single `switch` that has a `case`
/// for each place at which a segment can begin, and plain labels for the other states.
void flatten_resume_body(std::vector<cpp::Stmt>& body, semantics::WorkflowSteps const& workflow);

} // namespace janus::lowering
