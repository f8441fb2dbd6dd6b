#pragma once
// Backpressure: how senders wait while a mailbox is full. A sender never begins to wait while it
// has senders waiting itself, so no cycle can close: it works off half of its mailbox, then
// lets them go. Nor does one wait that sends to itself.

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>

namespace janus::detail {

// The sender has overfilled the target. True if it is to wait for room. If it must not because
// the target waits for it, it counts as waiting all the same: both go on, or the target would lie
// still and be flooded.
bool pauses_for(Cell const* sender, Address target) noexcept;

// The mailbox can take a message without going over its limit, or nobody is there any more.
bool has_capacity(Address address, Level more = one_message) noexcept;
// True: there is room, or the sender must not wait. False: it is woken when there is some.
bool capacity_or_wait(Cell& sender, Address target) noexcept;
// After a plain send that overfilled its target.
void pause_before_next_message(Address target) noexcept;
// From the target's turn: its queue has been emptied, or it is gone.
void release_senders(Cell& target) noexcept;
// The same where there may be none. A sender that found no room looks again after saying that it
// waits, and the target looks here after showing what it has taken; so one of the two sees the
// other.
inline void release_waiting(Cell& target) noexcept
{
    if (target.backpressure.load(std::memory_order_seq_cst)) [[unlikely]] {
        release_senders(target);
    }
}

} // namespace janus::detail
