#pragma once
// Charges a handler for the actors and tasks that it creates, in the same way as for its values.
// Any thread may use it.

#include <cstddef>

#include <janus/detail/message/cell.hpp>

namespace janus::detail {

/// Opens a cell for an actor or task of about `bytes`, and charges the running handler until the
/// cell is disposed. Panics with P006 if the handler has too much memory.
Cell& open_charged_cell(Runtime& runtime, std::size_t bytes);
/// Ends the charge of a cell, if the cell has one.
void end_cell_charge(Cell const& cell) noexcept;

} // namespace janus::detail
