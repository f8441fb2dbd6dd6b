#include <catch2.hpp>

#include <vector>

#include "../actor/virtual_world.hpp"
#include "actor/lifecycle.hpp"
#include "message/runtime.hpp"
#include "scheduler/scheduler.hpp"

using janus::detail::Cell;
using janus::detail::Runnable;
using janus::detail::Runtime;
using janus::detail::Strand;
using janus::detail::StrandRef;

namespace {

// Records which cells become ready, instead of running them.
class NotingExecutor final : public janus::detail::Executor {
public:
    void ready(Runnable& runnable) noexcept override { made_ready.push_back(&runnable); }
    bool run_until(bool (*done)(void*), void* context, std::int64_t) override
    {
        return done(context);
    }

    std::vector<Runnable*> made_ready;
};

struct Cells {
    NotingExecutor executor;
    virtual_world::KeptLog log;
    Runtime runtime{settings(), janus::detail::life_of_actors()};
    StrandRef hold{new Strand(runtime)};
    Strand& strand = *hold.get();
    Cell first;
    Cell second;

    Cells()
    {
        first.runtime = &runtime;
        second.runtime = &runtime;
    }
    Runtime::Settings settings()
    {
        Runtime::Settings made;
        made.seams = janus::Seams{nullptr, nullptr, &log, &executor};
        return made;
    }
};

} // namespace

TEST_CASE("a cell that is woken during its own turn waits for the turn to end", "[scheduler]")
{
    Cells cells;
    REQUIRE(cells.strand.enter(cells.first));
    REQUIRE(!cells.strand.enter(cells.second));
    // Another thread picks up the first cell, while this thread has not left the strand yet.
    REQUIRE(!cells.strand.enter(cells.first));
    cells.strand.leave();
    REQUIRE(cells.executor.made_ready == std::vector<Runnable*>{&cells.second});
    REQUIRE(cells.strand.enter(cells.second));
    cells.strand.leave();
    REQUIRE(cells.executor.made_ready == std::vector<Runnable*>{&cells.second, &cells.first});
    REQUIRE(cells.strand.enter(cells.first));
    cells.strand.leave();
}

TEST_CASE("a strand stays reserved for a cell that yields in the middle of a message",
          "[scheduler]")
{
    Cells cells;
    REQUIRE(cells.strand.enter(cells.first));
    cells.strand.reserve_for(cells.first);
    REQUIRE(!cells.strand.enter(cells.second));
    REQUIRE(cells.strand.enter(cells.first));
    cells.strand.leave();
    REQUIRE(cells.executor.made_ready == std::vector<Runnable*>{&cells.second});
}
