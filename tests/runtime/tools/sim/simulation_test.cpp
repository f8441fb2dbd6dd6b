// Tests the simulator. Equal seeds must give equal runs, different seeds must give different
// orders, and failures must be detected.

#include <catch2.hpp>

#include <algorithm>
#include <set>

#include <janus/os_process.hpp>
#include <janus/supervisor.hpp>
#include <janus/system.hpp>

#include "../../actors/actor/probe.hpp"
#include "sim/sim_executor.hpp"
#include "sim/simulate.hpp"

using namespace probe;

namespace {

using Notes = std::vector<std::string>;

// Two actors send one and two messages to a third, which records the order of their arrival.
janus::Task<> two_senders(Notes* notes)
{
    janus::ActorRef<ProbeMsg> target = janus::spawn<Probe>(notes);
    for (std::int64_t value : {1, 2}) {
        janus::ActorRef<ProbeMsg> sender = janus::spawn<Probe>();
        sender.send(ProbeMsg::Flood{target, value});
    }
    auto idle = janus::cluster::idle();
    co_await idle;
}

janus::Task<> wait_in_vain()
{
    janus::Reply<void> never = janus::Reply<void>::create();
    auto waiting = never.wait(janus::seconds(1'000'000));
    janus::Result<void> const answer = co_await waiting;
    (void)answer;
}

janus::Task<> wait_for_the_end()
{
    auto running = janus::cluster::run();
    co_await running;
}

struct Run {
    Notes notes;
    std::uint64_t digest = 0;
    std::uint64_t turns = 0;
};

Run run_with(std::uint64_t seed)
{
    janus::detail::ManualClock clock;
    janus::detail::SimEvents events;
    auto const kinds = janus::detail::FaultKinds::named("mild");
    janus::detail::SimExecutor executor(clock, seed, kinds, {60'000, 10'000}, &events);
    janus::detail::SimFaults faults(executor.timeline(), seed, kinds);
    janus::detail::SeededRandom random(seed);
    janus::Options options;
    options.store = "memory";
    Run run;
    {
        janus::ActorSystem system(
            options, janus::Seams{&clock, &random, nullptr, &executor, nullptr, &faults});
        system.run([&] { return two_senders(&run.notes); });
    }
    run.digest = events.digest();
    run.turns = events.turns();
    return run;
}

int simulate(std::function<std::int64_t(janus::ActorSystem&)> program)
{
    janus::detail::SimSettings settings;
    settings.seeds = 20;
    return janus::detail::simulate(settings, {}, {janus::detail::main_job(std::move(program))});
}

} // namespace

TEST_CASE("equal seeds give equal runs", "[sim]")
{
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        Run const first = run_with(seed);
        Run const second = run_with(seed);
        REQUIRE(first.notes == second.notes);
        REQUIRE(first.digest == second.digest);
        REQUIRE(first.turns == second.turns);
    }
}

TEST_CASE("different seeds give different orders", "[sim]")
{
    std::set<Notes> orders;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        orders.insert(run_with(seed).notes);
    }
    // The first actor sends 0, and the second sends 0 and 1, so the order is 0 0 1 or 0 1 0.
    REQUIRE(orders.size() == 2);
}

TEST_CASE("a simulation reports whether a seed failed", "[sim]")
{
    REQUIRE(simulate([](janus::ActorSystem&) { return 0; }) == 0);
    REQUIRE(simulate([](janus::ActorSystem&) { return 3; }) == 1);
    int const code = simulate([](janus::ActorSystem& system) -> std::int64_t {
        Notes notes;
        system.run([&] { return two_senders(&notes); });
        return notes[1] == "0" ? 1 : 0;
    });
    REQUIRE(code == 1);
}

TEST_CASE("a wait that can never end fails a simulation", "[sim]")
{
    int const code = simulate([](janus::ActorSystem& system) -> std::int64_t {
        system.run(&wait_in_vain);
        return 0;
    });
    REQUIRE(code == 1);
}

TEST_CASE("the simulator shuts down a program that only waits for shutdown", "[sim]")
{
    int const code = simulate([](janus::ActorSystem& system) -> std::int64_t {
        system.run(&wait_for_the_end);
        return 0;
    });
    REQUIRE(code == 0);
}
