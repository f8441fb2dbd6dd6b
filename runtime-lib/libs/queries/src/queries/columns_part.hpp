#pragma once
// The part that adds the values of `@index` and `@column` fields to each write of a row.

#include "activation/part_kind.hpp"

namespace janus::detail {

PartKind const& columns_kind();

} // namespace janus::detail
