#pragma once
// MessageSender encodes the messages for one other node and queues them. Use it only in the peer's
// turn.

#include <cstdint>

#include <janus/detail/message/envelope.hpp>

#include "peer/remote_calls.hpp"
#include "wire/message_codec.hpp"

namespace janus::detail {

/// Says how the other node is to deliver a message; see the fields of MessageHead.
struct DeliveryOptions {
    bool is_transferred = false;
    bool is_admitted = false;
};

class MessageSender {
public:
    MessageSender(PeerContext const& context, SendQueue& queue, RemoteCalls& calls)
        : context_(context), queue_(queue), calls_(calls)
    {}

    /// Queues the message and frees its envelope. A message that cannot leave this node is logged,
    /// and fails with `Unhandled`.
    void send(Address to, Envelope* envelope, DeliveryOptions options);
    /// Makes the next message carry its head. Call it after the bulk lane has been fed, because a
    /// message from that lane replaces the head that the other node remembers.
    void forget_head() { last_ = {}; }

private:
    // The head of the last message. Most messages repeat it, and are sent without a head.
    struct LastHead {
        Address to;
        WireMessage const* type = nullptr;
        MessageHead head;
    };

    void watch_for_abandonment(ReplySlot& request);

    PeerContext const& context_;
    SendQueue& queue_;
    RemoteCalls& calls_;
    LastHead last_;
};

} // namespace janus::detail
