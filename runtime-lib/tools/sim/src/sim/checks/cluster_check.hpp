#pragma once
// The simulator's checks that compare the nodes of a world with each other and with the store.

#include <map>

#include "message/observation/observer.hpp"
#include "sim/checks/checks.hpp"
#include "sim/checks/verdict.hpp"

namespace janus::detail {

class Peers;
class World;

/// ClusterCheck owns all checks of a simulated world, and runs those that compare the nodes with
/// each other and with the store.
class ClusterCheck {
public:
    /// The constructor does not use `world`, which may still be under construction.
    ClusterCheck(World& world, ManualClock& clock) : verdict(clock), world_(world) {}

    /// Call it after each transaction on the membership table.
    void on_heartbeat();
    /// Runs the world until every node has found every grain's host. Only the first call does so.
    void find_all_grains();
    /// Lets the last bytes arrive, and checks for leaks. Call it after all actors have ended.
    void check_at_rest();

    Verdict verdict;
    Checks checks{verdict};
    Observer observer{&checks};

private:
    void check_members();
    void check_progress();
    void check_reach();
    void check_reach_of(std::size_t node, std::size_t shard, bool has_better_node);
    bool owns_row(std::size_t node, std::size_t shard) const;
    std::string leak();
    std::vector<Runtime*> living_runtimes();
    std::vector<Peers*> living_peers();

    World& world_;
    // The time in milliseconds from which a node has lacked a shard while another node had all.
    std::map<std::pair<std::size_t, std::size_t>, std::int64_t> lacks_shard_since_;
    std::int64_t last_progress_check_ms_ = 0;
    std::int64_t recovers_until_ms_ = 0; // the end of the recovery from a failover
    bool has_found_all_grains_ = false;
};

} // namespace janus::detail
