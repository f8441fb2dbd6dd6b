// Tests the calls that come from threads outside the actor system.

#include <catch2.hpp>

#include <future>
#include <mutex>
#include <thread>

#include <janus/future.hpp>

#include "../actor/probe.hpp"
#include "../actor/virtual_world.hpp"

namespace external_ask_test {

using probe::ProbeMsg;
using Number = janus::Result<std::int64_t>;

constexpr janus::Duration no_timeout = janus::seconds(7200);

// Hands the `Reply` of its first request to the test, and takes no further message.
struct Keeper {
    std::promise<janus::Reply<std::int64_t>>* kept;

    janus::Behaviour run(janus::Mailbox<ProbeMsg>& inbox)
    {
        ProbeMsg& message = co_await inbox.next();
        kept->set_value(std::move(janus::as<ProbeMsg::Take>(message).reply));
    }
};

} // namespace external_ask_test

template <> struct janus::actor_traits<external_ask_test::Keeper> {
    using message = probe::ProbeMsg;
    static constexpr std::string_view name = "Keeper";
};

namespace external_ask_test {

struct Host {
    static janus::Options options()
    {
        janus::Options chosen;
        chosen.workers = 1;
        chosen.store = "memory";
        return chosen;
    }
    // Asks with a callback, which throws if it is called twice.
    template <class Case>
    static auto ask(janus::ActorRef<ProbeMsg> to, Case message,
                    janus::Duration timeout = no_timeout)
    {
        std::promise<Number> reply;
        auto future = reply.get_future();
        to.ask(
            message, [kept = std::move(reply)](Number result) mutable { kept.set_value(result); },
            timeout);
        return future;
    }

