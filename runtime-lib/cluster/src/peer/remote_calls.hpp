#pragma once
// The calls between this node and one other node, and the messages that can be withdrawn.

#include <atomic>
#include <cstdint>
#include <map>
#include <vector>

#include <janus/values/time_values.hpp>

#include "message/call_chain.hpp"
#include "peer/frame_dispatch.hpp"
#include "peer/link/send_queue.hpp"
#include "peer/peer_context.hpp"
#include "seams/lock.hpp"
#include "wire/references.hpp"

namespace janus::detail {

/// Withdrawals lets `timer.cancel()` reach a message that has left for another node. The sender
/// numbers such a message and keeps its slot, until the program has cancelled it or has dropped its
/// handles. The receiver gives the message a slot of its own, which a mailbox treats like that of a
/// local timer, and which is followed in the same way if the message is forwarded. Use it only in
/// the peer's turn.
class Withdrawals {
public:
    Withdrawals(PeerContext const& context, SendQueue& queue) : context_(context), queue_(queue) {}

    /// Returns whether the slot belongs to a one-way message that can still be withdrawn.
    static bool is_withdrawable(ReplySlot const& slot) noexcept
    {
        return !slot.operations->is_request && slot.owners.load() > 1;
    }

    // -- messages from this node

    /// Watches the slot of a message that has been queued for `receiver`.
    void add_sent(std::uint64_t number, Address receiver, ReplySlot& slot);
    /// Looks for withdrawn messages at once, or after a short time if there are many to look at.
    void request_scan();

    // -- messages from the other node

    /// Makes a one-way message that has just been decoded withdrawable.
    void add_received(std::uint64_t number, Envelope& envelope);
    void on_frame(WithdrawalFrame const& frame);
    std::size_t received_count() const noexcept { return received_.size(); }

    bool has_work() const noexcept { return scan_.has_fired(); }
    void scan_if_due();
    /// Forgets the messages that have been handled or can no longer be withdrawn. Call it about
    /// once a second.
    void sweep();
    void on_node_lost();

private:
    struct Sent {
        Address receiver;
        SharedRequest slot;
    };

    void scan();

    PeerContext const& context_;
    SendQueue& queue_;
    std::map<std::uint64_t, Sent> sent_;              // by number
    std::map<std::uint64_t, SharedRequest> received_; // by number
    PeerTimer scan_{context_.cell};
};

/// RemoteCalls handles the calls between this node and one other node. A call is a `Reply` that has
/// crossed the link, as a request or inside any message or reply. The node that sent the `Reply`
/// numbers the call, and the other node sends exactly one reply for that number. Use it only in the
/// peer's turn.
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
    /// Completes the call that the frame names. An unknown call or an unreadable reply is logged.
    void on_reply(ReplyFrame const& frame);
    /// Schedules a scan for calls whose callers have stopped waiting.
    void schedule_scan();
    bool is_scan_due() const noexcept { return scan_.has_fired(); }
    /// Tells the other node about the abandoned calls, if the scheduled scan is due.
    void cancel_abandoned();
    std::size_t outgoing_count() const noexcept { return outgoing_.size(); }
    /// Returns the calls that features have made with their own frames; see `Peers::call`.
    FrameCalls& frames() noexcept { return frames_; }

    // -- calls from the other node. A reply must return over the same link, wherever the `Reply` is
    // forwarded in the meantime. A call therefore counts as a pending reply, for which a drain
    // waits, until the other node has acknowledged the reply or the caller no longer wants it.
    /// Records a call that has just been decoded.
    void open_incoming(std::uint64_t number, ReplySlot& slot);
    /// Returns the slot of a call whose reply has not been queued, or null.
    SharedRequest find_incoming(std::uint64_t number) const;
    /// Abandons a call, because its caller has stopped waiting. The reply is still sent.
    void cancel_incoming(std::uint64_t number);
    /// Returns the number of calls whose reply has not been queued.
    std::size_t incoming_count() const noexcept { return incoming_.size(); }
    /// Queues the reply to a call, and keeps the calls that the reply contains.
    void send_reply(std::uint64_t call, EncodedReply reply);
    void send_reply(std::uint64_t call, LazyFrame frame);
    /// Stops counting the replies that the other node has acknowledged.
    void release_acked_replies();

    /// Returns the one-way messages in both directions that can be withdrawn.
    Withdrawals& withdrawals() noexcept { return withdrawals_; }

    /// Returns whether a call or a reply has been queued since the last `clear_awaited`. A caller
    /// waits for such a frame, so its write should not be delayed.
    bool is_awaited() const noexcept { return is_awaited_; }
    void set_awaited() noexcept { is_awaited_ = true; }
    void clear_awaited() noexcept { is_awaited_ = false; }
    /// Gives up the calls from the other node whose deadlines have passed, and schedules the scans.
    /// Call it about once a second.
    void check_deadlines();
    /// Releases the calls from this node with `NodeLost`, and forgets those from the other node.
    void on_node_lost();

private:
    struct Outgoing {
        RemoteCall call;
        bool is_cancelled = false; // the other node has been notified
    };
    struct Incoming {
        SharedRequest slot;
        bool is_counted = true;
    };
    // Replies that are queued or in transit.
    struct Batch {
        std::size_t count = 0;
        Duration latest_deadline;
    };

    using OutgoingCalls = std::map<std::uint64_t, Outgoing>; // by number

    OutgoingCalls::node_type take(std::uint64_t call);
    void close_incoming(std::uint64_t call);
    void give_up(Incoming& call);
    void release(Batch& batch);

    PeerContext const& context_;
    SendQueue& queue_;
    OutgoingCalls outgoing_;
    mutable Lock lock_; // held by other threads, and while `outgoing_` gains or loses a call
    std::atomic<std::size_t>& pending_replies_; // the sum over all peers of this node
    // By the number that the other node has assigned. The decoder relies on every slot being kept
    // here, even if a hostile client repeats a number.
    std::multimap<std::uint64_t, Incoming> incoming_;
    // Two batches take the place of a queue, so that a reply needs no allocation. `newer_` collects
    // replies while `older_` waits for the acknowledgement of `older_end_`.
    Batch older_;
    Batch newer_;
    SendPosition older_end_;
    FrameCalls frames_{context_.cell};
    Withdrawals withdrawals_{context_, queue_};
    PeerTimer scan_;
    bool is_awaited_ = false;
};

} // namespace janus::detail
