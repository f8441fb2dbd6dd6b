//! Gives the lowered body of `janus_resume` its final form. The checked code is a loop around a
//! match, whose transitions have become `goto`s. The result is a single `switch` that has a `case`
//! for each place at which a segment can begin, and plain labels for the other states.
#pragma once

#include "lowering/cpp_statement.hpp"
#include "semantics/program/program.hpp"

namespace janus::lowering {

/// Returns the label to which a transition to this position of a workflow jumps.
std::string label_of_position(semantics::Case const& position, semantics::Variants const& type);

void flatten_resume_body(std::vector<cpp::Stmt>& body, semantics::WorkflowSteps const& workflow);

} // namespace janus::lowering