    std::promise<janus::Reply<std::int64_t>> kept;
    virtual_world::KeptLog log;
    janus::ActorSystem system{options(), janus::Seams{.log = &log}};
    janus::ActorRef<ProbeMsg> const actor = system.spawn<probe::Probe>();
};

TEST_CASE_METHOD(Host, "a callback or a future gets the reply or the failure", "[external]")
{
    CHECK(janus::ask_future(actor, ProbeMsg::Put{1}, no_timeout).get().is_ok());
    CHECK(ask(actor, ProbeMsg::Take{}).get().unwrap() == 1);
    CHECK(ask(actor, ProbeMsg::Forget{}).get().error().name() == "NoReply");
    CHECK(ask(actor, ProbeMsg::Die{}).get().error().name() == "ActorCrashed");
    CHECK(ask({}, ProbeMsg::Take{}).get().error().name() == "ActorDead");
    system.stop();
    CHECK(ask(actor, ProbeMsg::Take{}).get().error().name() == "ActorDead");
    CHECK(janus::ask_future(actor, ProbeMsg::Take{}).get().error().name() == "ActorDead");
}

TEST_CASE_METHOD(Host, "a short timeout fires although a longer one was set first", "[external]")
{
    auto patient = ask(system.spawn<Keeper>(&kept), ProbeMsg::Take{});
    janus::Reply<std::int64_t> reply = kept.get_future().get();
    ProbeMsg::Wait const endless{no_timeout.millis(), {}};
    CHECK(ask(actor, endless, janus::milliseconds(1)).get().error().name() == "Timeout");
    CHECK(janus::ask_future(actor, endless, janus::milliseconds(1)).get().error().name() ==
          "Timeout");
    actor.kill();
    reply.send(7);
    CHECK(patient.get().unwrap() == 7);
}

TEST_CASE_METHOD(Host, "stop cancels the asks of other threads and runs their callbacks",
                 "[external]")
{
    auto pending = ask(system.spawn<Keeper>(&kept), ProbeMsg::Take{});
    janus::Reply<std::int64_t> reply = kept.get_future().get();
    system.stop();
    REQUIRE(pending.wait_for(std::chrono::seconds(0)) == std::future_status::ready);
    janus::AskError const error = pending.get().error();
    CHECK(janus::error_name(error) == "Cancelled");
    CHECK(error.maybe_executed());
    reply.send(7);
    CHECK_FALSE(log.has("has thrown"));
}

TEST_CASE_METHOD(Host, "a callback may lock, block and throw", "[external]")
{
    auto const dead = system.spawn<probe::Probe>();
    CHECK(dead.ask_blocking(ProbeMsg::Die{}, no_timeout).is_error());
    std::mutex held_by_caller;
    std::promise<Number> nested;
    {
        std::lock_guard const caller(held_by_caller);
        dead.ask(ProbeMsg::Take{}, [&](Number const&) {
            std::lock_guard const callback(held_by_caller);
            nested.set_value(janus::ask_future(actor, ProbeMsg::Take{}, no_timeout).get());
            throw std::runtime_error("on purpose");
        });
    }
    CHECK(nested.get_future().get().unwrap() == 0);
    CHECK(ask(actor, ProbeMsg::Take{}).get().unwrap() == 0);
    CHECK(log.has("has thrown: on purpose"));
}

TEST_CASE_METHOD(Host, "a future times out while a callback waits for it", "[external]")
{
    std::promise<bool> has_timed_out;
    actor.ask(ProbeMsg::Take{}, [&](Number const&) {
        ProbeMsg::Wait const endless{no_timeout.millis(), {}};
        auto const result = janus::ask_future(actor, endless, janus::milliseconds(1)).get();
        has_timed_out.set_value(result.error().name() == "Timeout");
    });
    CHECK(has_timed_out.get_future().get());
    actor.kill();
}

TEST_CASE_METHOD(Host, "each ask of several threads ends once, also at its timeout", "[external]")
{
    constexpr int threads = 3, asks = 500;
    int calls = 0; // needs no lock, because callbacks run one at a time
    {
        std::vector<std::jthread> callers;
        for (int thread = 0; thread < threads; ++thread) {
            callers.emplace_back([&] {
                for (int i = 0; i < asks; ++i) {
                    actor.ask(
                        ProbeMsg::Take{}, [&](Number const&) { ++calls; },
                        janus::milliseconds(i % 3));
                }
            });
        }
    }
    system.stop();
    CHECK(calls == threads * asks);
}

TEST_CASE_METHOD(Host, "a thread's send is delivered beyond the limit, or is logged", "[external]")
{
    constexpr std::int64_t burst = 12'000;
    std::promise<void> burst_sent, worker_blocked;
    std::jthread blocker([&] {
        system.run([&] {
            worker_blocked.set_value();
            burst_sent.get_future().wait();
        });
    });
    worker_blocked.get_future().wait();
    for (std::int64_t i = 0; i < burst; ++i) {
        actor.send(ProbeMsg::Put{i});
    }
    burst_sent.set_value();
    blocker.join();
    Number count;
    while ((count = actor.ask_blocking(ProbeMsg::Take{}, no_timeout)).is_error()) {
        REQUIRE(count.error().name() == "MailboxFull");
    }
    CHECK(*count == burst);
    system.stop();
    CHECK_FALSE(log.has("dead letter"));
    actor.send(ProbeMsg::Put{0});
    CHECK(log.has("dead letter: a message was sent after its system stopped"));
}

TEST_CASE_METHOD(Host, "a callback that always asks again does not outlast the stop", "[external]")
{
    std::function<void(Number)> const again = [&](Number) {
        actor.ask(ProbeMsg::Take{}, again, no_timeout);
    };
    again(0);
    system.stop();
    CHECK(log.has("a callback keeps asking"));
}

TEST_CASE_METHOD(Host, "a second stop returns only when the system has stopped", "[external]")
{
    std::promise<void> stopping;
    std::atomic<bool> has_ended{false};
    // This callback runs near the end of the first stop.
    std::function<void(Number)> const again = [&](Number result) {
        if (result.is_error() && result.error().name() == "ActorDead") {
            stopping.set_value();
            for (int i = 0; i < 1'000; ++i) {
                std::this_thread::yield();
            }
            has_ended = true;
        } else {
            actor.ask(ProbeMsg::Take{}, again, no_timeout);
        }
    };
    again(0);
    std::jthread const first([&] { system.stop(); });
    stopping.get_future().wait();
    system.stop();
    CHECK(has_ended);
}

} // namespace external_ask_test
