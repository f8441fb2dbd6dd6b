//! Writes the steps of a workflow for its schema; see schema.hpp.
#pragma once

#include <functional>

#include "semantics/program/workflow.hpp"
#include "source/source_file.hpp"

namespace janus::semantics {

using DescribeType = std::function<std::string(TypeRef)>;

/// Returns the member `workflow` of a schema, followed by a comma.
///
///   workflow  = {hash, steps: [step…], deferred: [block…], lines: [[place, text]…],
///                handlers: {name: [field…]…}}
///   step      = {name, kind, type, retired: true, deferred: true, variables…, next: [name…],
///                hashes: {before, step, after}, blocks: [[name, hash]…], fields: [field…],
///                lines: {before: ranges, step: ranges, after: ranges}}
///   block     = {name, steps: [name…], retired_steps: [name…], variables…, exits: [word…]}
///   variables = needs: [name…], optional: [name…], unused: [name…]
///   ranges    = [first, last, first, last…], which are positions in `workflow.lines`
///
/// Hashes are hexadecimal strings. Empty lists of names are left out.
std::string workflow_member(WorkflowSteps const& workflow, source::SourceSet const& sources,
                            DescribeType const& describe);

} // namespace janus::semantics
