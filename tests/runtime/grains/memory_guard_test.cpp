// Tests what a node does near its memory limit. Each test reports the memory to the guard itself.

#include <catch2.hpp>

#include "../tools/sim/sample_cluster.hpp"
#include "activation/grain_host.hpp"
#include "commit/store_gate.hpp"
#include "message/runtime.hpp"

namespace memory_guard_test {

using janus::detail::ModelStore;
using wire_sample::PortMsg;

enum class Kind : std::uint8_t { plain, with_timer, transient, in_memory, lazy, stateless, asking };

// The keys of the grains that have been deactivated with the reason `memory`, in order.
inline std::vector<std::int64_t> evicted;
inline int activations = 0;
inline int turns = 0;

template <Kind kind> class Cached {
public:
    explicit Cached(std::int64_t key) : key_(key) {}

    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (;;) {
            PortMsg& message = co_await inbox.next();
            ++count_;
            ++turns;
            if (kind == Kind::with_timer) {
                janus::send_after(janus::minutes(10), janus::grain<Cached>(key_), PortMsg::Meet{});
            }
            if (key_ < 0 && padding_.is_empty()) {
                padding_ = std::string(100'000, 'x');
            }
            if (janus::which(message) == PortMsg::Case::Count) {
                janus::as<PortMsg::Count>(message).reply.send(count_);
            }
        }
    }
    void on_activate() { ++activations; }
    janus::Task<> on_deactivate(janus::DeactivationReason reason)
    {
        if constexpr (kind == Kind::asking) {
            using Other = Cached<kind == Kind::asking ? Kind::transient : kind>;
            auto asking = janus::grain<Other>(key_).ask(PortMsg::Count{});
            if (auto const result = co_await asking; result.is_error()) {
                co_return;
            }
        }
        if (reason == janus::DeactivationReason::memory) {
            evicted.push_back(key_);
        }
        co_return;
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("count", count_);
        archive& boost::serialization::make_nvp("padding", padding_);
    }

private:
    std::int64_t const key_;
    std::int64_t count_ = 0;
    janus::String padding_;
};

constexpr std::array<std::string_view, 7> type_names{"memory.A", "memory.B", "memory.C", "memory.D",
                                                     "memory.E", "memory.F", "memory.G"};

} // namespace memory_guard_test

template <memory_guard_test::Kind kind>
struct janus::actor_traits<memory_guard_test::Cached<kind>> {
    using Kind = memory_guard_test::Kind;
    using message = wire_sample::PortMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name =
        memory_guard_test::type_names[static_cast<std::size_t>(kind)];
    static constexpr bool hibernates = true;
    static constexpr bool durable = kind != Kind::stateless;
    static constexpr bool has_transient_state = kind == Kind::transient;
    static constexpr janus::Persist persist = kind == Kind::in_memory ? janus::Persist::never
                                              : kind == Kind::lazy    ? janus::Persist::interval
                                                                      : janus::Persist::turn;
    static constexpr std::int64_t persist_interval_ms = 60'000;
};

namespace memory_guard_test {

struct Node : world_test::Cluster {
    explicit Node(world_test::World::Settings const& made = settings(1, "none")) : Cluster(1, made)
    {
        evicted.clear();
        activations = 0;
    }

