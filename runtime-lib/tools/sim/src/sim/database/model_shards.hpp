#pragma once
// ModelShards says which of the simulated store's servers has which rows, and which of those
// servers can be reached. Like Citus, a sharded store has workers for the rows of grains, and a
// coordinator for the rest. A store without shards has only the coordinator. It is not thread-safe.

#include <tuple>
#include <vector>

#include <janus/store.hpp>

#include "sim/faults/expiring_set.hpp"

namespace janus::detail {

/// Describes what becomes of a node's requests.
enum class StoreReach : std::uint8_t {
    served,
    refused, ///< they fail at once
    ignored  ///< they wait until they time out
};

class ModelShards {
public:
    /// Names the rows that a request needs. It is the number of a shard, or one of the two below.
    using Part = std::size_t;
    static constexpr Part coordinator = SIZE_MAX;
    static constexpr Part all_shards = SIZE_MAX - 1;
    /// Stands for every node, including those that start later.
    static constexpr std::size_t all_nodes = SIZE_MAX;
    static constexpr std::size_t workers = 3;

    ModelShards(Timeline& timeline, bool is_sharded);

    /// Returns the number of shards, which is 0 if the coordinator has all rows.
    std::size_t count() const noexcept { return shards_.size(); }
    Part part_of(StoreKey const& key) const;
    std::size_t worker_of(std::size_t shard) const { return shards_.at(shard).worker; }

    // -- faults

    /// Cuts one node or `all_nodes` off from a worker. `StoreReach::served` cuts nothing, but marks
    /// the worker as having a fault.
    void cut(std::size_t node, std::size_t worker, Duration time, StoreReach reach);
    /// Holds the shard's writes for the given time, and then gives the shard to the worker. Returns
    /// false and does nothing if the shard is moving, or if one of the two workers has a fault.
    bool try_move(std::size_t shard, std::size_t worker, Duration time);
    void heal();

    // -- state

    StoreReach reach(std::size_t node, Part part) const;
    bool is_moving(Part part) const { return moving_.contains(part); }
    bool has_faults() const noexcept { return !cut_.empty() || !moving_.empty(); }
    /// Returns for how long no fault or move has affected the part.
    Duration healthy_time(Part part) const;

private:
    struct Shard {
        std::size_t worker = 0;
        Duration healthy_from = Duration() - until_healed; // may be in the future
    };

    Duration now() const { return nanoseconds(timeline_.now()); }
    bool has_fault(std::size_t worker) const { return now() < healthy_from_[worker]; }

    Timeline& timeline_;
    std::vector<Shard> shards_;
    std::vector<Duration> healthy_from_ = std::vector<Duration>(workers); // for each worker
    ExpiringSet<std::tuple<std::size_t, std::size_t, StoreReach>> cut_{timeline_}; // node, worker
    ExpiringSet<Part> moving_{timeline_};
};

} // namespace janus::detail
