#pragma once
// Backpressure makes senders wait while a mailbox is full. To prevent deadlock, an actor never
// starts to wait while other senders wait for it. It first works off half of its mailbox and
// releases them. An actor that sends to itself never waits. Nor does an actor wait for a receiver
// that is waiting for its reply or for that of one of its callers, directly or through other full
// mailboxes.

#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>

namespace janus::detail {

// Returns whether a sender that has overfilled the target must wait for capacity. If it must not,
// because the target is waiting for this sender, the target is woken too. Otherwise the target
// would stay paused while it is flooded.
bool decide_to_pause(Cell const* sender, Address target) noexcept;

// Returns the chain of full mailboxes that holds `actor` up. It begins with the receiver for which
// `actor` has paused, and each further actor is the receiver for which the previous one has paused.

std::vector<Address> stages_after(Address actor);
// Returns whether the mailbox can take `more` within its limits, or the actor is gone.
bool has_capacity(Address address, Level more = one_message) noexcept;
// Returns true if the target has capacity or the sender must not wait. Otherwise registers the
// sender to be woken when there is capacity.
bool capacity_or_wait(Cell& sender, Address target) noexcept;
// Returns what the sender of a one-way message should wait for: an overfilled receiver, or the
// congested store if the receiver is an inactive grain. Otherwise returns an empty address.
Address awaited_after_send(Address to, Delivery outcome) noexcept;
// Called after a plain send has overfilled its target.
void pause_before_next_message(Address target) noexcept;
// Returns whether `note_request` must be called for a cell whose mailbox has just got a request.
inline bool must_note_request(Cell const& cell) noexcept
{
    return (cell.idleness.load() & (was_asked | may_be_paused)) != was_asked;
}
// Wakes the cell and its paused callees, so that they can check whether they pause for the caller.
void note_request(Cell& cell) noexcept;
// Wakes the waiting senders if the target has capacity or is gone. Call it in the target's turn.
void release_senders(Cell& target) noexcept;
// Calls `release_senders` if any sender waits. A sender registers and then rechecks the level,
// while the target publishes its level and then checks here, so no wake-up is lost.
inline void release_waiting(Cell& target) noexcept
{
    if (target.backpressure.load(std::memory_order_seq_cst)) [[unlikely]] {
        release_senders(target);
    }
}

} // namespace janus::detail
