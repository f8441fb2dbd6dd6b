#pragma once
// A simulated cluster for tests of membership, whose store is replicated in a given way.

#include <cctype>

#include "sample_grains.hpp"

namespace world_test {

using janus::detail::PlantedBug;
using janus::detail::Replication;

// The cluster starts at rest, and its grain 1 lives on the second node and has the count 1.
struct StoreCluster : Grains {
    explicit StoreCluster(World::Settings const& made) : Grains(1, made)
    {
        REQUIRE(move(1, "node-2") == "");
        REQUIRE(write());
        world.run_for(janus::seconds(6)); // until former members count for no majority
    }
    StoreCluster(std::size_t nodes, Replication replication, std::optional<PlantedBug> planted = {})
        : StoreCluster(settings(nodes, replication, planted))
    {}

    static World::Settings settings(std::size_t nodes, Replication replication,
                                    std::optional<PlantedBug> planted = {})
    {
        World::Settings made = Cluster::settings(nodes, "none", planted);
        made.replication = replication;
        return made;
    }

    // Increments grain 1 from the given node, and returns whether that was acknowledged.
    bool write(std::size_t from = 0) { return std::isdigit(ask(1, ++serial, from).front()) != 0; }
    bool has_lease(std::size_t node) { return world.member(node).placement().lease.is_held(); }
    // Takes the primary away, and promotes an up-to-date standby after the given time.
    void fail_over_after(janus::Duration time)
    {
        world.store().cut(janus::detail::ModelStore::all_nodes, time);
        world.run_for(time - janus::milliseconds(1));
        world.store().copy_to_standby()();
    }
};

} // namespace world_test
