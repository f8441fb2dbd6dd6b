#pragma once
// Searches a mailbox for a request without taking it. That takes linear time, so it is only for
// rare events.

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>

#include "message/mailbox/inbox_level.hpp"

namespace janus::detail {

/// Returns a waiting request that is still wanted and for which `matches(slot)` is true, or null.
/// Call it in the cell's turn.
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
    bool const owns_inbox =
        cell.kind.load(std::memory_order_relaxed)->limits.policy != MailboxPolicy::drop_oldest;
    return found == nullptr && owns_inbox ? find(newest(cell.inbox.load()), cell.in_place) : found;
}

} // namespace janus::detail
