#pragma once
// A node's *reach* is the set of grains that it can activate. A *proof* is a trial write for one
// grain type in one shard (`Store::prove`), and a *gap* is a type and shard without a proof. A node
// with gaps that other members lack gives up its rows. docs/internals/reach.md gives the rules.

#include <functional>
#include <optional>

#include "membership/table_client.hpp"
#include "placement/placement.hpp"

namespace janus::detail {

/// ReachMonitor proves for each grain type and each shard of the store that this node can activate
/// those grains, and compares the results with those of the other members. It runs on the network
/// thread, unless a method says otherwise.
class ReachMonitor {
public:
    /// `end_membership` is called at the end of each evacuation that is still needed by then.
    ReachMonitor(Placement& placement, std::function<void()> end_membership)
        : placement_(placement), end_membership_(std::move(end_membership))
    {}

    /// Sends the first proofs for the types that `program` can host. The store must be open. Any
    /// thread may call it, once and before the other methods.
    void start(MemberProgram const& program);
    /// Returns true once the first proofs have ended, or have taken too long to wait for.
    bool has_first_results();
    /// Sends the proofs that are due, and returns what the next heartbeat should report.
    ReachReport report(bool is_unfit);
    /// Takes the reports of the other members, and begins an evacuation if this member blocks
    /// grains.
    void on_reports(Heartbeats const& heartbeats);
    /// Returns why the node is not ready, or an empty string. Any thread may call it.
    std::string readiness_problem();

private:
    // The grains of one type in one shard.
    struct Part {
        StoreKey key; // of the row that proves it
        std::size_t shard = 0;
        bool is_proven = false;
        bool was_ever_proven = false;
        bool is_pending = false;
        bool may_own_rows = false;       // under the present member id
        std::uint64_t interruptions = 0; // of the shard, when the last proof was sent
        std::optional<Duration> sent_at = {};
        Duration result_sent_at = {}; // when the last proof that has ended was sent
        std::string failure = {};
        // Since when another member has confirmed the part while this node has had no proof.
        std::optional<Duration> outdone_since = {};

        // Returns whether a proof has failed that was sent this long after `outdone_since`.
        bool has_failed_alone_for(Duration time) const
        {
            return !is_proven && outdone_since && result_sent_at >= *outdone_since + time;
        }
    };

    // An evacuation frees the rows that this member owns but cannot use. Only the end of its
    // membership can do that, which ends all its grains, so it first migrates those whose rows it
    // can still give away.
    struct Evacuation {
        Duration started_at;
        Duration advanced_at; // when `min_hosted` last fell
        std::int64_t min_hosted = INT64_MAX;
        std::uint32_t cursor = 0;
    };

    Duration now() const { return milliseconds(placement_.host.runtime().elapsed_milliseconds()); }
    void send_due_proofs();
    void on_result(Part& part, CommitResult const& result);
    void publish();
    // Returns whether this member may own rows that it cannot use, although another member has
    // been able to use them for some time.
    bool blocks_grains();
    void evacuate();

    // The caller of these holds the lock.
    bool is_contested(Part const& part) const;
    void compare(Part& part, MembershipView const& view);
    ReachReport summarise() const;
    bool has_better_member(MembershipView const& view) const;
    void log_readiness(bool is_active);

    Placement& placement_;
    std::function<void()> const end_membership_;
    std::optional<Evacuation> evacuation_;
    Store* store_ = nullptr;
    Duration started_at_;
    Lock lock_;
    std::vector<Part> parts_; // by shard, and then by type; `start` fixes their addresses
    std::size_t type_count_ = 0;
    NodeId self_ = 0;
    bool is_unfit_ = false;
    ReachReport own_;
    std::map<NodeId, ReachReport> others_;
    std::vector<NodeId> others_with_gaps_;
    bool is_outdone_ = false;       // another member is better; see `has_better_member`
    bool is_table_outdated_ = true; // `others_` has changed since the last ReachTable
    bool has_logged_gaps_ = false;
    std::string readiness_problem_;
};

} // namespace janus::detail
