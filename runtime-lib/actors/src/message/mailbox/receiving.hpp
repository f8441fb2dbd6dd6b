#pragma once
// Functions with which an actor takes messages in its own turn. janus/mailbox.hpp declares those
// that the actor's coroutine calls.

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/values/errors/exit_reason.hpp>

#include "message/mailbox/inbox_level.hpp"
#include "message/observation/observer.hpp"
#include "scheduler/this_thread.hpp"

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
    if (cell.current_phase() != Phase::down) {
        cell.restart_due.store(-reinterpret_cast<std::intptr_t>(envelope),
                               std::memory_order_relaxed);
    }
}

/// Makes the envelope the cell's next message. Call it in the cell's turn.
inline void put_first(Cell& cell, Envelope* envelope) noexcept
{
    count_taken(cell, level_of(*envelope));
    envelope->next = std::exchange(cell.queue, envelope);
    set_near_end(cell, nullptr);
}

/// Returns a waiting request that is still wanted and for which `matches(slot)` is true, or null.
/// It takes linear time, so it is only for rare events. Call it in the cell's turn.
template <class F> ReplySlot* find_waiting_request(Cell const& cell, F matches)
{
    auto const find = [&](Envelope const* envelope, Envelope const* end) -> ReplySlot* {
        for (; envelope != end; envelope = envelope->next) {
            ReplySlot* const request = request_slot(envelope->slot);
            if (request != nullptr && request->operations->is_request && !request->is_abandoned() &&
                matches(*request)) {
                return request;
            }
        }
        return nullptr;
    };
    ReplySlot* const found = find(cell.queue, nullptr);
    // Other senders remove envelopes from the inbox of a mailbox that drops its oldest messages.
    bool const owns_inbox = cell.actor_kind().limits.policy != MailboxPolicy::drop_oldest;
    return found == nullptr && owns_inbox ? find(newest(cell.inbox.load()), cell.in_place) : found;
}

// -- markers
// A marker is an envelope that marks a position in a mailbox and holds no message. The address of
// its operations identifies its kind.

// The marker's payload, if it has one, must be trivially destructible.
constexpr PayloadOperations marker_operations(std::string_view name,
                                              std::uint32_t offset = sizeof(Envelope),
                                              std::uint32_t size = 0) noexcept
{
    return {[](void*) noexcept {}, offset, size, name,
            [](void const*) noexcept { return std::string_view(); }};
}

// Marks a stop request in the mailbox. Messages sent after it become dead letters. Its payload is
// the ExitReason, because the actor may end before the signal of the same request has arrived.
extern PayloadOperations const stop_marker;
Envelope* make_stop_marker(ExitReason const& reason) noexcept;
// Frees a stop marker, and returns its reason.
ExitReason take_stop_reason(Envelope* marker) noexcept;

// -- messages that are handled in place
// A message that is alone in the inbox stays there while it is handled "in place". The inbox word
// then changes only twice, at the send and when the actor parks, instead of three times. The
// envelope must stay allocated until it leaves the inbox, because the next sender links to it. Call
// these functions only in the cell's turn. No in-place message remains when a turn ends.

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
