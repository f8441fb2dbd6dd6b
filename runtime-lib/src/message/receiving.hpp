#pragma once
// Receiving: how an actor takes its messages, in its own turn; janus/mailbox.hpp declares what its
// coroutine calls.

#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

// Moves what was sent behind the cell's own queue.
void absorb(Cell& cell) noexcept;
// The same after each turn of an actor with a long queue: by the time it has got through that, what
// has come meanwhile would have left the caches.
void absorb_early(Cell& cell) noexcept;

// Where that goes on in the queue; null: at its beginning. A cell has no room to spare, so it is
// kept as a restart that is long past, unless a real one is due.
inline Envelope* near_end(Cell const& cell) noexcept
{
    std::int64_t const kept = cell.restart_due.load(std::memory_order_relaxed);
    return kept < 0 ? reinterpret_cast<Envelope*>(-kept) : nullptr;
}
inline void set_near_end(Cell& cell, Envelope* envelope) noexcept
{
    if (cell.phase.load(std::memory_order_relaxed) != Phase::down) {
        cell.restart_due.store(-reinterpret_cast<std::intptr_t>(envelope),
                               std::memory_order_relaxed);
    }
}
// Not a message: nothing sent after it is received any more.
extern PayloadOperations const stop_marker;

} // namespace janus::detail
