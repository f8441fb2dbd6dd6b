#pragma once
// RemoteCalls handles the calls between this node and one other node. A call is a `Reply` that has
// crossed the link, as a request or inside any message or reply. The node that sent the `Reply`
// numbers the call, and the other node sends exactly one reply for that number. Use it only in the
// peer's turn.

#include <cstdint>
#include <map>
#include <vector>

#include "peer/frame_calls.hpp"
#include "peer/incoming_calls.hpp"
#include "peer/link/send_queue.hpp"
#include "peer/peer_context.hpp"
#include "peer/peer_timer.hpp"
#include "peer/withdrawals.hpp"
#include "seams/lock.hpp"
#include "wire/references.hpp"

namespace janus::detail {

class RemoteCalls {
public:
    RemoteCalls(PeerContext const& context, SendQueue& queue);

    // -- calls from this node
    /// Keeps the calls of a message that is being sent, until their replies arrive.
    void add(std::vector<RemoteCall> calls);
    /// Forgets a call that the other node has ignored. The call stays open if its `Reply` has
    /// copies.
    void withdraw(std::uint64_t call) { take(call); }
    /// Returns the slot of a call that has no reply yet, or null. Any thread may call it.
    SharedRequest find_open(std::uint64_t call) const;
    /// Returns the numbers of the open calls that have one of the slots. Any thread may call it.
    std::vector<std::uint64_t> find_calls(std::vector<SharedRequest> const& slots) const;
    void on_reply(ReplyFrame const& frame);
    /// Schedules a scan for calls whose callers have stopped waiting.
    void schedule_scan();
    bool is_scan_due() const noexcept { return scan_.has_fired(); }
    /// Tells the other node about the abandoned calls, if the scheduled scan is due.
    void cancel_abandoned();
    std::size_t outgoing_count() const noexcept { return outgoing_.size(); }
    /// Returns the calls that features have made with their own frames; see `Peers::call`.
    FrameCalls& frames() noexcept { return frames_; }

    // -- calls from the other node
    IncomingCalls& incoming() noexcept { return incoming_; }
    std::size_t incoming_count() const noexcept { return incoming_.size(); }
    void send_reply(std::uint64_t call, EncodedReply reply);
    /// Stops counting the replies that the other node has acknowledged.
    void release_acked_replies();

    /// Returns the one-way messages in both directions that can be withdrawn.
    Withdrawals& withdrawals() noexcept { return withdrawals_; }

    /// Returns whether a call or a reply has been queued since the last `clear_awaited`. A caller
    /// waits for such a frame, so its write should not be delayed.
    bool is_awaited() const noexcept { return is_awaited_; }
    void set_awaited() noexcept { is_awaited_ = true; }
    void clear_awaited() noexcept { is_awaited_ = false; }
    /// Call it about once a second.
    void check_deadlines();
    /// Releases the calls from this node with `NodeLost`, and forgets those from the other node.
    void on_node_lost();

private:
    struct Outgoing {
        RemoteCall call;
        bool is_cancelled = false; // the other node has been notified
    };

    using OutgoingCalls = std::map<std::uint64_t, Outgoing>; // by number

    OutgoingCalls::node_type take(std::uint64_t call);

    PeerContext const& context_;
    SendQueue& queue_;
    OutgoingCalls outgoing_;
    mutable Lock lock_; // held by other threads, and while `outgoing_` gains or loses a call
    IncomingCalls incoming_;
    FrameCalls frames_{context_.cell};
    Withdrawals withdrawals_{context_, queue_};
    PeerTimer scan_;
    bool is_awaited_ = false;
};

} // namespace janus::detail
