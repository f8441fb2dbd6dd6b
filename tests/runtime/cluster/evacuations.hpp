#pragma once
// A node that lacks a shard which another node reaches migrates its grains and ends its membership.
// These functions let a workload excuse that only in the runs in which it can happen.

#include <algorithm>

#include "sim/world.hpp"

namespace world_test {

/// Returns whether the node is now cut off from a shard that another node reaches. This must last
/// for 5 s before an evacuation begins, so a workload that polls cannot miss it.
inline bool is_outdone(janus::detail::World& world, std::size_t node)
{
    janus::detail::ModelShards const& shards = world.store().shards();
    for (std::size_t shard = 0; shard < shards.count(); ++shard) {
        auto const reaches = [&](std::size_t one) {
            return shards.reach(one, shard) == janus::detail::StoreReach::served;
        };
        if (!reaches(node) && std::ranges::any_of(world.living(), reaches)) {
            return true;
        }
    }
    return false;
}

inline bool is_any_outdone(janus::detail::World& world)
{
    return std::ranges::any_of(world.living(),
                               [&](std::size_t node) { return is_outdone(world, node); });
}

/// A node logs this just before an evacuation revokes its lease.
inline constexpr char const* evacuation_notice = "cannot use a part of the store that other nodes";

} // namespace world_test
