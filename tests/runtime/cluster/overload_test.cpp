// Tests admission control, the dropping of abandoned work, and backpressure from the store.

#include <catch2.hpp>

#include <janus/cluster.hpp>

#include "activation/health.hpp"
#include "activation/row_reading.hpp"
#include "load_generator.hpp"
#include "peer/peer.hpp"
#include "roles/cluster_member.hpp"

namespace world_test {

namespace overload {

using janus::Duration;
using janus::milliseconds;
using janus::seconds;
using janus::detail::ModelStore;

// A new grain needs a claim and a commit, so one session serves about 25 such calls in a second.
constexpr ModelStore::ServiceTimes slow_store{milliseconds(2), milliseconds(1), milliseconds(20)};
constexpr ModelStore::ServiceTimes fast_store{milliseconds(2), {}, janus::microseconds(200)};

std::function<std::int64_t()> one_key(std::int64_t key)
{
    return [key] { return key; };
}

std::function<std::int64_t()> keys_below(std::int64_t count)
{
    return [count, next = std::make_shared<std::int64_t>(0)] { return (*next)++ % count; };
}

// Handles 50 calls in a second.
Client const hot_grain{one_key(-1), seconds(1), milliseconds(20)};

void place_hot_grain(LoadGenerator& sim)
{
    if (sim.world.size() > 1) {
        auto const migrate = [] {
            return janus::cluster::migrate(janus::grain<Meter>(hot_grain.next_key()), "node-2");
        };
        REQUIRE(sim.world.node(0).run(migrate).is_ok());
    }
}

// Returns the goodput of a closed loop that keeps the store busy without overloading it.
double measure_capacity(LoadGenerator& sim)
{
    Duration const begun = sim.now();
    Outcomes const& calls = sim.repeat({sim.new_keys(), seconds(60)}, 12, seconds(6));
    sim.run_for(seconds(8));
    REQUIRE(calls.count("") == calls.size());
    return calls.goodput(begun + seconds(1), begun + seconds(6));
}

TEST_CASE("goodput stays near the capacity of a store that gets five times as much", "[overload]")
{
    std::size_t const nodes = GENERATE(1U, 3U);
    LoadGenerator sim(nodes);
    sim.world.store().service_times = slow_store;
    double const capacity = measure_capacity(sim);
    Client const client{sim.new_keys(), seconds(4)};

    Duration const begun = sim.now();
    Outcomes const& storm = sim.offer(client, static_cast<std::int64_t>(5 * capacity), seconds(16));
    sim.run_for(seconds(8));
    std::int64_t const waiting = sim.run_for(seconds(8));
    Duration const ended = sim.now();
    Outcomes const& after = sim.offer(client, static_cast<std::int64_t>(capacity / 2), seconds(6));
    sim.run_for(seconds(10));

    CAPTURE(nodes, capacity, storm.count(""), storm.count("Timeout"), storm.count("Overloaded"));
    CHECK(storm.goodput(begun + seconds(6), ended) >= 0.8 * capacity);
    CHECK(storm.p99_ms() < client.timeout.millis());
    CHECK(storm.count("Overloaded") > 10 * storm.count("Timeout"));
    CHECK(static_cast<double>(waiting) <= 4 * capacity); // the work for one timeout
    CHECK(after.recovery_ms(ended) <= 3'000);
    CHECK(sim.logged("overload: asks to grains of the type Meter") <=
          std::ssize(sim.world.living()));
    CHECK(sim.logged("ms for the store") >= 1);
    CHECK(sim.finish() == "");
}

TEST_CASE("a burst that a batching store can finish in time is not refused", "[overload]")
{
    LoadGenerator sim(1);
    sim.world.store().service_times = {milliseconds(20), {}, janus::microseconds(100)};
    sim.repeat({keys_below(10)}, 10, seconds(3)); // each of these requests takes about 2 ms
    sim.run_for(seconds(2));
    Outcomes const& burst = sim.repeat({sim.new_keys(), seconds(2)}, 1'000, {});
    sim.run_for(seconds(2));
    CHECK(burst.count("") == 1'000);
}

TEST_CASE("one hot grain keeps its goodput, and other grains stay responsive", "[overload]")
{
    std::size_t const nodes = GENERATE(1U, 3U);
    LoadGenerator sim(nodes);
    place_hot_grain(sim);

    Duration const begun = sim.now();
    Outcomes const& storm = sim.offer(hot_grain, 250, seconds(6));
    Outcomes const& others = sim.offer({keys_below(10)}, 10, seconds(6));
    sim.run_for(seconds(6));
    Duration const ended = sim.now();
    Outcomes const& after = sim.offer(hot_grain, 20, seconds(4));
    sim.run_for(seconds(6));

    CAPTURE(nodes, storm.count(""), storm.count("Timeout"), storm.count("Overloaded"));
    CHECK(storm.goodput(begun + seconds(2), ended) >= 0.8 * 50);
    CHECK(storm.p99_ms() < hot_grain.timeout.millis());
    std::int64_t const max_network_ms = nodes == 1 ? 0 : 500; // a few packets take 200 ms
    CHECK(storm.p99_ms("Overloaded") <= max_network_ms);
    CHECK(after.recovery_ms(ended) <= 3'000);
    CHECK(others.count("") == others.size());
    CHECK(others.p99_ms() <= max_network_ms);
    // No refused ask has run, and the runtime has repeated none.
    CHECK(Meter::turns <= storm.size() - storm.count("Overloaded") + others.size() + after.size());
    CHECK(sim.logged("overload: asks to Meter(-1) fail with Overloaded") == 1);
    CHECK(sim.finish() == "");
}

TEST_CASE("clients that retry without a pause do not lower the goodput", "[overload]")
{
    LoadGenerator sim(1);
    Client client = hot_grain;
    client.timeout = milliseconds(400);
    Duration const begun = sim.now();
    Outcomes const& storm = sim.repeat(client, 40, seconds(4));
    Outcomes const& others = sim.offer({keys_below(10)}, 10, seconds(4));
    sim.run_for(seconds(5));

    CHECK(storm.size() > 20 * storm.count(""));
    CHECK(storm.goodput(begun + seconds(1), begun + seconds(4)) >= 0.8 * 50);
    CHECK(others.count("") == others.size());
    CHECK(sim.logged("overload:") == 1);
}

TEST_CASE("a store that becomes a hundred times slower still serves its capacity", "[overload]")
{
    LoadGenerator sim(1);
    sim.world.store().service_times = fast_store;
    Outcomes const& writes = sim.offer({keys_below(400)}, 250, seconds(20));
    sim.repeat({one_key(-2)}, 1, {});
    sim.run_for(seconds(2));
    REQUIRE(writes.count("") == writes.size());

    sim.world.store().service_times.per_write = fast_store.per_write * 100;
    Outcomes const& reads = sim.offer({.next_key = one_key(-2), .writes = false}, 10, seconds(14));
    sim.run_for(seconds(8));
    Duration const settled = sim.now();
    std::int64_t const waiting = sim.run_for(seconds(6));
    Duration const repaired = sim.now();
    sim.world.store().service_times = fast_store;
    sim.run_for(seconds(6));

    CHECK(writes.goodput(settled, repaired) >= 0.8 * 50);
    CHECK(waiting <= 2 * 50); // the work for one timeout
    CHECK(writes.recovery_ms(repaired) <= 3'000);
    CHECK(reads.count("") == reads.size());
    CHECK(reads.p99_ms() == 0);
    CHECK(sim.logged("overload:") == 1);
}

TEST_CASE("callers with long timeouts do not delay the commits of active grains", "[overload]")
{
    LoadGenerator sim(1);
    sim.repeat({keys_below(5)}, 5, {});
    sim.run_for(seconds(1));
    sim.world.store().service_times = slow_store;
    Duration const begun = sim.now();
    Outcomes const& patient = sim.offer({sim.new_keys(), seconds(20)}, 125, seconds(20));
    sim.run_for(seconds(8));
    Outcomes const& hasty = sim.offer({sim.new_keys(), milliseconds(200)}, 10, seconds(12));
    Outcomes const& active = sim.offer({keys_below(5), seconds(5)}, 1, seconds(12));
    std::int64_t const waiting = sim.run_for(seconds(12));
    sim.run_for(seconds(20));

    CHECK(patient.goodput(begun + seconds(8), begun + seconds(20)) >= 0.8 * 25);
    CHECK(patient.count("Timeout") == 0);
    CHECK(hasty.count("Overloaded") == hasty.size());
    CHECK(hasty.p99_ms("Overloaded") == 0);
    CHECK(active.count("") == active.size());
    CHECK(waiting <= 30 * 25); // the line overshoots at first, and 2,500 calls are made
    CHECK(sim.logged("overload:") == 1);
}

TEST_CASE("lookups and loads are cancelled when their callers give up", "[overload]")
{
    std::size_t const nodes = GENERATE(1U, 2U);
    LoadGenerator sim(nodes);
    sim.world.store().cut(0, seconds(3), ModelStore::Reach::ignored);
    Client const client{sim.new_keys(), milliseconds(100)};
    Outcomes const& first = sim.repeat(client, 600, {});
    sim.run_for(milliseconds(500));
    Outcomes const& second = sim.repeat(client, 300, {});
    sim.run_for(seconds(1));

    CAPTURE(nodes);
    CHECK(first.count("Timeout") == 600);
    CHECK(second.count("Overloaded") == 300);
    CHECK(sim.host().store_gates()[0].waiting_count() == 0);
    CHECK(sim.host().cell_count() <= 256); // these requests had been sent
    sim.run_for(seconds(3));
    CHECK(sim.world.store().rows().size() <= 256);
    CHECK(Meter::turns == 0);
    CHECK(sim.finish() == "");
}

TEST_CASE("a limited number of grains wait for the store, whatever the timeout", "[overload]")
{
    constexpr std::int64_t limit = janus::detail::StoreGate::max_waiting_grains;
    LoadGenerator sim(1);
    sim.world.store().cut(0, seconds(3), ModelStore::Reach::ignored);
    Outcomes const& calls = sim.repeat({sim.new_keys(), seconds(2)}, limit + 1'000, {});
    sim.run_for(milliseconds(500));

    CHECK(sim.host().store_gates()[0].waiting_count() == limit);
    CHECK(calls.count("Overloaded") == 1'000 - 16); // the others have sent their requests
    CHECK(sim.logged("50000 grains are waiting for the store") == 1);
    sim.run_for(seconds(5));
    CHECK(sim.host().store_gates()[0].waiting_count() == 0);
    CHECK(Meter::turns == 0);
    CHECK(sim.finish() == "");
}

TEST_CASE("a stalled store gets a limited number of reads that belong to no grain", "[overload]")
{
    using janus::detail::GrainPresence;
    constexpr std::size_t limit = janus::detail::StoreGate::max_waiting_grains;
    std::map<GrainPresence, std::size_t> answers;
    LoadGenerator sim(1);
    std::string const key = *janus::detail::encode_key(std::tuple{std::int64_t{1}});
    auto const search = [&](std::size_t count) {
        sim.world.node(0).run([&] {
            for (; count > 0; --count) {
                find_presence(sim.host(), janus::detail::grain_type<Meter>(), key,
                              [&](GrainPresence found) { ++answers[found]; });
            }
        });
    };
    sim.world.store().cut(0, seconds(1), ModelStore::Reach::ignored);
    search(limit + 100);
    CHECK(answers[GrainPresence::unknown] == 100);
    for (std::size_t i = 0; i < limit; ++i) {
        janus::detail::LimitedReads(sim.host()).list({}, 1, [](auto const&) {});
    }
    Duration const begun = sim.now();
    auto const list = [] { return janus::grain_keys<std::int64_t>("world_test.Meter"); };
    CHECK(sim.world.node(0).run(list).is_error());
    CHECK(sim.now() - begun < milliseconds(100));
    sim.world.run_for(seconds(30));
    REQUIRE(answers[GrainPresence::unknown] + answers[GrainPresence::absent] == limit + 100);
    answers.clear();
    search(1);
    sim.world.run_for(seconds(1));
    CHECK(answers[GrainPresence::absent] == 1);
}

TEST_CASE("lookups that wait for a lease stay in a line, and all finish", "[overload]")
{
    constexpr std::int64_t calls = 600;
    LoadGenerator sim(3);
    for (std::size_t other : {1U, 2U}) {
        sim.world.cut(0, other);
        sim.world.cut(other, 0);
    }
    sim.run_for(seconds(8));
    REQUIRE(!sim.world.member(0).placement().lease.is_held());
    Outcomes const& outcomes = sim.repeat({sim.new_keys(), seconds(60)}, calls, {});
    sim.run_for(milliseconds(200));
    // Only a line makes senders pause and asks fail, and so limits the number of lookups.
    CHECK(sim.host().store_gates().stalled_lookups().waiting_count() >= calls - 512);
    sim.world.heal();
    sim.run_for(seconds(30));
    CHECK(outcomes.count("") == calls);
    CHECK(sim.finish() == "");
}

TEST_CASE("a mailbox that is stalled by an outage refuses with StorageFailed", "[overload]")
{
    LoadGenerator sim(1);
    auto const meter = sim.world.node(0).grain<Meter>(1);
    REQUIRE(meter.ask_blocking(PortMsg::Count{0, {}}).is_ok());
    sim.world.store().cut(0, seconds(5));
    for (int i = 0; i < 5; ++i) {
        static_cast<void>(meter.try_send(PortMsg::Count{0, {}}));
    }
    sim.repeat({one_key(1), seconds(60)}, 1, {});
    sim.run_for(seconds(2));
    Outcomes const& calls = sim.offer({one_key(1), milliseconds(500)}, 20, seconds(1));
    sim.run_for(seconds(5));
    CHECK(calls.count("StorageFailed") == calls.size());
    CHECK(sim.logged("overload:") == 0);
}

TEST_CASE("locked rows do not make the store look overloaded for long", "[overload]")
{
    LoadGenerator sim(2);
    auto const migrate = [&](std::int64_t key) {
        return sim.world.node(0).run(
            [=] { return janus::cluster::migrate(janus::grain<Meter>(key), "node-1"); });
    };
    for (std::int64_t key = 0; key <= 20; ++key) {
        REQUIRE(migrate(key).is_ok());
    }
    sim.repeat({keys_below(21)}, 21, {});
    sim.run_for(seconds(1));
    for (std::int64_t key = 0; key < 20; ++key) {
        sim.world.store().lock_row(
            {"world_test.Meter", *janus::detail::encode_key(std::tuple{key})}, seconds(30));
    }
    sim.repeat({keys_below(20)}, 20, {});
    sim.run_for(seconds(5));
    Outcomes const& unrelated = sim.offer({one_key(20)}, 10, seconds(3));
    sim.run_for(seconds(4));
    CHECK(unrelated.count("") >= unrelated.size() - 1);
    CHECK(unrelated.count("") > 10);
}

janus::Behaviour send_to_new_grains(std::int64_t count, std::int64_t& sent)
{
    for (; sent < count; ++sent) {
        auto sending = janus::grain<Meter>(sent).send_when_ready(PortMsg::Count{0, {}});
        co_await sending;
        auto sleeping = janus::sleep(milliseconds(1));
        co_await sleeping;
    }
}

TEST_CASE("sends to inactive grains pause their sender while the store is behind", "[overload]")
{
    std::int64_t sent = 0;
    LoadGenerator sim(1);
    sim.world.store().service_times = {.per_write = milliseconds(5)};
    sim.start(send_to_new_grains(1'000, sent));
    std::int64_t const waiting = sim.run_for(seconds(3));
    CHECK(sent < 700);
    CHECK(waiting < 400);
    sim.run_for(seconds(12));
    CHECK(Meter::turns == 1'000);
    CHECK(sim.logged("overload:") == 0);
    CHECK(sim.logged("backpressure: actors that send to inactive grains are paused") == 1);
}

TEST_CASE("an ask is refused behind an old backlog of sends to small grains", "[overload]")
{
    LoadGenerator sim(1);
    sim.world.store().service_times = {.per_write = milliseconds(5)};
    for (std::int64_t key = -2'000; key < 0; ++key) {
        REQUIRE(sim.world.node(0).grain<Meter>(key).try_send(PortMsg::Count{0, {}}));
    }
    sim.run_for(seconds(8));
    Outcomes const& call = sim.repeat({sim.new_keys(), seconds(5)}, 1, {});
    sim.run_for(seconds(20));
    CHECK(call.count("Overloaded") == 1);
}

janus::Behaviour ask_and_count(janus::ActorRef<PortMsg> actor, Duration timeout,
                               std::map<std::string, int>& outcomes, std::int64_t by = 1)
{
    auto asking = actor.ask(PortMsg::Count{by, {}}, timeout);
    janus::Result<std::int64_t> const reply = co_await asking;
    ++outcomes[reply.is_ok() ? "" : reply.error().name().to_std()];
}

TEST_CASE("asks that overload the store do not pause a sender", "[overload]")
{
    std::int64_t sent = 0;
    LoadGenerator sim(1);
    sim.world.store().service_times = {.per_write = milliseconds(5)};
    sim.offer({sim.new_keys(), seconds(8)}, 600, seconds(12));
    sim.run_for(seconds(10));
    sim.start(send_to_new_grains(5, sent));
    sim.run_for(seconds(2));
    CHECK(sent == 5);
}

TEST_CASE("a grain that sends to a full mailbox pauses before its next message", "[overload]")
{
    constexpr int default_capacity = 10'000;
    LoadGenerator sim(1);
    Meter::sends_on_meet = true;
    auto const slow = sim.world.node(0).grain<Meter>(-1);
    static_cast<void>(slow.try_send(PortMsg::Count{2'000, {}}));
    sim.run_for(milliseconds(100));
    for (int i = 0; i < default_capacity; ++i) {
        static_cast<void>(slow.try_send(PortMsg::Answer{}));
    }
    for (int i = 0; i < 10; ++i) {
        static_cast<void>(sim.world.node(0).grain<Meter>(1).try_send(PortMsg::Meet{slow, {}}));
    }
    sim.run_for(seconds(1));
    CHECK(Meter::nested_outcomes["sent"] == 1);
    sim.run_for(seconds(3));
    CHECK(Meter::nested_outcomes["sent"] == 10);
}

// An active grain whose mailbox the test fills.
struct Queue : LoadGenerator {
    Queue() : LoadGenerator(1)
    {
        ask(1, seconds(1));
        run_for(seconds(2));
        outcomes.clear();
    }
    void ask(int count, Duration timeout, std::int64_t service_time_ms = 1)
    {
        for (; count > 0; --count) {
            start(ask_and_count(meter, timeout, outcomes, service_time_ms));
        }
    }

    std::map<std::string, int> outcomes;
    janus::ActorRef<PortMsg> const meter = world.node(0).grain<Meter>(-1);
};

TEST_CASE_METHOD(Queue, "a mailbox that is emptying admits an ask that will finish", "[overload]")
{
    for (int i = 0; i < 200; ++i) {
        static_cast<void>(meter.try_send(PortMsg::Count{20, {}}));
    }
    ask(1, seconds(10));
    run_for(milliseconds(3'500));
    ask(1, seconds(2));
    run_for(seconds(3));
    CHECK(outcomes[""] == 2);
}

TEST_CASE_METHOD(Queue, "an impatient caller does not cause refusals for others", "[overload]")
{
    ask(50, seconds(5), 20);
    run_for(milliseconds(900));
    ask(2, milliseconds(20)); // the first may be admitted as a probe
    run_for(milliseconds(10));
    ask(170, seconds(5), 20);
    run_for(seconds(6));
    CHECK(outcomes["Overloaded"] >= 1);
    CHECK(outcomes[""] == 220);
}

TEST_CASE_METHOD(Queue, "one slow message is forgotten when the mailbox is empty", "[overload]")
{
    ask(1, seconds(5), 1'500);
    run_for(milliseconds(10));
    ask(3, seconds(5));
    run_for(seconds(2));
    ask(200, seconds(5), 0);
    run_for(seconds(2));
    CHECK(outcomes[""] == 204);
}

TEST_CASE("asks that grains make are refused too", "[overload]")
{
    LoadGenerator sim(1);
    auto const hot = sim.world.node(0).grain<Meter>(-1);
    for (std::int64_t key = 0; key < 600; ++key) {
        static_cast<void>(sim.world.node(0).grain<Meter>(key).try_send(PortMsg::Meet{hot, {}}));
        sim.run_for(milliseconds(4));
    }
    sim.run_for(seconds(6));
    CHECK(Meter::nested_outcomes["Overloaded"] > 10 * Meter::nested_outcomes["Timeout"]);
    CHECK(Meter::nested_outcomes[""] >= 5 * 50);
}

janus::Behaviour wait_for_kept_reply(janus::ActorRef<PortMsg> port)
{
    auto asking = ask_port(port, 0);
    co_await asking;
}

TEST_CASE("an actor that keeps its replies does not look slow", "[overload]")
{
    std::map<std::string, int> outcomes;
    LoadGenerator sim(1, 0); // with seed 0, all callers run before the actor
    auto const port = sim.world.node(0).spawn<Port>();
    for (int i = 0; i < 10; ++i) {
        sim.start(wait_for_kept_reply(port));
    }
    sim.run_for(seconds(10));
    for (int i = 0; i < 10; ++i) {
        sim.start(ask_and_count(port, milliseconds(100), outcomes));
    }
    sim.run_for(seconds(1));
    CHECK(outcomes[""] == 10);
}

TEST_CASE("asks for a stalled link are dropped at their deadline, or refused", "[overload]")
{
    std::map<std::string, int> outcomes;
    LoadGenerator sim(3);
    auto const port = sim.on_node(1);
    auto const open = [&] { return sim.world.peers(0).all().at(2)->open(); };
    auto const ask = [&](int count, Duration timeout) {
        for (; count > 0; --count) {
            sim.start(ask_and_count(port, timeout, outcomes));
        }
    };
    sim.run_for(seconds(1));
    sim.world.cut(0, 1, seconds(4));
    ask(1, seconds(30));
    sim.run_for(milliseconds(1'600));
    ask(600, milliseconds(100));
    ask(1, seconds(30));
    sim.run_for(milliseconds(1'500));

    CHECK(outcomes["Timeout"] > 0);
    CHECK(outcomes["Overloaded"] > 0);
    CHECK(outcomes["Timeout"] + outcomes["Overloaded"] == 600);
    CHECK(open().calls == 1);
    CHECK(open().bytes < 2'000);
    CHECK(sim.logged("ms for the link") == 1);
    sim.run_for(seconds(8));
    CHECK(outcomes[""] == 2);
    CHECK(sim.finish() == "");
}

TEST_CASE("a node whose memory stays full gives up its grains, and gets no others", "[overload]")
{
    std::size_t const full = GENERATE(0U, 1U); // the first node makes the calls
    LoadGenerator sim(3);
    auto& host = janus::detail::host_of(sim.world.node(full).runtime());
    auto const pass = [&](Duration time, std::int64_t percent) {
        for (Duration const end = sim.now() + time; sim.now() < end;) {
            host.memory_guard.poll(host.runtime().memory_limit_bytes / 100 * percent);
            sim.run_for(milliseconds(10));
        }
    };
    sim.repeat({keys_below(60)}, 60, {});
    pass(seconds(2), 10);
    pass(seconds(5), 82);
    Outcomes const& old_grains = sim.offer({keys_below(60)}, 40, seconds(3));
    Outcomes const& new_grains = sim.offer({sim.new_keys()}, 40, seconds(3));
    pass(seconds(5), 82);
    CHECK(old_grains.count("") == old_grains.size());
    CHECK(new_grains.count("") == new_grains.size());
    CHECK(sim.world.member(full).placement().hosted.total() == 0);
    CHECK(sim.world.member(full).readiness_problem() ==
          "is out of memory, but other nodes are not");
    REQUIRE(health_problems(host).size() == 1);
    CHECK(health_problems(host)[0].reason == "memory");

    pass(seconds(7), 10);
    CHECK(health_problems(host).empty());
    sim.offer({sim.new_keys()}, 40, seconds(1));
    pass(seconds(3), 10);
    CHECK(sim.world.member(full).placement().hosted.total() > 0);
    CHECK(sim.finish() == "");
}

} // namespace overload

} // namespace world_test
