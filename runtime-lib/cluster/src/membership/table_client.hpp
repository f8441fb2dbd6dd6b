#pragma once
// This node's access to the membership table, and what it learns there about the other members.

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "membership/lease.hpp"
#include "membership/membership_view.hpp"
#include "peer/cluster_metrics.hpp"
#include "peer/peers.hpp"
#include "seams/backoff.hpp"
#include "store/member_table.hpp"
#include "store/store_decorators.hpp"

namespace janus::detail {

/// MembershipContext holds what the parts of the membership protocol share. They all run on the
/// network thread, so that busy workers do not make the node look dead.
class MembershipContext {
public:
    MembershipContext(FencedStore& its_store, Peers& its_peers, Clock& clock)
        : store(its_store), peers(its_peers), clock_(clock)
    {}

    Clock& clock() const noexcept { return clock_; }
    BootTime now() const noexcept { return BootTime::now(clock_); }
    /// Returns the milliseconds since 1970. They are only displayed, and decide nothing.
    std::int64_t wall_time() const noexcept { return clock_.wall_nanoseconds() / 1'000'000; }
    ClusterMetrics& metrics() const noexcept { return peers.runtime().get<ClusterMetrics>(); }
    bool should_inject(PlantedBug bug) const noexcept { return peers.runtime().should_inject(bug); }

    /// Logs the line, unless it repeats the previous one.
    void log_once(LogLevel level, std::string line)
    {
        if (line != last_line_) {
            peers.runtime().log().write(level, "cluster: " + line);
            last_line_ = std::move(line);
        }
    }

    FencedStore& store;
    Peers& peers;

private:
    Clock& clock_;
    std::string last_line_;
};

/// Heartbeats tracks how the heartbeat counters in the membership table change. It measures only on
/// this node's clock, because the server's clock may step.
class Heartbeats {
public:
    /// A member whose counter has been still for this long probably cannot reach the store.
    static constexpr Duration overdue_after = seconds(3);

    /// Returns how long to wait until a lease with this grace period must have lapsed. The holder
    /// counts from an earlier moment than the observer does, and the margin covers clock drift.
    static Duration time_to_outlast(Duration grace_period);

    /// Records the heartbeats that the table holds together with `view`.
    void observe(std::vector<Heartbeat> all, MembershipView const& view, BootTime now);
    /// Discards all observations, so that every measurement starts again.
    void restart() { all_.clear(); }

    /// Returns the number of nodes that use the table, including those that wait to join.
    std::size_t size() const noexcept { return all_.size(); }
    std::uint64_t counter_of(NodeId node) const { return find(node).last.counter; }
    /// Returns the timeline from the node's NodeReport, or 0 if it has not reported any.
    std::uint64_t timeline_of(NodeId node) const { return find(node).report.timeline; }
    /// Returns the changes that the node asks for in its NodeReport.
    RequestedChanges const& requested_by(NodeId node) const { return find(node).report.requested; }
    /// Returns the reach from the node's NodeReport, or null if the node has no heartbeat.
    ReachReport const* reach_of(NodeId node) const
    {
        return find(node).last.report.empty() ? nullptr : &find(node).report.reach;
    }
    /// Returns whether the store has proof that the node's process is gone.
    bool has_ended(NodeId node) const { return find(node).last.has_ended; }
    /// Returns whether the node's counter has changed since the measurement started.
    bool has_risen(NodeId node) const { return find(node).has_risen; }
    /// Returns whether the last observation found the node's counter changed.
    bool has_just_risen(NodeId node) const
    {
        return has_risen(node) && silence_of(node) == Duration();
    }
    /// Returns how long the node's counter had been still at the last observation.
    Duration silence_of(NodeId node) const;
    /// Returns the age of the node's heartbeat on the server's clock. Only a planted bug uses it.
    Duration age_on_server(NodeId node) const { return milliseconds(find(node).last.age); }

