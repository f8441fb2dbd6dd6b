// Checks that long loops yield to other actors.

#include <catch2.hpp>

#include "../actor/looping.hpp"
#include "../actor/virtual_world.hpp"

using looping::Looper;
using looping::LoopMsg;
using virtual_world::World;
using Notes = std::vector<std::string>;

namespace {

Notes run_two(LoopMsg const& message)
{
    Notes notes;
    World world;
    world.run([&]() -> janus::Task<> {
        auto a = janus::spawn<Looper>("a", &notes);
        auto b = janus::spawn<Looper>("b", &notes);
        a.send(LoopMsg(message));
        b.send(LoopMsg(message));
        auto idle = janus::cluster::idle();
        co_await idle;
    });
    return notes;
}

} // namespace

TEST_CASE("a loop with its own limit yields after that many iterations", "[fairness]")
{
    REQUIRE(run_two(LoopMsg{LoopMsg::Limited{5}}) ==
            Notes{"a0", "b0", "a1", "a2", "b1", "b2", "a3", "a4", "b3", "b4"});
}

TEST_CASE("the limit of the actor's class applies if a loop has none", "[fairness]")
{
    // Starting the loop counts as an iteration too, and the iteration that ends a turn is the first
    // of the next turn.
    REQUIRE(run_two(LoopMsg{LoopMsg::Plain{7}}) == Notes{"a0", "a1", "b0", "b1", "a2", "a3", "a4",
                                                         "a5", "b2", "b3", "b4", "b5", "a6", "b6"});
}

TEST_CASE("an endless loop starves no other actor and can be killed", "[fairness]")
{
    World world;
    std::int64_t answer = 0;
    bool alive = true;
    world.run([&]() -> janus::Task<> {
        auto spinner = janus::spawn<Looper>("spinner", nullptr);
        auto other = janus::spawn<Looper>("other", nullptr);
        spinner.send(LoopMsg::Forever{});
        auto asking = other.ask(LoopMsg::Ping{}, janus::seconds(1));
        janus::Result<std::int64_t> answered = co_await asking;
        answer = answered.unwrap_or(0);
        spinner.kill();
        auto idle = janus::cluster::idle();
        co_await idle;
        alive = spinner.is_alive();
    });
    REQUIRE(answer == 1);
    REQUIRE_FALSE(alive);
}
