// Tests the samples that rebalancing and the dashboard take of a worker's turns.

#include <catch2.hpp>

#include "looping.hpp"

#include <janus/system.hpp>

#include "message/observation/observer.hpp"
#include "message/runtime.hpp"

namespace {

// Each ask takes two turns: one of the looper, and one of the caller.
janus::Task<> ping_a_looper(int times)
{
    std::vector<std::string>* const no_notes = nullptr;
    auto looper = janus::spawn<looping::Looper>("looper", no_notes);
    for (int i = 0; i < times; ++i) {
        auto asking = looper.ask(looping::LoopMsg::Ping{});
        janus::Result<std::int64_t> const reply = co_await asking;
        CHECK(reply.is_ok());
    }
}

} // namespace

TEST_CASE("samples do not stand for turns that ran before sampling was switched on", "[metrics]")
{
    janus::detail::TurnSamples samples;
    janus::Options options;
    options.workers = 1;
    options.store = "memory";
    janus::ActorSystem system{options};
    // The worker looks whether samples are wanted once in 256 turns, so it notices soon after this.
    system.run([] { return ping_a_looper(100); });
    system.runtime().turn_samples.store(&samples);
    system.run([] { return ping_a_looper(100); });

    std::vector<janus::detail::TurnSample> const taken = samples.take();
    REQUIRE(!taken.empty());
    CHECK(taken.front().weight == 1);
}

TEST_CASE("samples name no actor while only the load of the node is wanted", "[metrics]")
{
    janus::detail::TurnSamples samples;
    samples.want_details(GENERATE(false, true));
    janus::Options options;
    options.store = "memory";
    janus::ActorSystem system{options};
    system.runtime().turn_samples.store(&samples);
    system.run([] { return ping_a_looper(1'000); });

    std::vector<janus::detail::TurnSample> const taken = samples.take();
    REQUIRE(!taken.empty());
    CHECK((taken.front().actor.cell != nullptr) == samples.wants_details());
}
