#pragma once
// Flow control between two nodes. The receiving node reports its full mailboxes, and the sending
// node makes its actors wait.

#include <atomic>
#include <cstdint>
#include <map>
#include <set>
#include <unordered_map>
#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/mailbox_level.hpp>

#include "peer/frames.hpp"
#include "peer/link/send_queue.hpp"
#include "peer/peer_context.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

/// FullGrains lists the grains whose hosts have reported a full mailbox. A reference to a grain
/// does not name the host, so `try_send` looks here instead of asking one peer. It is thread-safe.
class FullGrains {
public:
    /// Adds one report. It does nothing if `receiver` is a plain actor.
    void add(Address receiver)
    {
        if (receiver.is_grain()) {
            LockGuard const guard(lock_);
            generations_.insert(receiver.generation);
            size_.store(generations_.size());
        }
    }
    /// Removes one report that `add` has added.
    void remove(Address receiver)
    {
        if (receiver.is_grain()) {
            LockGuard const guard(lock_);
            generations_.erase(generations_.find(receiver.generation));
            size_.store(generations_.size());
        }
    }
    /// Returns whether any host reports the grain's mailbox as full.
    bool contains(Address grain) const
    {
        if (size_.load() == 0) {
            return false;
        }
        LockGuard const guard(lock_);
        return generations_.contains(grain.generation);
    }

private:
    std::atomic<std::size_t> size_{0};
    mutable Lock lock_;
    std::multiset<std::uint32_t> generations_; // two hosts may report a grain that has migrated
};

/// Backpressure is the sending side of flow control for one other node. Senders wait when a remote
/// mailbox is overfilled, as they do for a local one, and also when too many bytes are
/// unacknowledged. MailboxReports is the other side. Senders read this state on any thread, and
/// only the peer's turn changes it.
class Backpressure {
public:
    explicit Backpressure(PeerContext const& context) : context_(context) {}

    // -- any thread

    /// Returns whether a `send` to the receiver may continue without a pause.
    bool has_capacity(Address receiver) const noexcept;
    /// Returns whether so much is queued that `ask` and `try_send` are refused for every receiver.
    bool is_queue_full() const noexcept;
    /// Returns whether the other node has reported that the receiver's mailbox is full.
    bool is_mailbox_full(Address receiver) const noexcept;
    /// See `RemoteActors::add_stages_after`.
    void add_stages_after(Address receiver, std::vector<Address>& stages) const;
    std::size_t full_mailbox_count() const noexcept { return full_count_.load(); }
    std::size_t unacked_bytes() const noexcept { return unacked_bytes_.load(); }
    /// Returns the unacknowledged bytes together with those of `count_posted`.
    std::size_t queued_bytes() const noexcept { return queued_bytes_.load(); }
    /// Counts a frame that the caller is about to post to the peer, which calls `count_arrived`.
    void count_posted(std::size_t bytes) noexcept { queued_bytes_ += bytes; }

    // -- only in the peer's turn

    /// Removes a message from the level of the messages that wait for the peer's turn.
    void count_taken(Level message) noexcept
    {
        if (MailboxLimits().are_exceeded_by(context_.cell.backlog.fetch_sub(message))) {
            may_release_ = true;
        }
    }
    /// Reverts `count_posted` at the next `publish`, from when the frame counts as unacknowledged.
    void count_arrived(std::size_t bytes) noexcept { arrived_bytes_ += bytes; }
    /// Records the state that the other node reports for one of its mailboxes.
    void on_report(MailboxFrame const& frame);
    void on_node_lost();
    /// Returns whether `publish` would change anything.
    bool is_outdated(std::size_t unacked) const noexcept
    {
        return may_release_ || arrived_bytes_ != 0 || unacked != unacked_bytes();
    }
    /// Publishes the number of unacknowledged bytes, and wakes the senders that may continue.
    void publish(std::size_t unacked);

private:
    MailboxFrame::State state_of(Address receiver) const noexcept;
    void set_state(Address receiver, MailboxFrame::State state, std::vector<Address> stages = {});

    struct FullMailbox {
        Address receiver;
        MailboxFrame::State state;
        std::vector<Address> stages;
    };

    PeerContext const& context_;
    std::atomic<std::size_t> unacked_bytes_{0};
    std::atomic<std::size_t> queued_bytes_{0};
    std::size_t arrived_bytes_ = 0; // since the last `publish`
    // These counts let senders skip the lock while no mailbox is full.
    std::atomic<std::size_t> full_count_{0};
    std::atomic<std::size_t> overfilled_count_{0};
    mutable Lock lock_;
    std::unordered_map<std::uint64_t, FullMailbox> full_; // by `receiver_key`
    bool may_release_ = false; // a reason for senders to wait may have ended
};

/// MailboxReports is the receiving side of flow control for one other node. It tells that node when
/// a local mailbox to which it sends is full, and when the mailbox has capacity again. Backpressure
/// is the other side. Use it only in the peer's turn.
class MailboxReports {
public:
    MailboxReports(PeerContext const& context, SendQueue& queue)
        : context_(context), queue_(queue), scan_(context.cell)
    {}

    /// Reports the receiver's mailbox if it is full. `was_overfilled` means that a message from the
    /// other node has just exceeded the mailbox's limits.
    void report_if_full(Address receiver, ActorName const& name, bool was_overfilled);
    /// Counts bytes that the other node has sent beyond the limits of a reported mailbox, and
    /// returns their total since the mailbox last had capacity.
    std::size_t add_excess(Address receiver, std::size_t bytes);
    /// Returns whether `report_capacity` has anything to do.
    bool has_work() const noexcept { return !reported_.empty() && should_scan(); }
    /// Reports the mailboxes that have capacity again. If many are full, that may take a moment.
    void report_capacity()
    {
        if (has_work()) {
            scan();
        }
    }
    void on_node_lost();

private:
    struct Reported {
        Address receiver;
        ActorName name;
        MailboxFrame::State state = MailboxFrame::not_full;
        std::size_t excess_bytes = 0;
        std::vector<Address> stages = {};
    };

    static constexpr std::size_t max_stage_key_bytes = 1 << 20; // keeps a report within a frame

    bool should_scan() const noexcept;
    void scan();
    void report_stages(Reported& reported);

    PeerContext const& context_;
    SendQueue& queue_;
    std::map<std::uint64_t, Reported> reported_; // by `receiver_key`
    PeerTimer scan_;                             // runs while `reported_` is not empty
};

} // namespace janus::detail
