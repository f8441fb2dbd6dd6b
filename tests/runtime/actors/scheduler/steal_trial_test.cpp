#include <catch2.hpp>

#include <array>
#include <memory>

#include "../actor/looping.hpp"
#include "../actor/two_workers.hpp"
#include "../actor/virtual_world.hpp"
#include "actor/lifecycle.hpp"
#include "message/runtime.hpp"
#include "scheduler/worker.hpp"
#include "sim/sim_executor.hpp"

using janus::detail::StealTrial;
using Sample = StealTrial::Sample;
using Verdict = StealTrial::Verdict;

namespace {

constexpr std::int64_t millisecond = 1'000'000;

// A trial whose baseline is `turns` turns in the millisecond before the steal.
struct Begun : StealTrial {
    explicit Begun(std::int64_t turns = 1'000)
    {
        begin(Sample{0, 0, 0}, Sample{millisecond, turns, 0});
    }
};

} // namespace

TEST_CASE("stealing that gains little backs off for growing intervals", "[scheduler]")
{
    Begun trial;
    REQUIRE(trial.is_eager(millisecond));
    REQUIRE(trial.judge(Sample{2 * millisecond, 1'500, 0}) == Verdict::open);
    std::int64_t now = millisecond + StealTrial::duration;
    REQUIRE(trial.judge(Sample{now, 3'300, 0}) == Verdict::lost); // 1,150 turns per ms
    REQUIRE(!trial.runs());
    REQUIRE(!trial.is_eager(now));
    std::int64_t rest = StealTrial::min_backoff;
    for (int i = 0; i < 8; ++i) {
        REQUIRE(trial.rests(now + rest - 1));
        REQUIRE(!trial.rests(now + rest));
        std::int64_t const again = now + rest;
        trial.begin(Sample{again - millisecond, 0, 0}, Sample{again, 1'000, 0});
        now = again + StealTrial::duration;
        REQUIRE(trial.judge(Sample{now, 2'000, 0}) == Verdict::lost);
        rest = std::min(2 * rest, StealTrial::min_backoff << StealTrial::max_doublings);
    }
}

TEST_CASE("profitable stealing makes the worker steal eagerly for a while", "[scheduler]")
{
    Begun trial;
    std::int64_t const now = millisecond + StealTrial::duration;
    // Messages count as work, just as turns do.
    REQUIRE(trial.judge(Sample{now, 2'000, 2'000}) == Verdict::paid);
    REQUIRE(!trial.runs());
    REQUIRE(!trial.rests(now));
    REQUIRE(trial.is_eager(now + StealTrial::eager_time - 1));
    REQUIRE(!trial.is_eager(now + StealTrial::eager_time));
}

TEST_CASE("turns that take long are always worth another core", "[scheduler]")
{
    Begun trial{10};
    REQUIRE(trial.judge(Sample{millisecond + StealTrial::duration, 15, 0}) == Verdict::paid);
}

TEST_CASE("a single long turn is not enough to judge stealing", "[scheduler]")
{
    Begun trial{1};
    std::int64_t const now = millisecond + StealTrial::duration;
    REQUIRE(!trial.is_due(now - 1));
    REQUIRE(trial.judge(Sample{now, 20'000, 0}) == Verdict::unknown);
    REQUIRE(!trial.rests(now));
    REQUIRE(!trial.is_eager(now));
}

TEST_CASE("a few short turns in a queue are not worth stealing", "[scheduler]")
{
    Begun const trial; // each turn takes a microsecond
    REQUIRE(!trial.is_worth(19));
    REQUIRE(trial.is_worth(20));
}

TEST_CASE("work that was stolen without a gain is left to the other workers", "[scheduler]")
{
    using namespace janus::detail;
    ManualClock clock;
    SimExecutor executor{clock};
    virtual_world::KeptLog log;
    Runtime::Settings settings;
    settings.seams = janus::Seams{&clock, nullptr, &log, &executor};
    Runtime runtime{settings, janus::detail::life_of_actors()};
    auto const worker = std::make_unique<Worker>(runtime, 0);
    std::array<Cell, 20> cells;
    for (Cell& cell : cells) {
        worker->push_back(cell);
    }
    // Pretend that 1,000 turns ran in the millisecond before the steal, and none after it.
    worker->trial.begin(Sample{-millisecond, -1'000, 0}, Sample{0, 0, 0});
    clock.advance_to(StealTrial::duration);
    std::size_t taken = 0;
    while (worker->pick() != nullptr) {
        ++taken;
    }
    REQUIRE(taken < cells.size());
    REQUIRE(worker->trial.rests(StealTrial::duration));
    REQUIRE(worker->pick_own() == nullptr);
    std::size_t shared = 0;
    while (runtime.pop_shared() != nullptr) {
        ++shared;
    }
    REQUIRE(taken + shared == cells.size());
}

TEST_CASE("a loop that yields counts as one long turn", "[scheduler]")
{
    janus::ActorSystem system{two_workers()};
    std::vector<std::string> notes;
    auto const looper = system.spawn<looping::Looper>("a", &notes);
    REQUIRE(looper.ask_blocking(looping::LoopMsg::Plain{4'000}).is_ok());
    REQUIRE(notes.size() == 4'000);
    REQUIRE(system.runtime().work_done().turns < 100); // the loop yielded a thousand times
    // The count of turns drops by one if only the second sample falls between two turns of the
    // loop.
    REQUIRE(StealTrial::is_heavy(Sample{0, 1, 0}, Sample{millisecond, 0, 0}));
}

TEST_CASE("values that pass through a channel count as messages", "[scheduler]")
{
    janus::ActorSystem system{two_workers()};
    system.run([]() -> janus::Task<> {
        auto const channel = janus::Channel<int>::buffered(100);
        for (int i = 0; i < 100; ++i) {
            static_cast<void>(channel.try_send(i));
        }
        co_return;
    });
    REQUIRE(system.runtime().work_done().messages >= 100);
}
