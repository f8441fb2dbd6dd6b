#pragma once
// Functions with which an actor takes messages in its own turn. janus/mailbox.hpp declares those
// that the actor's coroutine calls.

#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/values/exit_reason.hpp>

namespace janus::detail {

// Moves the messages in the inbox to the end of the cell's private queue.
void absorb(Cell& cell) noexcept;
// Absorbs the inbox after each turn of an actor with a long queue. If that waited until the queue
// is empty, the new envelopes would have left the caches.
void absorb_early(Cell& cell) noexcept;

// Returns the envelope from which `absorb_early` looks for the end of the queue, or null for the
// front. Cell has no spare space, so the pointer is stored negated in `restart_due`, which is
// unused unless the actor is down.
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
// Marks a stop request in the mailbox. Messages sent after it become dead letters. Its payload is
// the ExitReason, because the actor may end before the signal of the same request has arrived.
extern PayloadOperations const stop_marker;
Envelope* make_stop_marker(ExitReason const& reason) noexcept;
// Frees a stop marker, and returns its reason.
ExitReason take_stop_reason(Envelope* marker) noexcept;

} // namespace janus::detail
