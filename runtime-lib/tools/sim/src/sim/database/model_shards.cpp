#include "sim/database/model_shards.hpp"

#include <algorithm>

#include "store/key_hash.hpp"

namespace janus::detail {

// Each worker begins with two shards, so that shards can fail together as well as separately.
ModelShards::ModelShards(Timeline& timeline, bool is_sharded) : timeline_(timeline)
{
    for (std::size_t shard = 0; is_sharded && shard < 2 * workers; ++shard) {
        shards_.push_back({.worker = shard % workers});
    }
}

ModelShards::Part ModelShards::part_of(StoreKey const& key) const
{
    bool const is_in_shard = count() != 0 && !is_catalog_type(key.type);
    return is_in_shard ? shard_of_row(key, count()) : coordinator;
}

void ModelShards::cut(std::size_t node, std::size_t worker, Duration time, StoreReach reach)
{
    cut_.add({node, worker, reach}, time);
    healthy_from_[worker] = std::max(healthy_from_[worker], now() + time);
    for (Shard& shard : shards_) {
        if (shard.worker == worker) {
            shard.healthy_from = std::max(shard.healthy_from, now() + time);
        }
    }
}

// The move is abandoned if one of the workers fails meanwhile.
bool ModelShards::try_move(std::size_t shard, std::size_t worker, Duration time)
{
    auto const is_possible = [this, shard, worker] {
        return !has_fault(worker) && !has_fault(worker_of(shard));
    };
    if (is_moving(shard) || !is_possible()) {
        return false;
    }
    moving_.add(shard, time);
    shards_[shard].healthy_from = std::max(shards_[shard].healthy_from, now() + time);
    timeline_.at((now() + time).nanoseconds(), Timeline::no_node, [=, this] {
        if (is_possible()) {
            shards_[shard].worker = worker;
        }
    });
    return true;
}

void ModelShards::heal()
{
    cut_.clear();
    moving_.clear();
    for (Shard& shard : shards_) {
        shard.healthy_from = std::min(shard.healthy_from, now());
    }
    std::ranges::fill(healthy_from_, Duration());
}

StoreReach ModelShards::reach(std::size_t node, Part part) const
{
    StoreReach worst = StoreReach::served;
    for (std::size_t shard = 0; !cut_.empty() && shard < count(); ++shard) {
        for (StoreReach const reach : {StoreReach::refused, StoreReach::ignored}) {
            if ((part == shard || part == all_shards) &&
                (cut_.contains({node, worker_of(shard), reach}) ||
                 cut_.contains({all_nodes, worker_of(shard), reach}))) {
                worst = std::max(worst, reach);
            }
        }
    }
    return worst;
}

Duration ModelShards::healthy_time(Part part) const
{
    Duration shortest = until_healed;
    for (std::size_t shard = 0; shard < count(); ++shard) {
        if (part == shard || part == all_shards) {
            shortest = std::min(shortest, now() - shards_[shard].healthy_from);
        }
    }
    return std::max(shortest, Duration());
}

} // namespace janus::detail
