#pragma once
// ReachCheck verifies that a node which cannot reach a shard of the store gets none of its rows,
// gives up those that it has, and is not ready while another node reaches all shards.

#include <map>

#include "sim/checks/verdict.hpp"

namespace janus::detail {

class World;

class ReachCheck {
public:
    ReachCheck(World& world, Verdict& verdict) : world_(world), verdict_(verdict) {}

    /// Call it about once a second.
    void check();

private:
    void check_node(std::size_t node, std::size_t shard, bool has_better_node);
    bool owns_row(std::size_t node, std::size_t shard) const;

    World& world_;
    Verdict& verdict_;
    // The time in milliseconds from which a node has lacked a shard while another node had all.
    std::map<std::pair<std::size_t, std::size_t>, std::int64_t> outdone_since_;
};

} // namespace janus::detail
