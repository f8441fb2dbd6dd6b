//! Writes the steps of a workflow for its schema; see schema.hpp.
#pragma once

#include <functional>

#include "semantics/program/workflow.hpp"

namespace janus::semantics {

using DescribeType = std::function<std::string(TypeRef)>;

/// Returns the member `workflow` of a schema, followed by a comma.
std::string workflow_member(WorkflowSteps const& workflow, DescribeType const& describe);

} // namespace janus::semantics
