#include <catch2.hpp>

#include <future>
#include <optional>
#include <thread>

#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>

#include <janus/asio.hpp>

#include "../../actors/actor/probe.hpp"

namespace {

namespace asio = boost::asio;
using probe::ProbeMsg;
using Number = janus::Result<std::int64_t>;

constexpr std::int64_t hour_ms = 3'600'000;
constexpr janus::Duration no_timeout = janus::seconds(7200);

struct WithProbe {
    static janus::Options options()
    {
        janus::Options chosen;
        chosen.workers = 1;
        chosen.store = "memory";
        return chosen;
    }
    // Kills the probe, because a waiting probe would delay the end of the system.
    ~WithProbe() { actor.kill(); }

    // Runs the context until the request has completed.
    template <class Case> Number ask(Case message, janus::Duration timeout = no_timeout)
    {
        asio::io_context context;
        Number reply;
        asio::co_spawn(context, janus::async_ask(actor, message, timeout),
                       [&](std::exception_ptr, Number result) { reply = result; });
        context.run();
        return reply;
    }

    janus::ActorSystem system{options()};
    janus::ActorRef<ProbeMsg> const actor = system.spawn<probe::Probe>();
};

asio::awaitable<void> put_many(janus::ActorRef<ProbeMsg> actor, int count)
{
    for (int i = 0; i < count; ++i) {
        ProbeMsg::Put const put{i};
        auto const acknowledged = co_await janus::async_ask(actor, put, no_timeout);
        acknowledged.unwrap();
    }
}

asio::awaitable<std::thread::id> thread_of_asio(bool throws)
{
    co_await asio::post(co_await asio::this_coro::executor, asio::use_awaitable);
    if (throws) {
        throw std::runtime_error("from Asio");
    }
    co_return std::this_thread::get_id();
}

// Waits until it is cancelled, and reports how its wait has ended.
asio::awaitable<void> wait_forever(std::promise<void>& started, boost::system::error_code& outcome)
{
    asio::steady_timer timer(co_await asio::this_coro::executor, std::chrono::hours(1));
    started.set_value();
    auto token = asio::redirect_error(asio::use_awaitable, outcome);
    co_await timer.async_wait(token);
}

} // namespace

TEST_CASE_METHOD(WithProbe, "an Asio coroutine awaits the reply of an actor, or its failure")
{
    CHECK(ask(ProbeMsg::Take{}).unwrap() == 0);
    CHECK(janus::error_name(ask(ProbeMsg::Forget{}).error()) == "NoReply");
    CHECK(janus::error_name(ask(ProbeMsg::Wait{hour_ms, {}}, janus::milliseconds(1)).error()) ==
          "Timeout");
    actor.kill();
    system.stop();
    CHECK(janus::error_name(ask(ProbeMsg::Take{}).error()) == "ActorDead");
}

TEST_CASE_METHOD(WithProbe, "Asio coroutines on several threads get every reply")
{
    asio::thread_pool pool(3);
    for (int i = 0; i < 4; ++i) {
        asio::co_spawn(pool, put_many(actor, 200), asio::detached);
    }
    pool.join();
    CHECK(ask(ProbeMsg::Take{}).unwrap() == 800);
}

TEST_CASE_METHOD(WithProbe, "Asio cancels a request, or drops it with its context")
{
    asio::cancellation_signal signal;
    std::optional<Number> reply;
    std::optional<asio::io_context> context(std::in_place);
    asio::co_spawn(*context, janus::async_ask(actor, ProbeMsg::Wait{hour_ms, {}}, no_timeout),
                   asio::bind_cancellation_slot(
                       signal.slot(), [&](std::exception_ptr, Number result) { reply = result; }));
    context->poll();
    SECTION("cancelled")
    {
        signal.emit(asio::cancellation_type::terminal);
        context->run();
        CHECK(janus::error_name(reply.value().error()) == "Cancelled");
    }
    SECTION("dropped")
    {
        context.reset();
        actor.kill(); // This drops the `Reply`, which must not reach the destroyed timer.
        system.stop();
        CHECK_FALSE(reply.has_value());
    }
}

TEST_CASE_METHOD(WithProbe, "an actor awaits the value or the exception of an Asio coroutine")
{
    asio::thread_pool pool(1);
    auto const await = [&](bool throws) {
        return system.run(
            [&] { return janus::await_asio(pool.get_executor(), thread_of_asio(throws)); });
    };
    std::promise<std::thread::id> pool_thread;
    asio::post(pool, [&] { pool_thread.set_value(std::this_thread::get_id()); });
    CHECK(await(false) == pool_thread.get_future().get());
    CHECK_THROWS_WITH(await(true), "from Asio");
    pool.join();
}

TEST_CASE_METHOD(WithProbe, "awaiting Asio ends when the actor or the context ends")
{
    std::optional<asio::io_context> context(std::in_place);
    std::promise<void> started;
    boost::system::error_code outcome;
    auto waiting = std::async(std::launch::async, [&, executor = context->get_executor()] {
        system.run([&] { return janus::await_asio(executor, wait_forever(started, outcome)); });
    });
    {
        auto const work = asio::make_work_guard(*context);
        auto const has_started = started.get_future();
        while (has_started.wait_for(std::chrono::seconds(0)) != std::future_status::ready) {
            context->run_one();
        }
    }
    context->restart();
    // Once the only worker has handled this message, it has also returned from the call that
    // started the operation.
    actor.ask_blocking(ProbeMsg::Take{}, no_timeout).unwrap();
    SECTION("the actor is killed")
    {
        system.stop();
        context->run();
        CHECK(outcome == asio::error::operation_aborted);
        CHECK_THROWS_AS(waiting.get(), janus::Cancelled);
    }
    SECTION("the context is destroyed")
    {
        context.reset();
        CHECK_THROWS_AS(waiting.get(), boost::system::system_error);
    }
}
