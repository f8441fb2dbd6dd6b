#pragma once
// Describes a workflow for the dashboard and for `janusc state`. Any thread may call it.

#include "schema/schema.hpp"

namespace janus::detail {

/// Returns the progress of the workflow in an encoded state, or null if it has none. The result
/// holds no values of the program. `fields` is the JSON of that state, which has the type `type`.
/// It loses the hidden field, and the variables that have no value at the present step.
schema::json::value extract_workflow_json(std::string_view bytes, schema::Type type,
                                          schema::json::object& fields);

} // namespace janus::detail
