#pragma once
// InjectedAsk puts a message at the front of a grain's mailbox, as a request whose reply the
// runtime itself awaits. The grain then handles it like any other message. Only the grain's turns
// use it.

#include <janus/detail/message/reply_slot.hpp>

#include "message/owned_envelope.hpp"

namespace janus::detail {

class InjectedAsk {
public:
    /// The grain must take the message before anything else looks at its mailbox.
    InjectedAsk(Cell& cell, OwnedEnvelope message);
    InjectedAsk(InjectedAsk const&) = delete;
    InjectedAsk& operator=(InjectedAsk const&) = delete;
    ~InjectedAsk() { drop_owner(slot_); }

    /// Returns the error with which the handler has replied, or `Unhandled` if no arm has matched.
    Option<AskError> refusal() const;

private:
    ReplySlotOf<void>& slot_;
};

} // namespace janus::detail
