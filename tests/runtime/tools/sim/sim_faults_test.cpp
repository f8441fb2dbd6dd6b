// Checks that the simulator injects its faults, and that the runtime's guarantees hold despite
// them. Also checks that a seed gives the same run with every compiler, optimisation level and
// sanitizer.

#include <catch2.hpp>

#include <janus/system.hpp>

#include "../../actors/actor/probe.hpp"
#include "../../actors/actor/virtual_world.hpp"
#include "../../grains/sample_grains.hpp"
#include "sim/sim_executor.hpp"

using namespace probe;
using sample::Account;
using sample::AccountMsg;

namespace {

class Team final : public janus::Supervisor {
public:
    janus::Strategy strategy() const override { return janus::Strategy::rest_for_one; }
    janus::List<janus::ChildSpec> children() const override;
};

struct Simulated {
    Simulated(std::uint64_t seed, std::string_view kinds)
        : executor(clock, seed, janus::detail::FaultKinds::named(kinds), {600'000, 1'000'000},
                   &events),
          faults(executor.timeline(), seed, janus::detail::FaultKinds::named(kinds)), random(seed)
    {}

    template <class F> auto run(F program)
    {
        janus::Options options;
        options.store = "memory";
        janus::ActorSystem system(options,
                                  janus::Seams{&clock, &random, &log, &executor, nullptr, &faults});
        return system.run(std::move(program));
    }

    janus::detail::ManualClock clock;
    janus::detail::SimEvents events;
    janus::detail::SimExecutor executor;
    janus::detail::SimFaults faults;
    janus::detail::SeededRandom random;
    virtual_world::KeptLog log;
};

janus::Task<std::int64_t> deposit(std::int64_t times)
{
    std::int64_t stored = 0;
    for (std::int64_t i = 0; i < times; ++i) {
        janus::ActorRef<AccountMsg> const account = janus::grain<Account>("ann");
        auto asking = account.ask(AccountMsg::DepositAndTell{1, {}}, janus::seconds(60));
        janus::Result<std::int64_t> const answer = co_await asking;
        stored += answer.is_ok() ? 1 : 0;
        auto sleeping = janus::sleep(janus::milliseconds(1));
        co_await sleeping;
    }
    co_return stored;
}

struct Deposits {
    std::int64_t acknowledged = 0;
    std::int64_t balance = -1;
};

// Makes deposits from two concurrent tasks.
janus::Task<Deposits> deposit_twice()
{
    constexpr std::int64_t times = 10;
    auto const one = janus::spawn_task([] { return deposit(times); });
    auto const two = janus::spawn_task([] { return deposit(times); });
    auto joining_one = one.join();
    std::int64_t const first = co_await joining_one;
    auto joining_two = two.join();
    std::int64_t const second = co_await joining_two;
    janus::ActorRef<AccountMsg> const account = janus::grain<Account>("ann");
    auto asking = account.ask(AccountMsg::Balance{}, janus::seconds(60));
    janus::Result<std::int64_t> const balance = co_await asking;
    co_return Deposits{first + second, balance.is_ok() ? *balance : -1};
}

janus::Task<> act_randomly()
{
    auto starting = janus::start<Team>();
    janus::SupervisorRef team = co_await starting;
    for (std::int64_t i = 0; i < 20; ++i) {
        for (char const* id : {"a", "b", "c"}) {
            janus::ActorRef<ProbeMsg> const actor = team.child<ProbeMsg>(id);
            actor.send(ProbeMsg::Put{i});
            if (i % 7 == 3) {
                actor.kill();
            }
        }
        auto asking = team.child<ProbeMsg>("b").ask(ProbeMsg::Wait{i, {}}, janus::milliseconds(10));
        janus::Result<std::int64_t> const answer = co_await asking;
        static_cast<void>(answer);
    }
    auto stopping = team.stop();
    co_await stopping;
}

} // namespace

template <> struct janus::actor_traits<Team> {
    static constexpr std::string_view name = "faults.Team";
};

namespace {

janus::List<janus::ChildSpec> Team::children() const
{
    return {janus::child<Probe>("a"), janus::child<Probe>("b"), janus::child<Probe>("c")};
}

} // namespace

TEST_CASE("deactivations and a slow store with unknown outcomes lose nothing", "[sim]")
{
    int put_away = 0;
    int slow = 0;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        sample::hooks.deactivated = 0;
        Simulated world(seed, "mild");
        Deposits const made = world.run(&deposit_twice);
        REQUIRE(made.acknowledged == 20);
        REQUIRE(made.balance == 20);
        put_away += sample::hooks.deactivated > 1 ? 1 : 0;
        slow += world.clock.boot_nanoseconds() > 500'000'000 ? 1 : 0;
    }
    CHECK(put_away > 0);
    CHECK(slow > 0);
}

TEST_CASE("a write that the store refuses is delayed, and neither lost nor doubled", "[sim]")
{
    int delayed = 0;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        Simulated world(seed, seed % 2 == 0 ? "refuse" : "refuse,store,deactivate");
        Deposits const made = world.run(&deposit_twice);
        REQUIRE(made.balance == made.acknowledged);
        REQUIRE(made.acknowledged == 20);
        delayed += seed % 2 == 0 && world.clock.boot_nanoseconds() >= 50'000'000 ? 1 : 0;
    }
    CHECK(delayed > 0);
}

TEST_CASE("a seed gives the same run on every build", "[sim]")
{
    std::uint64_t digest = 0;
    std::uint64_t turns = 0;
    auto const add = [&](Simulated& world) {
        digest = digest * 31 + world.events.digest();
        turns += world.events.turns();
    };
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        Simulated crew(seed, "mild");
        crew.run(&act_randomly);
        add(crew);
        Simulated bank(seed, "mild");
        bank.run(&deposit_twice);
        add(bank);
    }
    // If you change what a run does, copy the new numbers from this test's failure. They must be
    // the same with g++, clang and each sanitizer.
    CHECK(turns == 3'604);
    CHECK(digest == 0x1463'7059'235F'369BU);
}
