// Tests what the log says about grains that ask each other in separate call chains.

#include <catch2.hpp>

#include <janus/cluster.hpp>
#include <janus/grain.hpp>

#include "../tools/sim/sample_cluster.hpp"
#include "message/runtime.hpp"

namespace crossing_asks_test {

// After a positive message, it sleeps for a second and then asks the grain with that key. It is
// busy for a minute after a negative one.
class Payer {
public:
    explicit Payer(std::int64_t) {}
    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox);
    template <class Archive> void serialize(Archive&, unsigned) {}
};

} // namespace crossing_asks_test

template <> struct janus::actor_traits<crossing_asks_test::Payer> {
    using message = std::int64_t;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "crossing_asks_test.Payer";
};

// The usual table would register the type with the process, and so with the nodes of other tests.
template <> struct janus::grain_table<crossing_asks_test::Payer> {
    static detail::GrainType const& type()
    {
        return detail::grain_type_of<crossing_asks_test::Payer>;
    }
};

namespace crossing_asks_test {

janus::Behaviour Payer::run(janus::Mailbox<std::int64_t>& inbox)
{
    for (;;) {
        std::int64_t const other = co_await inbox.next();
        if (other == 0) {
            continue;
        }
        auto sleeping = janus::sleep(janus::seconds(other < 0 ? 60 : 1));
        co_await sleeping;
        if (other > 0) {
            auto asking = janus::grain<Payer>(other).ask(std::int64_t{0});
            [[maybe_unused]] auto const outcome = co_await asking;
        }
    }
}

TEST_CASE("the log names two grains that time out on each other", "[cluster]")
{
    bool const is_spread = GENERATE(false, true);
    bool const do_they_cross = GENERATE(false, true);
    CAPTURE(is_spread, do_they_cross);
    static janus::detail::ProgramTypes const types{{&janus::detail::grain_type_of<Payer>},
                                                   {&janus::detail::number_message}};
    auto settings = world_test::Cluster::settings(2, "none");
    settings.types = &types;
    world_test::Cluster sim(1, settings);
    REQUIRE(sim.world.run_until_stable());
    for (std::int64_t const key : {1, 2}) {
        janus::String const host = is_spread && key == 2 ? "node-2" : "node-1";
        REQUIRE(sim.world.node(0)
                    .run([&] { return janus::cluster::migrate(janus::grain<Payer>(key), host); })
                    .is_ok());
    }
    sim.world.node(0).grain<Payer>(1).send(std::int64_t{2});
    sim.world.node(0).grain<Payer>(2).send(std::int64_t{do_they_cross ? 1 : -1});
    sim.pass(janus::seconds(70));
    bool const names_both = sim.log.has("deadlock: Payer(1) and Payer(2) asked each other") ||
                            sim.log.has("deadlock: Payer(2) and Payer(1) asked each other");
    CHECK(names_both == do_they_cross);
}

} // namespace crossing_asks_test