    janus::detail::GrainHost& host() { return janus::detail::host_of(world.node(0).runtime()); }
    template <Kind kind = Kind::plain> auto grain(std::int64_t key)
    {
        return world.node(0).grain<Cached<kind>>(key);
    }
    template <Kind kind = Kind::plain> auto ask(std::int64_t key)
    {
        return grain<kind>(key).ask_blocking(PortMsg::Count{});
    }
    // Polls the guard for some time. The function returns the percentage of the limit in use.
    void poll(janus::Duration time, std::function<std::int64_t()> const& percent)
    {
        constexpr janus::Duration step = janus::milliseconds(10);
        for (; time > janus::Duration(); time = time - step) {
            host().memory_guard.poll(host().runtime().memory_limit_bytes / 100 * percent());
            pass(step);
        }
    }
};

TEST_CASE("near the memory limit, the longest idle grains are deactivated", "[grain][memory]")
{
    Node node;
    for (std::int64_t const key : {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 0}) {
        REQUIRE(node.ask(key).is_ok());
        node.pass(janus::seconds(1));
    }
    node.poll(janus::seconds(1), [] { return 69; });
    CHECK(evicted.empty());
    node.poll(janus::seconds(1), [] { return 75 - 5 * std::ssize(evicted); });
    std::ranges::sort(evicted);
    CHECK(evicted == std::vector<std::int64_t>{1, 2, 3});
    CHECK(node.ask(1).unwrap() == 2);

    // The others hibernate now, and the survey that has found the grain 4 idle is outdated.
    CHECK(node.ask(4).unwrap() == 2);
    evicted.clear();
    node.poll(janus::milliseconds(500), [] { return 75; });
    std::ranges::sort(evicted);
    CHECK(evicted == std::vector<std::int64_t>{0, 5, 6, 7, 8, 9});
}

TEST_CASE("a full node spares what it would lose, and then refuses activations", "[grain][memory]")
{
    Node node;
    REQUIRE(node.ask<Kind::with_timer>(1).is_ok());
    REQUIRE(node.ask<Kind::transient>(2).is_ok());
    REQUIRE(node.ask<Kind::in_memory>(3).is_ok());
    REQUIRE(node.ask<Kind::lazy>(4).is_ok());
    REQUIRE(node.ask<Kind::stateless>(5).is_ok());
    node.poll(janus::milliseconds(500), [] { return 90; });
    CHECK(evicted == std::vector<std::int64_t>{5});
    CHECK(!node.log.has("refuses to activate grains"));

    node.grain(6).send(PortMsg::Meet{});
    node.poll(janus::seconds(1), [] { return 90; });
    CHECK(node.log.has("refuses to activate grains"));
    auto const refused = node.ask(7);
    REQUIRE(refused.is_error());
    CHECK(janus::which(refused.error()) == janus::AskError::Case::Overloaded);
    CHECK(node.ask<Kind::in_memory>(3).unwrap() == 2);

    node.poll(janus::milliseconds(10), [] { return 50; });
    CHECK(node.ask(6).unwrap() == 2); // the send has waited
    CHECK(node.ask(7).unwrap() == 1);
}

// A node that may read two large rows at once, which are those with negative keys.
struct SmallNode : Node {
    explicit SmallNode(std::size_t nodes = 1) : Node(with_little_memory(nodes)) {}

    static world_test::World::Settings with_little_memory(std::size_t nodes)
    {
        world_test::World::Settings made = settings(nodes, "none");
        made.always_models_store = true;
        made.options.memory_limit_mb = 8;
        return made;
    }
    // Sends to 100 new grains while the store hangs, and returns how many have sent a request.
    template <Kind kind = Kind::plain> std::size_t loads_in_burst()
    {
        world.store().cut(0, janus::milliseconds(100), ModelStore::Reach::ignored);
        for (int i = 0; i < 100; ++i) {
            grain<kind>(next_key++).send(PortMsg::Meet{});
        }
        pass(janus::milliseconds(50));
        std::size_t const waiting = host().store_gates()[0].waiting_count();
        pass(janus::milliseconds(500));
        REQUIRE(host().store_gates()[0].waiting_count() == 0);
        return 100 - waiting;
    }

