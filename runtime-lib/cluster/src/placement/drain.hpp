#pragma once
// How a node gets rid of its grains before it leaves the cluster.

#include <deque>

#include "peer/frames.hpp"
#include "placement/placement.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

struct RevokeCachedFrame {
    static constexpr FrameKind kind = FrameKind::revoke_cached;

    template <class Archive> void serialize(Archive&, unsigned) {}
};

// Stands for one `release` for each subscription.
struct ReleaseCachedFrame {
    List<std::uint64_t> subscriptions;
    JANUS_FRAME(release_cached, subscriptions)
};

// CachedSubscriptions ends the unused subscriptions to a draining node with two frames for each
// member, and without giving any grain a cell. It is thread-safe.
class CachedSubscriptions {
public:
    /// Registers the handlers of both frames.
    explicit CachedSubscriptions(Placement& placement);

    /// Asks every other member for the subscriptions to this node's grains that it only caches.
    void revoke();
    /// Returns true once all members have replied.
    bool are_released() const { return awaited_replies_ <= 0; }

private:
    void on_revoke(Peer& host);
    void on_release(NodeId subscriber, std::vector<std::uint64_t> numbers);

    Placement& placement_;
    std::atomic<int> awaited_replies_{0};
};

// IdleUnloading is the first step of a drain on a node with many grains. It deactivates the idle
// ones instead of migrating them. Their rows keep naming this node, like those of all its inactive
// grains, and are claimed when they are next needed. It runs on the network thread.
class IdleUnloading {
public:
    explicit IdleUnloading(Placement& placement) : placement_(placement), subscriptions_(placement)
    {}

    /// Visits each hosted grain once. The task must be polled every few milliseconds.
    PolledTask<> run();
    /// Returns up to `limit` grains whose types cannot be unloaded, so that these need not wait.
    std::vector<Address> take_grains_to_migrate(std::size_t limit);

private:
    struct Candidate {
        std::uint32_t generation;
        bool was_idle;
    };

    Duration now() const;
    void unload_shard(std::uint32_t shard, bool includes_cells);
    PolledTask<> deactivate_candidates();

    Placement& placement_;
    CachedSubscriptions subscriptions_;
    std::deque<Candidate> candidates_; // the grains that need a turn in order to be unloaded
    std::deque<std::uint32_t> to_migrate_;
    WorkCounter in_progress_;
};

// Drain unloads or migrates all grains of a node that is about to leave the cluster, and waits for
// the replies that must still pass through it. It runs on the network thread.
class Drain {
public:
    explicit Drain(Placement& placement) : placement_(placement), task_(run()) {}
    Drain(Drain const&) = delete;
    Drain& operator=(Drain const&) = delete;

    /// Starts the drain. `Placement::is_draining` must be set.
    void start();
    /// Returns whether the node can leave without failing a call. The result can change back,
    /// because a node that has not yet seen the drain may still place a grain here. Any thread may
    /// call it.
    bool is_complete() const noexcept { return is_complete_; }

private:
    PolledTask<> run();
    void poll_repeatedly();
    std::size_t free_migrations() const;
    void request_migrations(std::vector<Address> const& grains);
    bool has_grains_to_migrate() const;
    bool has_work() const;

    Placement& placement_;
    IdleUnloading unloading_{placement_};
    std::uint32_t cursor_ = 0;
    std::uint64_t polls_ = 0;
    std::atomic<bool> is_complete_{false};
    PolledTask<> task_;
};

} // namespace janus::detail
