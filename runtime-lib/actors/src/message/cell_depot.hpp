#pragma once
// The process-wide pool of cells. Cells are never returned to the system, so a reference is safe to
// follow even after its actor system has ended.

#include <janus/detail/message/cell.hpp>

namespace janus::detail {

Cell& take_cell();
void return_cell(Cell& cell) noexcept;

} // namespace janus::detail
