#pragma once
// Peer represents another node as a local actor, whose cell is a proxy for all actors on that node.
// A message or signal for one of those actors reaches the peer as a signal. The peer only passes
// events to its parts, which docs/internals/links.md describes. Its turns never overlap, so only
// the state that senders read needs a lock.

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>

#include "actor/signals.hpp"
#include "peer/actors/remote_monitors.hpp"
#include "peer/actors/remote_starts.hpp"
#include "peer/flow_control.hpp"
#include "peer/frame_dispatch.hpp"
#include "peer/link/link.hpp"
#include "peer/messages.hpp"

namespace janus::detail {

class Peer final : public SignalBody {
public:
    explicit Peer(PeerContext context);
    ~Peer() override;

    /// Registers the handlers for the frames of a peer's own parts.
    static void add_own_frames(FrameTable& table);

    // -- any thread
    PeerContext const& context() const noexcept { return context_; }
    Backpressure& backpressure() noexcept { return backpressure_; }
    RemoteLiveness& liveness() noexcept { return liveness_; }
    bool is_link_down() const noexcept { return link_.is_reported_down(); }
    /// Returns whether a message waits for the peer's turn, or a one-way message is unacknowledged.
    bool has_undelivered_messages() const noexcept
    {
        return context_.cell.backlog.load() != 0 || sender_.has_unacked_sends();
    }
    /// Returns whether the actor's node is a member, as far as this node knows. Otherwise messages
    /// to the actor are dropped. That includes a node that had ended before this node joined.
    bool may_reach(Address actor) const noexcept;
    /// Makes `may_reach` true at once, for a call of `joined` that is about to be posted.
    void expect_joined() noexcept { has_joined_.store(true); }

    // -- only in the peer's turn. What is sent to a node that is not a member is dropped.

    /// Opens the link; see `Peers::joined`.
    void joined(std::string address);
    /// Closes the link, and ends all that depends on the other node; see `Peers::lost`.
    void lost();
    /// Opens the link for a client, after the link of the last one has ended; see ClientSlots.
    void begin_next_client();
    bool is_member() const noexcept { return link_.is_open(); }
    /// Takes the envelope over. It fails with `NodeLost` if the other node is not a member.
    void send_message(Address to, Envelope* envelope, DeliveryOptions options = {});
    /// Sends a frame after all earlier frames for the same receiver.
    void send_frame(Address receiver, std::string frame);
    /// Sends a frame after all earlier messages and frames, whatever their receivers.
    void send_frame_after_all(Address receiver, std::string frame);
    /// Sends the reply to a call from the other node, which is an EncodedReply or a LazyFrame.
    template <class Content> void send_reply(std::uint64_t call, Content reply)
    {
        if (is_member()) {
            // The caller may conclude from the reply that the receiver's mailbox has capacity.
            reports_.report_capacity();
            calls_.send_reply(call, std::move(reply));
        }
    }
    Link& link() noexcept { return link_; }
    SendQueue& queue() noexcept { return queue_; }
    RemoteCalls& calls() noexcept { return calls_; }
    RemoteStarts& starts() noexcept { return starts_; }
    HostedActors& hosted() noexcept { return hosted_; }

    // -- for simulations, between turns

    /// Counts what is in progress between the two nodes.
    struct Open {
        std::size_t bytes;    // sent but not yet acknowledged
        std::size_t calls;    // calls from this node
        std::size_t callers;  // calls from the other node
        std::size_t watching; // monitors of remote actors
        std::size_t watched;  // monitors that the other node holds
        std::size_t links;
        std::size_t children; // supervised over this link, in either direction
    };
    Open open() const noexcept;
    bool has_monitor(std::uint64_t number) const { return monitors_.is_watching(number); }

    // -- SignalBody
    std::string_view name() const noexcept override { return "node"; }
    Turn begin() override { return Turn::continues; }
    Turn handle(std::unique_ptr<Signal> signal) override;
    bool has_work() noexcept override;
    Turn work() override;

private:
    bool has_rejoined() const noexcept;
    void read_frames();
    void on_frame(Frame const& frame);
    void on_piece(std::string_view piece);
    void publish_progress();
    bool leads_to(Address actor) const
    {
        return is_member() && !context_.is_of_former_client(actor);
    }

    PeerContext const context_;
    std::uint32_t const former_generation_; // of the cell; restored when the peer is destroyed
    std::atomic<bool> has_joined_{false};
    SendQueue queue_;
    Link link_{context_, queue_.reliable()};
    FrameReader pieces_;            // reassembles the other node's large frames
    std::size_t skipped_bytes_ = 0; // the pieces still to come of a frame that was refused
    RemoteCalls calls_{context_, queue_};
    RemoteMonitors monitors_{context_, queue_};
    RemoteLiveness liveness_;
    RemoteStarts starts_{context_, queue_, calls_};
    HostedActors hosted_{context_, queue_};
    Backpressure backpressure_{context_};
    MailboxReports reports_{context_, queue_};
    MessageSender sender_{context_, queue_, calls_, link_};
    MessageReceiver receiver_{context_, queue_, reports_, calls_.withdrawals()};
    PeerTimer heartbeat_{context_.cell};
    Pacing pacing_;
};

/// Passes the bytes that have arrived on a connection to the peer's link. Any thread may call it.
void post_bytes(PeerHandle handle, std::uint64_t connection, std::string_view piece);

} // namespace janus::detail
