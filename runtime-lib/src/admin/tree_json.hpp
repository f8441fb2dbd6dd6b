#pragma once
// Describes the supervision trees of a node in the JSON of the dashboard's API.

#include "schema/schema.hpp"

namespace janus::detail {

class Runtime;

/// Returns the root supervisors with their `children`. Large trees are cut short, and `omitted`
/// counts the children that a supervisor has beyond those listed. Any thread may call it.
schema::json::array supervisors_json(Runtime& runtime);

} // namespace janus::detail