    /// Returns the nodes that are gone and whose heartbeats can be deleted.
    std::vector<NodeId> obsolete(MembershipView const& view) const;
    /// Returns the nodes that have been silent for longer than `overdue_after`.
    std::set<NodeId> overdue() const;
    /// Returns how many grains each node has reported.
    std::map<NodeId, std::int64_t> loads() const;

private:
    struct Observation {
        Heartbeat last;
        NodeReport report;
        BootTime still_since;
        bool has_risen = false;
    };

    Observation const& find(NodeId node) const;

    std::map<NodeId, Observation> all_;
    BootTime observed_at_;
};

/// Describes the state of the table that a successful request returned.
struct TableState {
    std::uint64_t version = 0;
    std::uint64_t timeline = 0;
    Replication replication = Replication::none;
    BootTime contact;         // when the request was sent
    bool is_restored = false; // see `TableResult::is_restored`
    bool is_emptied = false;  // see `TableResult::is_emptied`
};

/// TableClient sends this node's requests to the membership table, one at a time, and keeps what
/// the last successful request returned. Every request is also a heartbeat.
class TableClient {
public:
    struct Outcome {
        enum Kind : std::uint8_t {
            failed,      // the request may still have been written
            unreadable,  // the document is damaged or has another format
            read,        // the request did not replace the document
            replaced,    // the request replaced the document
            rolled_back, // the table lacks earlier writes, although its timeline is the same
        };
        Kind kind = failed;
        TableState previous; // the state before this request

        bool has_succeeded() const noexcept { return kind >= read; }
    };
    using Done = std::function<void(Outcome const&)>;

    /// `on_due` is called when a timer has made a heartbeat due. It may be constructed on any
    /// thread. Throws StoreError.
    TableClient(MembershipContext& context, std::function<void()> on_due);

    /// Returns whether a request may be sent. After a failure, only a due heartbeat may be sent.
    bool can_send() const { return !is_sending_ && (!has_failed_ || is_heartbeat_due()); }
    bool is_heartbeat_due() const { return context_.now() >= next_heartbeat_; }
    void make_heartbeat_due() { next_heartbeat_ = context_.now(); }
    /// Makes a heartbeat due as soon as the size of the cluster allows, and calls `on_due` then.
    void read_early();
    /// Forbids swaps for this time, or until another process has replaced the document.
    void pause_swaps(Duration time) { paused_until_ = context_.now() + time; }
    /// Returns false in such a pause, and while this node backs off because other nodes keep
    /// replacing the document.
    bool may_swap() const
    {
        return swapping_ == Swapping::allowed && context_.now() >= paused_until_;
    }
    /// Sends a request that was computed for `view()`. The next heartbeat is due after `interval`.
    void send(TableRequest request, Duration interval, Done done);

    /// Returns whether any request has succeeded. The following functions describe the last one.
    bool has_read() const noexcept { return state_.contact != BootTime::never(); }
    Duration time_since_contact() const { return context_.now() - state_.contact; }
    TableState const& state() const noexcept { return state_; }
    MembershipView const& view() const noexcept { return view_; }
    Heartbeats const& heartbeats() const noexcept { return heartbeats_; }

private:
    // After a backoff the table is read again, because a swap for the old version would be lost.
    enum class Swapping : std::uint8_t { allowed, backing_off, must_read };

    void on_swap_lost();
    Outcome::Kind on_result(TableResult result, NodeId self, BootTime sent_at);
    void on_failure(std::string const& failure);

    MembershipContext& context_;
    std::function<void()> const on_due_;
    TableState state_;
    MembershipView view_;
    std::string document_; // the encoding of `view_`
    Heartbeats heartbeats_;
    BootTime next_heartbeat_;
    BootTime read_early_at_;
    BootTime paused_until_;
    bool is_early_read_planned_ = false;
    Swapping swapping_ = Swapping::allowed;
    std::optional<RetryBackoff> swap_backoff_; // exists after a swap was lost
    bool is_sending_ = false;
    bool has_failed_ = false;
    std::unique_ptr<MemberTable> const table_; // last, because its thread calls back
};

} // namespace janus::detail
