#include <catch2.hpp>

#include <latch>
#include <thread>

#include <janus/detail/foreign/blocking_call.hpp>
#include <janus/system.hpp>

#include "message/runtime.hpp"

TEST_CASE("a @blocking function that outlasts stop() counts as a lost thread", "[interop]")
{
    janus::Options options;
    options.store = "memory";
    janus::ActorSystem system{options};
    std::latch may_return(1);
    auto const cancel_main_and_block = [&] {
        system.runtime().request_end();
        may_return.wait();
    };
    bool counts_returned_call = true;
    auto const main = [&]() -> janus::Task<> {
        auto returning = janus::call_blocking([] {});
        co_await returning;
        counts_returned_call = system.has_lost_threads();
        auto blocking = janus::call_blocking(cancel_main_and_block);
        co_await blocking;
    };
    CHECK_THROWS_AS(system.run(main), janus::EscapedError);
    CHECK_FALSE(counts_returned_call);
    system.stop();
    CHECK(system.has_lost_threads());
    may_return.count_down();
    while (system.has_lost_threads()) {
        std::this_thread::yield();
    }
}
