#include <catch2.hpp>

#include <future>
#include <optional>
#include <thread>

#include <janus/await_callback.hpp>

#include "../actor/virtual_world.hpp"

namespace await_callback_test {

using janus::await_callback;
using janus::Completer;

janus::Options with_one_worker()
{
    janus::Options options;
    options.workers = 1;
    options.store = "memory";
    return options;
}

janus::Task<int> add_one_in_the_actor(std::jthread& library)
{
    janus::detail::Cell const* const actor = janus::detail::current().cell;
    std::function<void(Completer<int>)> const start = [&](Completer<int> done) {
        library = std::jthread([done] {
            done(41);
            done(0);
        });
    };
    janus::Task<int> waiting = await_callback<int>(start);
    int const value = co_await waiting;
    co_return janus::detail::current().cell == actor ? value + 1 : -1;
}

TEST_CASE("a task continues in its actor with the first value of a callback", "[await_callback]")
{
    std::jthread library;
    janus::ActorSystem system{with_one_worker()};
    CHECK(system.run([&] { return add_one_in_the_actor(library); }) == 42);
}

TEST_CASE("waiting for a callback ends however the operation ends", "[await_callback]")
{
    virtual_world::World world;
    auto const await = [&](auto start) { world.run([&] { return await_callback(start); }); };
    CHECK_NOTHROW(await([](Completer<> done) { done(); }));
    CHECK_THROWS_WITH(await([](Completer<>) { throw std::logic_error("early"); }), "early");
    CHECK_THROWS_WITH(await([](Completer<> done) {
                          done.fail(std::make_exception_ptr(std::logic_error("late")));
                      }),
                      "late");
    CHECK_THROWS_AS(await([](Completer<>) {}), std::runtime_error);
}

TEST_CASE("a callback may come after its actor and its system have ended", "[await_callback]")
{
    std::promise<Completer<std::shared_ptr<int>>> started;
    std::optional<janus::ActorSystem> system(std::in_place, with_one_worker());
    auto waiting = std::async(std::launch::async, [&] {
        system->run([&] {
            return await_callback<std::shared_ptr<int>>(
                [&](auto done) { started.set_value(done); });
        });
    });
    std::optional done(started.get_future().get());
    system->stop();
    CHECK_THROWS_AS(waiting.get(), janus::Cancelled);
    system.reset();
    auto const value = std::make_shared<int>();
    (*done)(value);
    done.reset();
    started = {};
    CHECK(value.use_count() == 1);
}

} // namespace await_callback_test
