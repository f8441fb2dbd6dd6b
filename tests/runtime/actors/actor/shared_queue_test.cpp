// Tests actors that are woken from outside the workers, by other threads or by timers.

#include <catch2.hpp>

#include <thread>

#include "looping.hpp"

#include <janus/system.hpp>

using looping::Looper;
using looping::LoopMsg;

namespace {

constexpr std::size_t woken_count = 512;

// Yields how many asks complete before every actor that another thread has woken has had its turn.
janus::Task<std::size_t> asks_meanwhile(std::vector<std::string>* notes)
{
    std::vector<janus::ActorRef<LoopMsg>> woken;
    for (std::size_t i = 0; i < woken_count; ++i) {
        woken.push_back(janus::spawn<Looper>("woken", notes));
    }
    auto busy = janus::spawn<Looper>("busy", notes);
    auto starting = janus::cluster::idle();
    co_await starting;
    std::thread([&woken] {
        for (auto& actor : woken) {
            actor.send(LoopMsg::Limited{1});
        }
    }).join();
    std::size_t asks = 0;
    while (notes->size() < woken_count) {
        auto asking = busy.ask(LoopMsg::Ping{});
        janus::Result<std::int64_t> const answer = co_await asking;
        asks += answer.is_ok() ? 1 : 0;
    }
    co_return asks;
}

} // namespace

TEST_CASE("two busy actors do not starve actors that were woken from outside", "[fairness]")
{
    janus::Options options;
    options.workers = 1;
    options.store = "memory";
    janus::ActorSystem system{options};
    std::vector<std::string> notes;
    REQUIRE(system.run([&] { return asks_meanwhile(&notes); }) < 4 * woken_count);
}
