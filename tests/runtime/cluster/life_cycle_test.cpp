// Tests what a starting node takes from the others, and when the wait of a draining node ends.
// tests/system/cluster/life_cycle.py covers stored work, signals and systemd.

#include <catch2.hpp>

#include <janus/cluster.hpp>

#include "node/node.hpp"
#include "sample_grains.hpp"

namespace world_test {

namespace {

World::Settings with_declared_readiness(std::size_t nodes)
{
    World::Settings settings = Cluster::settings(nodes, "none");
    settings.options.readiness = janus::Readiness::declared;
    return settings;
}

std::string host_of_tally(Grains& sim, std::int64_t key)
{
    auto const find = [key] { return janus::cluster::node_of(janus::grain<Tally>(key)); };
    return sim.world.node(0).run(find).unwrap().to_std();
}

janus::Behaviour note_grains_after_run(World& world, std::optional<bool>& has_grains)
{
    auto running = janus::cluster::run();
    co_await running;
    has_grains = world.member(1).has_grains();
}

} // namespace

TEST_CASE("a node takes no grains until it has declared that it is ready", "[cluster]")
{
    Grains sim(1, with_declared_readiness(2));
    sim.world.node(1).ready();
    sim.pass(janus::seconds(11));
    CHECK(sim.world.member(0).readiness_problem() == "starting");
    CHECK(sim.log.has("because the program has not declared that it is ready"));
    for (std::int64_t key = 0; key < 20; ++key) {
        REQUIRE(sim.ask(key, 1, static_cast<std::size_t>(key % 2)) == "1");
    }
    sim.pass(janus::seconds(30));
    CHECK(!sim.world.member(0).has_grains());

    sim.world.node(0).ready();
    sim.pass(janus::seconds(2));
    CHECK(sim.world.member(0).readiness_problem() == "");
    REQUIRE(sim.ask(20, 1) == "1");
    CHECK(sim.world.member(0).has_grains());
    CHECK(sim.finish() == "");
}

TEST_CASE("starting nodes host what they call, until another node serves", "[cluster]")
{
    Grains sim(2, with_declared_readiness(3));
    for (std::int64_t key = 0; key < 10; ++key) {
        REQUIRE(sim.ask(key, 1) == "1");
        CHECK(host_of_tally(sim, key) == "node-1");
    }
    CHECK(sim.ask(0, 2, 1) == "2");
    sim.world.node(2).ready();
    sim.pass(janus::seconds(2));
    for (std::int64_t key = 0; key < 10; ++key) {
        CHECK(host_of_tally(sim, key) == "node-3");
    }
    CHECK(sim.finish() == "");
}

TEST_CASE("the last serving node leaves a starting node only what that node calls", "[cluster]")
{
    for (bool const is_called : {false, true}) {
        Grains sim(3, with_declared_readiness(2));
        sim.world.node(1).ready();
        sim.pass(janus::seconds(2));
        REQUIRE(sim.ask(1, 1, is_called ? 0 : 1) == "1");
        std::optional<bool> has_grains;
        janus::detail::start_function(sim.world.node(1).runtime(),
                                      note_grains_after_run(sim.world, has_grains), false);
        sim.pass(janus::seconds(1));
        sim.world.node(1).node().simulate_signal();
        sim.pass(janus::seconds(3));
        CHECK(has_grains == std::optional(!is_called));
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a node that is too old for a grain gives it to a starting caller", "[cluster]")
{
    Grains sim(4, with_declared_readiness(2));
    sim.world.node(1).ready();
    sim.pass(janus::seconds(2));
    REQUIRE(sim.ask(1, 1, 1) == "1");
    janus::deactivate(sim.world.node(1).grain<Tally>(1));
    sim.pass(janus::seconds(200)); // the cell is released, so the row will be read again
    sim.world.store().rows().begin()->second.revision = 2;
    janus::detail::Placement& placement = sim.world.member(1).placement();
    janus::detail::MembershipView view = *placement.membership();
    view.find(sim.world.peers(0).self())->program.types = {{janus::String("world_test.Tally"), 2}};
    placement.set_membership(view);
    CHECK(sim.ask(1, 0) == "1");
    CHECK((sim.hosted(0) == 1 && sim.hosted(1) == 0));
}

} // namespace world_test
