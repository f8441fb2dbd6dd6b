#pragma once
// IncomingCalls tracks the calls that one other node has made to this node. Every request and every
// `Reply` inside a message is such a call, and its reply must return over the same link, wherever
// the `Reply` is forwarded in the meantime. A call therefore counts as a pending reply, for which a
// drain waits, until the other node has acknowledged the reply or the caller no longer wants it.
// Use it only in the peer's turn.

#include <atomic>
#include <cstdint>
#include <map>

#include <janus/values/time_values.hpp>

#include "message/shared_request.hpp"
#include "peer/link/bulk_lane.hpp"

namespace janus::detail {

class IncomingCalls {
public:
    /// `pending_replies` is the sum over all peers of this node, and must outlive this object.
    explicit IncomingCalls(std::atomic<std::size_t>& pending_replies)
        : pending_replies_(pending_replies)
    {}

    /// Records a call that has just been decoded.
    void open(std::uint64_t number, ReplySlot& slot);
    /// Returns the slot of a call whose reply has not been queued, or null.
    SharedRequest find(std::uint64_t number) const;
    /// Abandons a call, because its caller has stopped waiting. The reply is still sent.
    void cancel(std::uint64_t number);
    /// Closes a call whose reply has been queued on the link.
    void close(std::uint64_t number);
    /// Stops counting the replies that the other node has acknowledged. `end` is the position after
    /// everything that has been queued.
    template <class IsAcked> void release_acked(SendPosition end, IsAcked is_acked)
    {
        while (older_.count != 0 ? is_acked(older_end_) : newer_.count != 0) {
            release(older_);
            older_ = std::exchange(newer_, {});
            older_end_ = end;
        }
    }
    /// Abandons the calls and stops counting the replies whose deadline has passed, because no
    /// cancellation or acknowledgement arrives while the link is down. `now` is on the runtime's
    /// clock.
    void expire(Duration now);
    /// Abandons and forgets all calls, because the other node is lost. A request that was still
    /// waiting could otherwise be forwarded to a grain's next host after its caller's later
    /// messages.
    void clear();

    /// Returns the number of calls whose reply has not been queued.
    std::size_t size() const noexcept { return calls_.size(); }

private:
    struct Call {
        SharedRequest slot;
        bool is_counted = true;
    };
    // Replies that are queued or in transit.
    struct Batch {
        std::size_t count = 0;
        Duration latest_deadline;
    };

    void stop_counting(Call& call);
    void release(Batch& batch);

    std::atomic<std::size_t>& pending_replies_;
    // By the number that the other node has assigned. The decoder relies on every slot being kept
    // here, even if a hostile client repeats a number.
    std::multimap<std::uint64_t, Call> calls_;
    // Two batches take the place of a queue, so that a reply needs no allocation. `newer_` collects
    // replies while `older_` waits for the acknowledgement of `older_end_`.
    Batch older_;
    Batch newer_;
    SendPosition older_end_;
};

} // namespace janus::detail
