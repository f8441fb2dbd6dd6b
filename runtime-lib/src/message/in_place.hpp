#pragma once
// The in-place message: one that is alone in its inbox stays there while it is handled. The
// word of the inbox then changes once when the message is sent and once when the actor parks, not a
// third time in between. Until it is moved out its block is kept, as the next sender links to it.
// Only in the cell's turn; none is left when the turn ends.

#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>

#include "message/inbox_level.hpp"
#include "message/observer.hpp"
#include "message/receiving.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

// The envelope has left the inbox: its block goes with the message, at once if that is handled.
inline void moved_out(Envelope& in_place) noexcept
{
    if (in_place.slot == is_spent) {
        free_envelope(&in_place);
    } else {
        in_place.slot = 0;
    }
}

// `envelope` is the newest of the inbox and above the in-place one `before`, if there is one. Takes
// it if it is alone, and plain. Null: nothing has been done.
inline Envelope* take_in_place(Cell& cell, Envelope* before, Envelope* envelope) noexcept
{
    std::uintptr_t const slot = envelope->slot;
    if (envelope->next != before ||
        (slot != 0 && ((slot & interleaves) != 0 || request_slot(slot)->is_abandoned())) ||
        (before != nullptr && before->slot != is_spent) ||
        cell.messages_left.load(std::memory_order_relaxed) == 0 ||
        envelope->generation != cell.generation.load(std::memory_order_relaxed) ||
        envelope->operations == &stop_marker || cell.backpressure.load(std::memory_order_relaxed) ||
        this_thread().observer != nullptr) {
        return nullptr;
    }
    if (before != nullptr) {
        envelope->next = nullptr;
        free_envelope(before);
    }
    count_in_place(cell, *envelope);
    cell.request = slot; // the envelope's share becomes the cell's
    envelope->slot = is_open;
    cell.in_place = envelope;
    return envelope;
}

} // namespace janus::detail
