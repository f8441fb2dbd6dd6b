#pragma once
// InjectedAsk puts a message at the front of a grain's mailbox, as a request whose reply the
// runtime itself awaits. The grain then handles it like any other message. Only the grain's turns
// use it.

#include <janus/detail/message/reply_slot.hpp>
#include <janus/detail/wire/wire_type.hpp>

#include "delivery/turn_outcome.hpp"
#include "message/owned_envelope.hpp"

namespace janus::detail {

struct TurnMessage {
    OwnedEnvelope envelope;
    /// The request of a call, whose deadline and call chain the handler gets, or null for a post.
    ReplySlot* caller = nullptr;
    bool wants_reply = true;
    bool is_sender_stalled = false; ///< See `PostDelivery`.
};

class InjectedAsk {
public:
    /// The grain must take the message before anything else looks at its mailbox.
    InjectedAsk(Cell& cell, TurnMessage message);
    InjectedAsk(InjectedAsk const&) = delete;
    InjectedAsk& operator=(InjectedAsk const&) = delete;
    ~InjectedAsk() { drop_owner(*slot_); }

    /// Returns the outcome of a handler that has returned, which is the error `Unhandled` if no arm
    /// has matched. Panics if a wanted reply is missing, or if that of a call cannot be stored.
    TurnOutcome outcome() const;

private:
    void open_slot_for(Envelope& message);

    ReplyWireType const* type_ = &reply_wire_type<void>;
    ReplySlot* slot_ = nullptr;
    bool const wants_reply_;
};

} // namespace janus::detail
