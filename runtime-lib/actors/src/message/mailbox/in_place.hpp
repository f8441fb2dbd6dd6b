#pragma once
// A message that is alone in the inbox stays there while it is handled "in place". The inbox word
// then changes only twice, at the send and when the actor parks, instead of three times. The
// envelope must stay allocated until it leaves the inbox, because the next sender links to it. Call
// these functions only in the cell's turn. No in-place message remains when a turn ends.

#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>

#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/observation/observer.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

// Called when the envelope has left the inbox. Frees it if its message was handled, and otherwise
// leaves that to the mailbox.
inline void moved_out(Envelope& in_place) noexcept
{
    if (in_place.slot == is_spent) {
        free_envelope(&in_place);
    } else {
        in_place.slot = 0;
    }
}

// Takes `envelope`, the newest in the inbox, in place if it is an ordinary message with nothing
// below it except the spent in-place envelope `before`. Otherwise changes nothing and returns null.
inline Envelope* take_in_place(Cell& cell, Envelope* before, Envelope* envelope) noexcept
{
    std::uintptr_t const slot = envelope->slot;
    if (envelope->next != before ||
        (slot != 0 && ((slot & interleaves) != 0 || request_slot(slot)->is_abandoned() ||
                       request_slot(slot)->is_probe || request_slot(slot)->trace != nullptr)) ||
        (before != nullptr && before->slot != is_spent) ||
        cell.messages_left.load(std::memory_order_relaxed) == 0 ||
        envelope->generation != cell.generation.load(std::memory_order_relaxed) ||
        envelope->operations == &stop_marker || cell.backpressure.load(std::memory_order_relaxed) ||
        this_thread().observer != nullptr) {
        return nullptr;
    }
    if (before != nullptr) {
        publish_inbox_change();
        envelope->next = nullptr;
        free_envelope(before);
    }
    count_in_place(*envelope);
    if (slot != 0) {
        request_slot(slot)->maybe_executed.store(true, std::memory_order_relaxed);
    }
    cell.request = slot; // the cell takes over the envelope's reference to the reply slot
    envelope->slot = is_open;
    cell.in_place = envelope;
    return envelope;
}

} // namespace janus::detail
