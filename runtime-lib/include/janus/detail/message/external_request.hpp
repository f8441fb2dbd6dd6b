#pragma once
// Requests from threads that are not the system's own and must not block. The caller learns of the
// reply through the slot's ReplyListener. Any thread may use these functions.

#include <cstdint>
#include <type_traits>
#include <utility>

#include <janus/actor_ref.hpp>

namespace janus::detail {

template <class Case> struct ReplyValue {
    using type = void;
};
template <HasReplyField Case> struct ReplyValue<Case> {
    using type = typename ReplyOf<Case>::value_type;
};

/// Sets the deadline of the slot and delivers the envelope. If the envelope cannot be delivered,
/// the slot fails with the reason before the function returns.
void post_external_request(ReplySlot& slot, Address to, Envelope* envelope, Duration timeout);

/// Sends `message` as `ActorRef::ask` does, with `slot` as the place of its reply.
template <class M, class Case>
void send_external_request(ReplySlot& slot, ActorRef<M> const& to, Case message, Duration timeout)
{
    // The owners are the caller, the sending copies and, if there is a `Reply`, the handler.
    begin_sending(slot, HasReplyField<Case> ? 3 : 2);
    slot.is_asked = true;
    if constexpr (HasReplyField<Case>) {
        message.*reply_field<Case>::pointer = ReplyOf<Case>::adopt(&slot);
    }
    Envelope* const envelope =
        make_envelope<typename ProtocolFor<M, Case>::type>(std::move(message));
    envelope->slot = reinterpret_cast<std::uintptr_t>(&slot) | (HasReplyField<Case> ? 0 : 1);
    post_external_request(slot, to.address(), envelope, timeout);
}

} // namespace janus::detail
