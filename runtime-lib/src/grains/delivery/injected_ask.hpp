#pragma once
// InjectedAsk puts a message at the front of a grain's mailbox, as a request whose reply the
// runtime itself awaits. The grain then handles it like any other message. Only the grain's turns
// use it.

#include <janus/detail/message/reply_slot.hpp>
#include <janus/detail/wire/wire_type.hpp>

#include "delivery/stored_posts.hpp"
#include "message/owned_envelope.hpp"

namespace janus::detail {

class InjectedAsk {
public:
    /// `caller` is the request of a keyed call, whose deadline and call chain the handler gets, or
    /// null for a post. The grain must take the message before anything else looks at its mailbox.
    /// A post gets a `Reply` only if it `is_call`.
    InjectedAsk(Cell& cell, OwnedEnvelope message, ReplySlot* caller, bool is_call = true);
    InjectedAsk(InjectedAsk const&) = delete;
    InjectedAsk& operator=(InjectedAsk const&) = delete;
    ~InjectedAsk() { drop_owner(*slot_); }

    ReplySlot& slot() const { return *slot_; }
    /// Returns the error with which the handler has replied, or `Unhandled` if no arm has matched.
    Option<AskError> refusal() const;
    /// Returns the reply of a handler that has returned. Panics if it has not replied, or if the
    /// reply cannot be stored.
    KeyedReply stored_reply() const;
    /// Returns the outcome of a post. Panics if the post is a call, and has not got its reply.
    TurnOutcome outcome(bool is_call) const;

private:
    void open_slot_for(Envelope& message, bool fills_reply_field);

    ReplyWireType const* type_ = &reply_wire_type<void>;
    ReplySlot* slot_ = nullptr;
};

} // namespace janus::detail
