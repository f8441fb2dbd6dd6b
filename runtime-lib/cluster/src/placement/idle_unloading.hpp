#pragma once
// IdleUnloading is the first step of a drain on a node with many grains. It deactivates the idle
// ones instead of migrating them. Their rows keep naming this node, like those of all its inactive
// grains, and are claimed when they are next needed. It runs on the network thread.

#include "placement/cached_subscriptions.hpp"
#include "task/polled_task.hpp"
#include <deque>

namespace janus::detail {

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

} // namespace janus::detail
