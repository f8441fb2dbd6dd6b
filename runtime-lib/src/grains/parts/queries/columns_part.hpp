#pragma once
// The part that adds the values of `@index` and `@column` fields to each write of a row.

#include "activation/part_kind.hpp"

namespace janus::detail {

/// Call it before the node activates a grain.
void attach_column_encoders(Runtime& runtime);
PartKind const& columns_kind();

} // namespace janus::detail
