#pragma once
// Charges the memory of values to the handler that allocates them; see MemoryLedger.

#include <janus/detail/message/cell.hpp>

#include "memory/memory_scope.hpp"

namespace janus::detail {

/// Starts to charge handlers in the whole process. Further calls change nothing.
void limit_turn_memory() noexcept;

/// Describes the cell's present handler. Call it in the cell's turn.
MemoryUser memory_user_of(Cell& cell);

/// Lets the rest of the cell's handler count as a new message. Call it in the cell's turn.
inline void restart_turn_memory(Cell& cell) noexcept
{
    cell.handled.store(message_number(cell), std::memory_order_relaxed);
}

} // namespace janus::detail
