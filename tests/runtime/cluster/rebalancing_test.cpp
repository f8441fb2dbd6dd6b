// Tests rebalancing in a simulated cluster. tests/runtime/cluster/rebalancing tests its pure parts,
// and tests/tools/driver/rebalancing.jan tests the state that a migration transfers.

#include <catch2.hpp>

#include "message/runtime.hpp"
#include "peer/cluster_bugs.hpp"
#include "rooms.hpp"
#include "sample_grains.hpp"

namespace world_test {

// Spawns three actors for each message, so most of the load that it causes is not its own.
class Delegator {
public:
    explicit Delegator(std::int64_t) {}
    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (;;) {
            co_await inbox.next();
            for (int helper = 0; helper < 3; ++helper) {
                janus::spawn<Port>().stop();
            }
        }
    }
};

} // namespace world_test

template <> struct janus::actor_traits<world_test::Delegator> {
    using message = wire_sample::PortMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "world_test.Delegator";
};

namespace world_test {

namespace {

// Returns a number that rises by one with each migration.
std::uint64_t sum_of_epochs(World& world)
{
    std::uint64_t epochs = 0;
    for (auto const& [key, row] : world.store().rows()) {
        epochs += row.epoch;
    }
    return epochs;
}

// Adds to each of the grains from `first_key` to `last_key` every 250 ms.
void call_steadily(Grains& sim, std::int64_t first_key, std::int64_t last_key, janus::Duration time,
                   std::int64_t extra_calls_to_first = 0)
{
    for (std::int64_t step = 0; step < 4 * time.seconds(); ++step) {
        sim.flood(first_key, 0, extra_calls_to_first, 0);
        for (std::int64_t key = first_key; key <= last_key; ++key) {
            sim.flood(key, 0, 1, 0);
        }
        sim.world.run_for(janus::milliseconds(250));
    }
}

// Starts two nodes, and activates the grains while only the first can host them.
struct LopsidedCluster : Grains {
    LopsidedCluster(std::int64_t grains, std::uint32_t load_factor) : Grains(1, 2)
    {
        world.executor().load_factor = load_factor;
        world.drain(1);
        REQUIRE(world.run_until_stable());
        for (std::int64_t key = 0; key < grains; ++key) {
            REQUIRE(ask(key, 0) == "0");
        }
        world.start_another();
        REQUIRE(world.run_until_stable());
    }
};

} // namespace

TEST_CASE("new nodes have their share of the grains after 12 s", "[cluster]")
{
    LopsidedCluster sim(81, 1);
    sim.world.start_another();
    sim.pass(janus::seconds(12));
    CHECK(sim.hosted(0) <= 33);
    CHECK(sim.hosted(2) >= 23);
    CHECK(sim.hosted(3) >= 23);
    CHECK(sim.finish() == "");
}

TEST_CASE("grains are rebalanced only if their load is not negligible", "[cluster]")
{
    for (std::uint32_t const load_factor : {1U, 2'000U}) {
        CAPTURE(load_factor);
        LopsidedCluster sim(8, load_factor);
        call_steadily(sim, 0, 7, janus::seconds(10));
        CHECK((sim.hosted(2) != 0) == (load_factor != 1));
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("no grain migrates while rebalancing is paused", "[cluster]")
{
    LopsidedCluster sim(81, 2'000);
    sim.world.store().set_rebalancing_paused(true);
    sim.pass(janus::seconds(2)); // so that every node has read the setting
    std::uint64_t const epochs = sum_of_epochs(sim.world);
    sim.world.start_another();
    call_steadily(sim, 0, 7, janus::seconds(10));
    CHECK(sum_of_epochs(sim.world) == epochs);
    sim.world.store().set_rebalancing_paused(false);
    call_steadily(sim, 0, 7, janus::seconds(10));
    CHECK(sim.hosted(3) != 0);
    CHECK(sim.finish() == "");
}

TEST_CASE("a grain that was migrated on request is not rebalanced for a minute", "[cluster]")
{
    LopsidedCluster sim(4, 2'000);
    for (std::int64_t key = 0; key < 4; ++key) {
        REQUIRE(sim.move(key, key % 2 == 0 ? "node-3" : "node-1") == "");
        REQUIRE(sim.move(key, "node-1") == "");
    }
    call_steadily(sim, 0, 3, janus::seconds(55));
    CHECK(sim.hosted(0) == 4);
    call_steadily(sim, 0, 3, janus::seconds(15));
    CHECK(sim.hosted(0) < 4);
}

TEST_CASE("a grain that is hotter than a node ends up alone, stays there, and is reported",
          "[cluster]")
{
    LopsidedCluster sim(4, 2'000);
    call_steadily(sim, 0, 3, janus::seconds(20), 15);
    std::uint64_t const before = sum_of_epochs(sim.world);
    call_steadily(sim, 0, 3, janus::seconds(15), 15);
    CHECK(sum_of_epochs(sim.world) == before);
    CHECK(std::min(sim.hosted(0), sim.hosted(2)) == 1);
    CHECK(std::ranges::count_if(sim.log.lines(), [](std::string const& line) {
              return line.find("Tally(0) keeps a core busy") != std::string::npos;
          }) != 0);
    CHECK(sim.finish() == "");
}

TEST_CASE("a grain whose load is mostly indirect is not passed back and forth forever", "[cluster]")
{
    janus::detail::GrainType const& type = janus::detail::grain_type_of<Delegator>;
    janus::detail::ProgramTypes const program{{&type}, {&janus::type_info<PortMsg>::wire}};
    World::Settings settings = Cluster::settings(2, "none");
    settings.types = &program;
    Cluster sim(1, settings);
    sim.world.executor().load_factor = 2'000;
    auto const count_migrations = [&](janus::Duration time) {
        std::uint64_t const before = sum_of_epochs(sim.world);
        for (std::size_t step = 0; step < 4 * static_cast<std::size_t>(time.seconds()); ++step) {
            janus::ActorRef<PortMsg> const grain(
                janus::detail::find_grain(sim.world.node(step % 2).runtime(), type,
                                          *janus::detail::encode_key(std::tuple<std::int64_t>{1})));
            grain.send(PortMsg::Count{0, {}});
            sim.world.run_for(janus::milliseconds(250));
        }
        return sum_of_epochs(sim.world) - before;
    };
    REQUIRE(count_migrations(janus::seconds(70)) >= 4);
    CHECK(count_migrations(janus::seconds(60)) == 0);
    CHECK(sim.finish() == "");
}

TEST_CASE("rooms gather on one node each, spread evenly, and then stay", "[cluster]")
{
    CHECK(run_rooms(1) == "");
}

#if JANUS_PLANTED_BUGS && !JANUS_SANITIZED
TEST_CASE("planted bugs of rebalancing are found", "[cluster]")
{
    namespace bugs = janus::detail::bugs;
    CHECK_THAT(run_rooms(1, bugs::drops_transferred_state),
               Catch::Matchers::ContainsSubstring("lost its state"));
    CHECK_THAT(run_rooms(1, bugs::ignores_load_of_target),
               Catch::Matchers::ContainsSubstring("keep migrating"));
}
#endif

} // namespace world_test
