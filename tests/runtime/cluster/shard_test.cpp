// Tests that a store's shards fail separately, and how a large cluster divides the reminder scan.

#include <catch2.hpp>

#include "store_cluster.hpp"

namespace world_test {

namespace {

using janus::detail::ModelShards;
using janus::detail::StoreReach;

struct ShardedCluster : StoreCluster {
    ShardedCluster() : StoreCluster(sharded()) {}

    static World::Settings sharded()
    {
        World::Settings made = settings(3, Replication::synchronous);
        made.is_sharded = true;
        return made;
    }
    ModelShards& shards() { return world.store().shards(); }
    std::size_t shard_of(std::int64_t key)
    {
        return shards().part_of({"", *janus::detail::encode_key(std::tuple{key})});
    }
    std::size_t worker_of(std::int64_t key) { return shards().worker_of(shard_of(key)); }
};

} // namespace

TEST_CASE("a dead worker stops only its own grains, and ends no lease", "[cluster]")
{
    ShardedCluster sim;
    StoreReach const reach = GENERATE(StoreReach::refused, StoreReach::ignored);
    std::size_t const dead = sim.worker_of(1);
    sim.shards().cut(ModelShards::all_nodes, dead, janus::seconds(60), reach);
    for (std::int64_t key = 1; key < 200; ++key) {
        if (sim.worker_of(key) == dead) {
            sim.flood(key, static_cast<std::size_t>(key % 3), 1, 0);
        }
    }
    sim.world.run_for(janus::seconds(20));
    for (std::int64_t key = 2; key < 30; ++key) {
        std::int64_t const start = sim.now();
        if (sim.worker_of(key) != dead) {
            CHECK(sim.ask(key, 1) == "1");
            CHECK(sim.now() - start < 1'000);
        }
    }
    CHECK((sim.has_lease(0) && sim.has_lease(1) && sim.has_lease(2)));
    CHECK(!sim.write());
    sim.world.run_for(janus::seconds(60));
    CHECK(sim.write());
    CHECK(sim.count(Member::dead) == 0);
    CHECK(sim.finish() == "");
}

TEST_CASE("a dead worker does not prolong the failover of the coordinator", "[cluster]")
{
    ShardedCluster sim;
    std::size_t const dead = (sim.worker_of(1) + 1) % 3;
    sim.shards().cut(ModelShards::all_nodes, dead, janus::seconds(60), StoreReach::ignored);
    sim.fail_over_after(janus::milliseconds(100));
    sim.world.run_for(janus::seconds(4));
    std::int64_t const start = sim.now();
    CHECK(sim.write());
    CHECK(sim.now() - start < 1'000);
    CHECK(sim.finish() == "");
}

TEST_CASE("the row of a session is in the shard of its grain", "[cluster]")
{
    ShardedCluster sim;
    for (std::int64_t key = 0; key < 50; ++key) {
        std::string const row = "a.Pair[i64, i64] " + *janus::detail::encode_key(std::tuple{key});
        CHECK(sim.shards().part_of({"@session", row}) == sim.shard_of(key));
    }
    std::string const no_key = *janus::detail::encode_key(std::tuple{});
    CHECK(sim.shards().part_of({"@session", "a.Only " + no_key}) ==
          sim.shards().part_of({"a.Only", no_key}));
    CHECK(sim.finish() == "");
}

TEST_CASE("a shard that moves fails no call, and then depends on its new worker", "[cluster]")
{
    ShardedCluster sim;
    std::size_t const former = sim.worker_of(1);
    std::int64_t const start = sim.now();
    REQUIRE(sim.shards().try_move(sim.shard_of(1), (former + 1) % 3, janus::seconds(1)));
    CHECK(sim.write());
    CHECK(sim.now() - start >= 1'000);
    sim.shards().cut(ModelShards::all_nodes, former, janus::seconds(60), StoreReach::refused);
    CHECK(sim.write());
    CHECK(sim.finish() == "");
}

TEST_CASE("only a cluster of at least 64 nodes divides the reminder scan", "[cluster]")
{
    using Ids = std::vector<janus::detail::NodeId>;
    janus::detail::MembershipView view;
    auto const grow_to = [&view](std::size_t size) {
        while (view.members.size() < size) {
            Member& member = view.members.emplace_back();
            member.id = view.members.size();
            member.status = Member::active;
            member.program.types.push({janus::String("Cart"), 1});
        }
    };
    grow_to(63);
    CHECK(choose_scanners(view, "Cart") == Ids{1});
    grow_to(100);
    view.members[1].is_draining = true;
    CHECK(choose_scanners(view, "Cart") == Ids{1, 3, 4});
    view.members[70].program.types = {{janus::String("Cart"), 2}};
    CHECK(choose_scanners(view, "Cart") == Ids{71});
    CHECK(choose_scanners(view, "Unknown").empty());
}

} // namespace world_test
