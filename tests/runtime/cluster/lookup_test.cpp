// Tests where a lookup places a grain, and how many sequential round trips to the store it takes.

#include <catch2.hpp>

#include "peer/cluster_bugs.hpp"
#include "sample_grains.hpp"

namespace world_test {

// The fourth node stores the grains 0 to 11, and deactivates them.
struct ColdGrains : Grains {
    static constexpr std::int64_t stored = 12;

    ColdGrains() : Grains(1, 4)
    {
        for (std::int64_t key = 0; key < stored; ++key) {
            REQUIRE(move(key, "node-4") == "");
            REQUIRE(ask(key, 1, 3) == "1");
            janus::deactivate(world.node(3).grain<Tally>(key));
        }
        world.run_for(janus::seconds(200));
        REQUIRE(hosted(3) == 0); // the cells are released
    }

    // A trip takes far more virtual time than anything else, so the call's duration counts them.
    std::int64_t trips_of_ask(std::int64_t key, std::int64_t number, std::size_t from = 0)
    {
        constexpr std::int64_t trip_ms = 900;
        world.store().service_times.reply_delay = janus::milliseconds(trip_ms);
        std::int64_t const start = now();
        CHECK(ask(key, number, from) == std::to_string(number != 0 ? number : 1));
        world.store().service_times = {};
        return (now() - start) / trip_ms;
    }
};

TEST_CASE("a cold read takes one round trip, and a cold write or a new grain two", "[cluster]")
{
    for (bool const has_crashed : {false, true}) {
        ColdGrains sim;
        has_crashed ? sim.world.crash(3) : sim.world.drain(3);
        sim.world.run_for(janus::seconds(10));
        for (std::int64_t key = 0; key < ColdGrains::stored; key += 2) {
            CAPTURE(has_crashed, key);
            CHECK(sim.trips_of_ask(key, 0) == 1);
            CHECK(sim.trips_of_ask(key + 1, 2) == 2);
            CHECK(sim.trips_of_ask(key + 100, 1) == 2);
        }
        for (std::size_t node = 0; node < 3; ++node) {
            CHECK(sim.hosted(node) >= 4); // although all calls have entered through one node
        }
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("an inactive grain of a living node takes a second round trip from other nodes",
          "[cluster]")
{
    ColdGrains sim;
    CHECK(sim.trips_of_ask(0, 0, 3) == 1);
    CHECK(sim.trips_of_ask(1, 2, 3) == 2);
    CHECK(sim.trips_of_ask(2, 0, 0) == 2);
    CHECK(sim.trips_of_ask(3, 2, 0) == 3);
    CHECK(sim.hosted(3) == 4);
    CHECK(sim.finish() == "");
}

TEST_CASE("only a node's first row of an unlisted owner takes a second round trip", "[cluster]")
{
    ColdGrains sim;
    for (auto& [key, row] : sim.world.store().rows()) {
        row.owner = key.type == "world_test.Tally" ? 1'000 : row.owner;
    }
    std::int64_t trips = 0;
    for (std::int64_t key = 0; key < ColdGrains::stored; ++key) {
        trips += sim.trips_of_ask(key, 0);
    }
    CHECK(trips == ColdGrains::stored + 4);
}

TEST_CASE("nodes that are called equally often keep their new grains", "[cluster]")
{
    Grains sim(2, 3);
    std::int64_t remote = 0;
    for (std::int64_t key = 0; key < 600; ++key) {
        std::size_t const from = static_cast<std::size_t>(key % 3);
        std::int64_t const before = sim.hosted(from);
        REQUIRE(sim.ask(key, 1, from) == "1");
        remote += key >= 300 && sim.hosted(from) == before ? 1 : 0;
    }
    CHECK(remote <= 60); // of the last 300, for which random placement would make it 200
}

TEST_CASE("a burst of calls through one node spreads its grains", "[cluster]")
{
    Grains sim(3, 3);
    sim.world.store().set_rebalancing_paused(true);
    sim.world.store().service_times.per_batch = janus::milliseconds(5);
    for (std::int64_t key = 0; key < 300; ++key) {
        sim.flood(key, 0, 1, 0);
    }
    sim.pass(janus::seconds(1));
    for (std::size_t node = 0; node < 3; ++node) {
        CHECK((sim.hosted(node) >= 85 && sim.hosted(node) <= 115));
    }
}

// Such a view can arrive from another timeline right after a lookup has checked the lease.
TEST_CASE("a view in which this node is dead names no former owner", "[cluster]")
{
    Grains sim(5, 2);
    janus::detail::Placement& placement = sim.world.member(0).placement();
    janus::detail::MembershipView view = *placement.membership();
    view.find(sim.world.peers(1).self())->status = Member::dead;
    placement.set_membership(view);
    CHECK(placement.former_owners()->gone.size() == 1);
    view.find(sim.world.peers(0).self())->status = Member::dead;
    placement.set_membership(view);
    CHECK(placement.former_owners()->gone.empty());
}

TEST_CASE("a blind claim spares a member that has joined since the claim was sent", "[cluster]")
{
    auto const violation = [](std::optional<janus::detail::PlantedBug> planted) {
        Grains sim(4, 2, "none", planted);
        sim.world.store().service_times.per_write = janus::seconds(8);
        sim.flood(1, 0, 1, 0);
        sim.world.run_for(janus::milliseconds(10));
        sim.world.store().service_times.per_write = janus::milliseconds(1);
        std::size_t const newcomer = sim.world.start_another();
        REQUIRE(sim.world.run_until_stable());
        REQUIRE(sim.ask(1, 1, newcomer) == "1");
        REQUIRE(sim.hosted(newcomer) == 1);
        sim.world.run_for(janus::seconds(9));
        return sim.finish();
    };
    CHECK(violation({}) == "");
    if (janus::detail::has_planted_bugs) {
        CHECK_THAT(violation(janus::detail::bugs::trusts_view_before_claim),
                   Catch::Matchers::ContainsSubstring("a grain is taken from a member"));
    }
}

} // namespace world_test