    std::int64_t next_key = 0;
};

TEST_CASE("each burst of a grain type begins with few loads", "[grain][memory]")
{
    SmallNode node;
    CHECK(node.loads_in_burst() == 16);
    CHECK(node.loads_in_burst() >= 32);
    CHECK(node.loads_in_burst<Kind::transient>() == 16);
    node.pass(janus::seconds(2));
    CHECK(node.loads_in_burst() == 16);
    CHECK(activations == 400);
}

TEST_CASE("large rows are read a few at a time, also after a flood of small ones",
          "[grain][memory]")
{
    constexpr int large_grains = 300;
    constexpr janus::Duration round_trip = janus::milliseconds(100);
    int const nodes = GENERATE(1, 2);
    SmallNode node(static_cast<std::size_t>(nodes));
    REQUIRE((nodes == 1 || node.world.run_until_stable()));
    for (std::int64_t key = -large_grains; key < 0; ++key) {
        REQUIRE(node.ask(key).is_ok());
        janus::deactivate(node.grain(key));
    }
    node.pass(janus::minutes(5)); // a member still knows where its inactive grains are
    for (std::int64_t key = 0; key < 2'000; ++key) {
        node.grain(key).send(PortMsg::Meet{});
    }
    node.pass(janus::milliseconds(500));
    node.world.store().service_times.reply_delay = round_trip;
    activations = 0;
    for (std::int64_t key = -large_grains; key < 0; ++key) {
        node.grain(key).send(PortMsg::Meet{});
    }
    node.pass(round_trip * 5);
    CHECK((activations >= 4 && activations <= 12 * nodes));

    REQUIRE(node.ask<Kind::transient>(0).is_ok()); // another type passes them
    CHECK(activations < 30 * nodes);
    if (nodes == 1) { // they also wait while the memory is full
        node.poll(round_trip * 5, [] { return 95; });
        int const before = activations;
        node.poll(janus::seconds(2), [] { return 95; });
        CHECK(activations == before + 2); // the rows that were on their way
        node.poll(round_trip, [] { return 10; });
    }
    node.pass(janus::minutes(1));
    node.world.store().service_times = {};
    for (std::int64_t key = -large_grains; key < 0; ++key) {
        REQUIRE(node.ask(key).unwrap() == 3);
    }
}

TEST_CASE("callers pass a job on the large grains of their type", "[grain][memory]")
{
    int const nodes = GENERATE(1, 2);
    SmallNode node(static_cast<std::size_t>(nodes));
    REQUIRE((nodes == 1 || node.world.run_until_stable()));
    for (std::int64_t key = -300; key < 0; ++key) {
        REQUIRE(node.ask(key).is_ok());
        janus::deactivate(node.grain(key));
    }
    node.pass(janus::minutes(5));
    node.world.store().service_times.reply_delay = janus::milliseconds(100);
    activations = 0;
    for (std::int64_t key = -300; key < 0; ++key) {
        node.grain(key).send(PortMsg::Meet{});
    }
    node.pass(janus::milliseconds(200));
    for (std::int64_t key = 0; key < 4; ++key) {
        REQUIRE(node.ask(key).is_ok());
    }
    CHECK(activations < 100);
    node.pass(janus::minutes(1));
    node.world.store().service_times = {};
    for (std::int64_t key = -300; key < 0; ++key) {
        REQUIRE(node.ask(key).unwrap() == 3);
    }
}

TEST_CASE("a large write limits the activations of its type", "[grain][memory]")
{
    SmallNode node;
    node.loads_in_burst();
    REQUIRE(node.ask(-1).is_ok());
    CHECK(node.loads_in_burst() == 2);
}

TEST_CASE("a grain whose load has begun waits for memory before its first turn", "[grain][memory]")
{
    SmallNode node;
    node.world.store().service_times.reply_delay = janus::milliseconds(100);
    node.grain(1).send(PortMsg::Meet{});
    node.pass(janus::milliseconds(50));
    node.poll(janus::milliseconds(500), [] { return 95; });
    CHECK(activations == 0);
    SECTION("until there is some")
    {
        node.poll(janus::milliseconds(50), [] { return 10; });
    }
    SECTION("unless nothing else can be freed")
    {
        node.poll(janus::seconds(1), [] { return 95; });
    }
    CHECK(activations == 1);
}

TEST_CASE("large grains leave the gate if the memory stays full", "[grain][memory]")
{
    SmallNode node;
    for (std::int64_t key = -10; key < 0; ++key) {
        REQUIRE(node.ask(key).is_ok());
        janus::deactivate(node.grain(key));
    }
    node.loads_in_burst(); // opens the window again
    node.world.store().service_times.reply_delay = janus::milliseconds(100);
    activations = 0;
    for (std::int64_t key = -10; key < 0; ++key) {
        node.grain(key).send(PortMsg::Meet{});
    }
    node.pass(janus::milliseconds(50));
    node.poll(janus::seconds(4), [] { return 95; });
    node.grain(1).send(PortMsg::Meet{});
    node.pass(janus::milliseconds(50));
    CHECK(node.host().store_gates()[0].waiting_count() == 0);
    CHECK(activations == 2);
    node.poll(janus::seconds(5), [] { return 10; });
    CHECK(activations == 11);
}

TEST_CASE("a turn that would copy a large state waits for memory", "[grain][memory]")
{
    SmallNode node;
    std::int64_t const key = GENERATE(-1, 1);
    REQUIRE(node.ask<Kind::transient>(key).is_ok());
    auto& guard = node.host().memory_guard;
    guard.poll(node.host().runtime().memory_limit_bytes);
    bool is_freed = false;
    node.world.after(janus::milliseconds(500), [&] {
        is_freed = true;
        guard.poll(0);
    });
    auto const grain = node.grain<Kind::transient>(key);
    CHECK(janus::ask_blocking_with_key(grain, PortMsg::Count{}, "k").unwrap() == 2);
    CHECK(is_freed == (key < 0));
    node.pass(janus::seconds(1));
}

TEST_CASE("while the memory is full, few large grains write at once", "[grain][memory]")
{
    SmallNode node;
    for (std::int64_t key = -20; key < 0; ++key) {
        REQUIRE(node.ask<Kind::transient>(key).is_ok());
    }
    node.world.store().service_times.reply_delay = janus::milliseconds(300);
    node.poll(janus::milliseconds(10), [] { return 95; });
    turns = 0;
    for (std::int64_t key = -20; key < 0; ++key) {
        node.grain<Kind::transient>(key).send(PortMsg::Meet{});
    }
    node.poll(janus::milliseconds(100), [] { return 95; });
    CHECK(turns == 3);
    node.poll(janus::milliseconds(100), [] { return 10; });
    CHECK(turns == 20);
}

TEST_CASE("a grain that waits for memory still saves at its interval", "[grain][memory]")
{
    SmallNode node;
    auto const stored_etag = [&] {
        auto const key = janus::StoreKey{std::string(type_names[std::size_t(Kind::lazy)]), ""};
        return node.world.store().rows().lower_bound(key)->second.etag;
    };
    REQUIRE(node.ask<Kind::lazy>(-1).is_ok());
    node.pass(janus::seconds(61));
    REQUIRE(node.ask<Kind::lazy>(-1).is_ok());
    node.pass(janus::milliseconds(59'500));
    REQUIRE(stored_etag() == 1);

    node.world.store().service_times.reply_delay = janus::seconds(2);
    for (std::int64_t key = 0; key < 10; ++key) {
        node.grain(key).send(PortMsg::Meet{});
    }
    node.pass(janus::milliseconds(10));
    node.poll(janus::milliseconds(10), [] { return 95; });
    turns = 0;
    node.grain<Kind::lazy>(-1).send(PortMsg::Meet{});
    node.poll(janus::milliseconds(800), [] { return 95; });
    CHECK(turns == 0);
    CHECK(stored_etag() == 2);
    node.poll(janus::seconds(5), [] { return 10; });
}

TEST_CASE("the large grains of a draining node arrive a few at a time", "[grain][memory]")
{
    SmallNode node(2);
    REQUIRE(node.world.run_until_stable());
    for (std::int64_t key = -100; key < 0; ++key) {
        REQUIRE(node.ask<Kind::transient>(key).is_ok());
    }
    node.world.store().service_times.reply_delay = janus::milliseconds(100);
    activations = 0;
    node.world.drain(1);
    int largest_step = 0;
    for (int step = 0; step < 100; ++step) {
        int const before = activations;
        node.pass(janus::milliseconds(100));
        largest_step = std::max(largest_step, activations - before);
    }
    CHECK(activations >= 20);
    CHECK(largest_step <= 4);
}

TEST_CASE("a deactivation that frees memory may activate another grain", "[grain][memory]")
{
    Node node;
    REQUIRE(node.ask<Kind::asking>(1).is_ok());
    node.poll(janus::milliseconds(500), [] { return 85; });
    CHECK(evicted == std::vector<std::int64_t>{1});
}

TEST_CASE("an ask that outruns the deactivations waits for them", "[grain][memory]")
{
    Node node;
    REQUIRE(node.ask(1).is_ok());
    node.host().memory_guard.poll(node.host().runtime().memory_limit_bytes);
    auto const asking = [&]() -> janus::Task<bool> {
        auto reply = janus::grain<Cached<Kind::plain>>(2).ask(PortMsg::Count{});
        auto sleeping = janus::sleep(janus::milliseconds(100));
        co_await sleeping;
        bool const has_waited = activations == 1;
        node.host().memory_guard.poll(0);
        auto const result = co_await reply;
        co_return has_waited&& result.is_ok();
    };
    CHECK(node.world.node(0).run(asking));
}

} // namespace memory_guard_test
