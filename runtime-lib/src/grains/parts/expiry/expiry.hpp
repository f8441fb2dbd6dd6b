#pragma once
// The part that erases grains which are no longer used (decision 166). A grain's expiry time is a
// function of its row's `stored_at`. The row has it as a due time, so the scan finds expired rows,
// and an inactive grain needs no timer.

#include "activation/part_kind.hpp"

namespace janus::detail {

PartKind const& expiry_kind();

} // namespace janus::detail
