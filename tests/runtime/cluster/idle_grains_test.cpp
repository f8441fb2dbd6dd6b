// Tests that an idle grain has no cell and no route on any node, and that the cluster's protocols
// still reach it.

#include <catch2.hpp>

#include "placement/hosting.hpp"
#include "sample_grains.hpp"

namespace world_test {

namespace {

using janus::detail::GrainHost;

// These records are all that an idle grain keeps beside its object. The pool allocates them in
// steps of 32 bytes, so a larger record changes the figures in docs/guides/capacity.md.
static_assert(sizeof(janus::detail::NameRecord) <= 64);
static_assert(sizeof(janus::detail::Hibernation) <= 192);
static_assert(sizeof(janus::detail::Ownership) <= 128);
static_assert(sizeof(janus::detail::CachedLocation) <= 96);

// The second node hosts all grains, and the first and the third node have called each of them once.
struct IdleGrains : Grains {
    static constexpr std::int64_t keys = 12;

    explicit IdleGrains(std::int64_t cache_size = keys) : Grains(1, under_memory_pressure())
    {
        world.member(0).placement().max_cached_locations = cache_size;
        for (std::int64_t key = 0; key < keys; ++key) {
            REQUIRE(move(key, "node-2") == "");
            REQUIRE(ask(key, 1, 0) == "1");
            REQUIRE(ask(key, 2, 2) == "2");
        }
        pass(janus::seconds(2));
    }

