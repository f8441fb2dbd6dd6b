#pragma once
// Sends the messages for one other node, and delivers the messages from that node.

#include <atomic>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include <janus/detail/message/envelope.hpp>

#include "message/dead_letter.hpp"
#include "message/mailbox/admission.hpp"
#include "peer/flow_control.hpp"
#include "peer/link/link.hpp"
#include "peer/link/send_queue.hpp"
#include "peer/peer_context.hpp"
#include "peer/remote_calls.hpp"
#include "wire/message_codec.hpp"

namespace janus::detail {

/// Says how the other node is to deliver a message; see the fields of MessageHead.
struct DeliveryOptions {
    bool is_transferred = false;
    bool is_admitted = false;
};

/// MessageSender encodes the messages for one other node and queues them. It refuses the asks that
/// would be late, and holds asks back while the link cannot send. Use it only in the peer's turn.
class MessageSender {
public:
    MessageSender(PeerContext const& context, SendQueue& queue, RemoteCalls& calls,
                  Link const& link)
        : context_(context), queue_(queue), calls_(calls), link_(link)
    {}

    /// Queues the message and frees its envelope. A message that cannot leave this node is logged,
    /// and fails with `Unhandled`.
    void send(Address to, Envelope* envelope, DeliveryOptions options);
    /// Queues all held asks whose callers still wait.
    void send_all_held_asks() { send_unless_expired(take_held_asks()); }
    /// Queues the asks that are held for the receiver. Call it before any other frame for that
    /// receiver is queued, so that the frame does not overtake them.
    void send_held_asks(Address receiver);
    /// Measures the link, and queues the held asks if it can send again.
    void update();
    /// Drops the held asks whose callers have given up.
    void drop_expired_asks();
    /// Fails the held asks with `NodeLost`.
    void on_node_lost();
    /// Returns the bytes that are held, queued or unacknowledged.
    std::size_t pending_bytes() const noexcept { return queue_.unacked_bytes() + held_bytes_; }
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

    // An ask that is held is not encoded yet, so it can still be dropped if its caller gives up.
    struct HeldAsk {
        Address to;
        OwnedEnvelope envelope;
    };
    // What the acknowledgements show about the link.
    struct Load {
        DelayPredictor predictor{};
        // These three are positions on the link, in bytes.
        std::uint64_t round_start = 0;
        std::uint64_t round_end = 0;
        std::uint64_t last_acked = 0;
        Duration last_progress{};
        bool has_unacked = false; // at the last update
        // At the last update, no byte had been acknowledged for half a second.
        bool is_stalled = false;
    };

    bool can_send() const noexcept { return link_.stream() != nullptr && !load_.is_stalled; }
    void measure_load();
    // Returns whether the ask would cross the link by its deadline, behind the unacknowledged and
    // the held bytes. A refusal is reported, but the caller must fail the ask.
    bool admit(ReplySlot const& request);
    void hold(Address to, Envelope* ask);
    // The asks for one receiver keep their order.
    std::vector<HeldAsk> take_held_asks();
    bool try_drop_expired(HeldAsk& ask) const;
    void send_unless_expired(std::vector<HeldAsk> asks);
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
    Load load_;
    std::map<std::uint64_t, std::vector<HeldAsk>> held_; // by `receiver_key`
    std::size_t held_bytes_ = 0;
    LastHead last_;
    SendPosition end_of_last_send_;
    std::atomic<bool> has_unacked_sends_{false};
};

/// Returns whether the message can be encoded, and leaves it unchanged.
bool can_leave_node(Envelope& message);

/// MessageReceiver decodes the messages from one other node and delivers them to local actors and
/// grains. Use it only in the peer's turn.
class MessageReceiver {
public:
    MessageReceiver(PeerContext const& context, SendQueue& queue, MailboxReports& reports,
                    Withdrawals& withdrawals)
        : context_(context), queue_(queue), reports_(reports), withdrawals_(withdrawals)
    {}

    /// Handles the content of a message frame.
    void on_message(std::string_view frame);
    /// Reports the mailbox of the last receiver if it is full. Call it after a batch of frames. A
    /// run of messages to one receiver thus needs only one check.
    void check_mailbox();
    /// Logs how the two programs' message types differ, before the first message fails.
    void on_types(TypesFrame const& frame);
    void on_node_lost();

private:
    // The head of the last message, which applies to all messages that come without a head.
    struct LastHead {
        Address to;
        WireMessage const* type = nullptr;
        MessageHead head;
        bool has_reported_end = false;
    };

    bool on_head(std::string_view bytes);
    void report_if_send(std::string_view content) const;
    void refuse_for_ended_actor(std::string_view content);
    void deliver(DecodedMessage const& message);

    PeerContext const& context_;
    SendQueue& queue_;
    MailboxReports& reports_;
    Withdrawals& withdrawals_;
    LastHead last_;
    // What the messages since the last `check_mailbox` have done to the receiver's mailbox.
    enum class Growth : std::uint8_t { none, grown, overfilled } growth_ = Growth::none;
    std::size_t excess_bytes_ = 0; // the memory of those messages that exceeded the limits
    bool has_compared_types_ = false;
};

} // namespace janus::detail
