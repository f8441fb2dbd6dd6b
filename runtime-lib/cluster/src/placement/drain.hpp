#pragma once
// How a node gets rid of its grains before it leaves the cluster.

#include <deque>

#include "peer/frames.hpp"
#include "placement/placement.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

/// Asks a member to release its CachedLocations of the sender's grains.
struct RevokeCachedFrame {
    static constexpr FrameKind kind = FrameKind::revoke_cached;

    template <class Archive> void serialize(Archive&, unsigned) {}
};

/// The reply, which stands for one `release` for each subscription.
struct ReleaseCachedFrame {
    List<std::uint64_t> subscriptions;
    JANUS_FRAME(release_cached, subscriptions)
};

/// Drain unloads or migrates all grains of a node that is about to leave the cluster, and waits for
/// the replies that must still pass through it. It runs on the network thread.
class Drain {
public:
    /// Registers the handlers of both frames, which run in the turns of the peers.
    explicit Drain(Placement& placement);
    Drain(Drain const&) = delete;
    Drain& operator=(Drain const&) = delete;

    /// Starts the drain. `Placement::is_draining` must be set.
    void start();
    /// Returns whether the node can leave without failing a call. The result can change back,
    /// because a node that has not yet seen the drain may still place a grain here. Any thread may
    /// call it.
    bool is_complete() const noexcept { return is_complete_; }

private:
    struct Candidate {
        std::uint32_t generation;
        bool was_idle;
    };

    Duration now() const { return milliseconds(placement_.host.runtime().elapsed_milliseconds()); }
    PolledTask<> run();
    void poll_repeatedly();
    std::size_t free_migrations() const;
    void request_migrations(std::vector<Address> const& grains);
    bool has_grains_to_migrate() const;
    bool has_work() const;
    PolledTask<> unload_idle_grains();
    void unload_shard(std::uint32_t shard, bool includes_cells);
    PolledTask<> deactivate_candidates();
    void revoke_cached_subscriptions();
    void on_revoke(Peer& host);
    void on_release(NodeId subscriber, std::vector<std::uint64_t> numbers);

    Placement& placement_;
    std::atomic<int> awaited_replies_{0}; // to RevokeCachedFrame
    std::deque<Candidate> candidates_;    // the grains that need a turn in order to be unloaded
    std::deque<std::uint32_t> to_migrate_;
    WorkCounter unloadings_;
    std::uint32_t cursor_ = 0;
    std::uint64_t polls_ = 0;
    std::atomic<bool> is_complete_{false};
    PolledTask<> task_;
};

} // namespace janus::detail