    // The fault `wake` makes every node behave as if it had thousands of grains.
    static World::Settings under_memory_pressure()
    {
        World::Settings made = settings(3, "wake");
        made.faults.always = true;
        return made;
    }
    GrainHost& host(std::size_t node) { return world.member(node).placement().host; }
    std::int64_t hibernating(std::size_t node) { return std::ssize(host(node).hibernating()); }
    std::int64_t cells()
    {
        std::int64_t sum = 0;
        for (std::size_t const node : world.living()) {
            sum += host(node).cell_count();
        }
        return sum;
    }
    // Writes to every grain for the third time.
    void write_to_all(std::size_t from = 0)
    {
        for (std::int64_t key = 0; key < keys; ++key) {
            CAPTURE(key);
            CHECK(ask(key, 3, from) == "3");
        }
    }
    // Returns how many subscriptions and other exchanges the first node begins during `work`.
    std::uint64_t exchanges_during(auto work)
    {
        std::uint64_t const before = world.peers(0).new_number();
        work();
        return world.peers(0).new_number() - before - 1;
    }
};

} // namespace

TEST_CASE("an idle grain has no cell or route on its host or on its callers", "[cluster]")
{
    IdleGrains sim;
    CHECK(sim.cells() == 0);
    CHECK(sim.hibernating(1) == sim.keys);
    CHECK(sim.hosted(1) == sim.keys);
    CHECK(sim.host(0).cached_location_count() == sim.keys);
    CHECK(sim.exchanges_during([&] { sim.write_to_all(); }) == 0);
    CHECK(sim.finish() == "");
}

TEST_CASE("no node keeps anything of a grain that was deactivated for memory", "[cluster]")
{
    IdleGrains sim;
    for (int polls = 0; polls < 20; ++polls) {
        sim.host(1).memory_guard.poll(sim.host(1).runtime().memory_limit_bytes / 4 * 3);
        sim.pass(janus::milliseconds(100));
    }
    CHECK(sim.hibernating(1) == 0);
    CHECK(sim.cells() == 0);
    CHECK(sim.host(0).cached_location_count() == 0);
    sim.write_to_all();
    CHECK(sim.finish() == "");
}

TEST_CASE("a full node does not keep the rows of the grains that wait for memory", "[cluster]")
{
    constexpr std::int64_t keys = 200;
    Grains sim(1, 2);
    GrainHost& host = sim.world.member(0).placement().host;
    host.memory_guard.poll(host.runtime().memory_limit_bytes);
    for (std::int64_t key = 0; key < keys; ++key) {
        sim.flood(key, 0, 1, 0);
    }
    sim.pass(janus::milliseconds(500));
    // A grain without its row needs a permit, so the lookups of the others stop.
    CHECK(host.store_gates()[0].waiting_count() > keys / 4);
    host.memory_guard.poll(0);
    for (std::int64_t key = 0; key < keys; ++key) {
        CHECK(sim.ask(key, 0) == "1");
    }
    CHECK(sim.finish() == "");
}

TEST_CASE("a cached location expires, and its grain hibernates again", "[cluster]")
{
    IdleGrains sim;
    sim.pass(janus::seconds(61));
    CHECK(sim.host(0).cached_location_count() == 0);
    CHECK(sim.host(2).cached_location_count() == 0);
    CHECK(sim.cells() == 0);
    CHECK(sim.hibernating(0) + sim.hibernating(1) + sim.hibernating(2) == sim.keys);
    sim.write_to_all();
    CHECK(sim.finish() == "");
}

TEST_CASE("the location cache is bounded, and other grains are looked up again", "[cluster]")
{
    IdleGrains sim(5);
    CHECK(sim.host(0).cached_location_count() == 5);
    CHECK(sim.cells() == 0);
    CHECK(sim.exchanges_during([&] { sim.write_to_all(); }) == sim.keys - 5);
    CHECK(sim.finish() == "");
}

TEST_CASE("a migration revokes a cached subscription", "[cluster]")
{
    IdleGrains sim;
    REQUIRE(sim.move(3, "node-1") == "");
    sim.pass(janus::seconds(2));
    CHECK(sim.host(2).cached_location_count() == sim.keys - 1);
    CHECK(sim.hibernating(0) == 1);
    sim.write_to_all(2);
    CHECK(sim.finish() == "");
}

TEST_CASE("hibernating grains answer again after their host has ended", "[cluster]")
{
    std::vector<std::string> notes;
    IdleGrains sim;
    SECTION("a drain ends them and their subscriptions without a migration")
    {
        sim.world.drain(1);
        sim.pass(janus::seconds(5));
        CHECK(sim.count(Member::left) == 1);
        CHECK(sim.hibernating(0) + sim.hibernating(2) == 0);
        CHECK(sim.host(0).cached_location_count() + sim.host(2).cached_location_count() == 0);
    }
    SECTION("a drain migrates the one that another node monitors")
    {
        sim.world.node(0).spawn<Port>(&notes).send(
            PortMsg::Meet{sim.world.node(0).grain<Tally>(0), {}});
        sim.pass(janus::seconds(2));
        sim.world.drain(1);
        sim.pass(janus::seconds(5));
        CHECK(notes == std::vector<std::string>{"down migrated"});
        CHECK(sim.hosted(0) + sim.hosted(2) == 1);
    }
    SECTION("a crash leaves cached locations that name a dead node")
    {
        sim.world.crash(1);
        REQUIRE(sim.world.run_until_stable());
        sim.pass(janus::milliseconds(10)); // the peers handle the loss in their own turns
    }
    sim.write_to_all();
    CHECK(sim.finish() == "");
}

TEST_CASE("sends to idle grains survive each moment of a drain", "[cluster]")
{
    IdleGrains sim;
    sim.world.drain(1);
    for (std::int64_t key = 0; key < sim.keys; ++key) {
        sim.flood(key, 2, 2, 0);
        sim.world.run_for(janus::milliseconds(1));
    }
    sim.pass(janus::seconds(5));
    CHECK(sim.count(Member::left) == 1);
    for (std::int64_t key = 0; key < sim.keys; ++key) {
        CHECK(sim.ask(key, 0) == "4");
    }
    CHECK(sim.finish() == "");
}

TEST_CASE("a node that rejoins keeps nothing of its idle grains, and loses no send", "[cluster]")
{
    for (std::size_t const node : {std::size_t{1}, std::size_t{2}}) {
        CAPTURE(node);
        IdleGrains sim;
        sim.world.freeze(node, janus::seconds(12));
        sim.pass(janus::seconds(13));
        REQUIRE(sim.world.run_until_stable());
        REQUIRE(sim.count(Member::dead) == 1);
        CHECK(sim.hosted(node) == 0);
        CHECK(sim.hibernating(node) == 0);
        CHECK(sim.host(node).cached_location_count() == 0);
        sim.flood(0, node, 1, 0);
        CHECK(sim.ask(0, 0, node) == "3");
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a hibernating grain remembers that another node monitors it", "[cluster]")
{
    IdleGrains sim;
    std::vector<std::string> notes;
    auto const grain = sim.world.node(0).grain<Tally>(0);
    sim.pass(janus::seconds(2));
    sim.world.node(0).spawn<Port>(&notes).send(PortMsg::Meet{grain, {}});
    sim.pass(janus::seconds(2));
    REQUIRE(sim.hibernating(1) == sim.keys);
    grain.kill();
    sim.pass(janus::seconds(1));
    CHECK(notes == std::vector<std::string>{"down killed"});
    CHECK(sim.finish() == "");
}

} // namespace world_test
