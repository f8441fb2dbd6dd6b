#pragma once
// MessageSender encodes the messages for one other node and queues them. It refuses the asks that
// would be late, and holds asks back while the link cannot send. Use it only in the peer's turn.

#include <atomic>
#include <cstdint>

#include <janus/detail/message/envelope.hpp>

#include "peer/flow_control/held_asks.hpp"
#include "peer/link/link.hpp"
#include "peer/link/link_load.hpp"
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
    MessageSender(PeerContext const& context, SendQueue& queue, RemoteCalls& calls,
                  Link const& link)
        : context_(context), queue_(queue), calls_(calls), link_(link)
    {}

    /// Queues the message and frees its envelope. A message that cannot leave this node is logged,
    /// and fails with `Unhandled`.
    void send(Address to, Envelope* envelope, DeliveryOptions options);
    void send_all_held_asks() { send_unless_expired(held_.take_all()); }
    /// Queues the asks that are held for the receiver. Call it before any other frame for that
    /// receiver is queued, so that the frame does not overtake them.
    void send_held_asks(Address receiver)
    {
        if (!held_.is_empty()) [[unlikely]] {
            send_unless_expired(held_.take_for(receiver));
        }
    }
    /// Measures the link, and queues the held asks if it can send again.
    void update();
    /// Drops the held asks whose callers have given up.
    void drop_expired_asks();
    /// Fails the held asks with `NodeLost`.
    void on_node_lost();
    /// Returns the bytes that are held, queued or unacknowledged.
    std::size_t pending_bytes() const noexcept { return queue_.unacked_bytes() + held_.bytes(); }
    /// Returns whether a one-way message is unacknowledged. Any thread may call it.
    bool has_unacked_sends() const noexcept { return has_unacked_sends_.load(); }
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

    bool can_send() const noexcept { return link_.stream() != nullptr && !load_.is_stalled(); }
    bool try_drop_expired(HeldAsks::Ask& ask) const;
    void send_unless_expired(std::vector<HeldAsks::Ask> asks);
    void encode_and_queue(Address to, Envelope* envelope, DeliveryOptions options);
    // Completes the head, and returns the message's frame. Returns an empty string instead if the
    // message can be sent without a head.
    std::string frame_unless_head_repeats(Address to, EncodedMessage const& message,
                                          MessageHead&& head);
    void refuse(Address to, Envelope* envelope, std::string_view reason) const;
    void watch_for_abandonment(ReplySlot& request);

    PeerContext const& context_;
    SendQueue& queue_;
    RemoteCalls& calls_;
    Link const& link_;
    LinkLoad load_{context_, queue_.reliable()};
    HeldAsks held_;
    LastHead last_;
    SendPosition end_of_last_send_;
    std::atomic<bool> has_unacked_sends_{false};
};

/// Returns whether the message can be encoded, and leaves it unchanged.
bool can_leave_node(Envelope& message);

} // namespace janus::detail
