// Tests durable messages in simulated clusters. tests/language/scenarios shows single cases in
// Janus, and tests/system/cluster/posts.py kills real nodes.

#include <catch2.hpp>

#include <set>

#include <janus/detail/memory/memory_pool.hpp>

#include "../../tools/sim/sample_cluster.hpp"
#include "activation/grain_host.hpp"
#include "codec/encoded_fields.hpp"
#include "commit/grain_bugs.hpp"
#include "commit/grain_metrics.hpp"
#include "delivery/stored_posts.hpp"
#include "delivery_ask.hpp"
#include "message/runtime.hpp"
#include "post_workload.hpp"
#include "wallet.hpp"

namespace world_test {

namespace {

struct Wallets : Cluster {
    // By default there is one node, which is under memory pressure.
    explicit Wallets(std::size_t nodes = 1, std::string_view faults = "wake")
        : Cluster(1, wallet_settings(nodes, faults))
    {}
    explicit Wallets(World::Settings const& made) : Cluster(1, made) {}

    static World::Settings wallet_settings(std::size_t nodes, std::string_view faults)
    {
        static janus::detail::ProgramTypes const types{{&janus::detail::grain_type_of<Wallet>},
                                                       {&janus::detail::number_message}};
        World::Settings made = settings(nodes, faults);
        made.faults.always = true;
        made.types = &types;
        return made;
    }
    janus::detail::Runtime& runtime() { return world.node(0).runtime(); }
    void pay(WalletMsg::Fate fate, std::int64_t payer = 1, std::int64_t payee = 3)
    {
        world.node(0).run([=]() -> janus::Task<> {
            auto asking = Wallet::at(payer).ask(WalletMsg{.other = payee, .fate = fate}.packed());
            janus::Result<void> const result = co_await asking;
            CHECK(result.is_ok());
        });
    }
    // Afterwards, no outbox is cleaned for almost 200 ms.
    void pass_cleaning_tick()
    {
        pass(janus::milliseconds(202 - runtime().elapsed_milliseconds() % 200));
    }
    janus::StoreRow row_of(std::int64_t key)
    {
        janus::StoreKey const name{std::string(janus::actor_traits<Wallet>::name),
                                   *janus::detail::encode_key(std::tuple{key})};
        if (world.settings().nodes > 1) {
            return world.store().rows().at(name);
        }
        std::optional<janus::StoreRow> row; // a single node has a store of its own
        janus::detail::host_of(runtime()).store().read(
            name, [&](janus::LoadResult found) { row = std::move(found.row); });
        while (!row) {
            pass(janus::milliseconds(1));
        }
        return *row;
    }
    WalletState state_of(std::int64_t key)
    {
        janus::StoreRow row = row_of(key);
        REQUIRE(janus::detail::load_posts(row).is_some()); // applies the appended changes
        WalletState state;
        janus::StateReader(std::string_view(row.bytes)).read_record(state);
        return state;
    }
    std::int64_t marks_of(std::int64_t key)
    {
        janus::StoreRow row = row_of(key);
        return janus::detail::load_posts(row)->marks.len();
    }
};

} // namespace

TEST_CASE("grains that have used posts hibernate, and keep their record of them", "[cluster]")
{
    Wallets wallets;
    for (int round = 0; round < 3; ++round) {
        wallets.pay(WalletMsg::credited);
        wallets.pass(janus::seconds(20));
        CHECK(janus::detail::host_of(wallets.runtime()).hibernating().size() == 2);
    }
    for (std::int64_t const key : {1, 3}) {
        WalletState const state = wallets.state_of(key);
        CHECK(std::abs(state.balance) == 3);
        CHECK(wallets.marks_of(key) == (state.balance > 0 ? 1 : 0));
    }
    CHECK(wallets.finish() == "");
}

TEST_CASE("a sender leaves a full node, and delivers its posts once memory is free", "[memory]")
{
    Wallets wallets(1, "none");
    janus::detail::MemoryGuard& guard = janus::detail::host_of(wallets.runtime()).memory_guard;
    std::int64_t const full = wallets.runtime().memory_limit_bytes;
    wallets.pass_cleaning_tick();
    wallets.pay(WalletMsg::credited, 1, 1); // keeps the sender in memory until the next tick
    guard.poll(full);
    wallets.pay(WalletMsg::credited, 1, 3);
    for (int poll = 0; poll < 50; ++poll) {
        guard.poll(full);
        wallets.pass(janus::milliseconds(100));
    }
    CHECK(!wallets.row_of(3).has_state);
    for (int poll = 0; poll < 50; ++poll) { // neither an alarm nor the scan comes this soon
        guard.poll(0);
        wallets.pass(janus::milliseconds(100));
    }
    CHECK(wallets.marks_of(3) == 1);
}

TEST_CASE("a sender that was activated only to retry leaves a full node again", "[memory]")
{
    Wallets wallets(1, "none");
    janus::detail::MemoryGuard& guard = janus::detail::host_of(wallets.runtime()).memory_guard;
    auto const recovery_after_shortage = [&] {
        for (int poll = 0; poll < 5; ++poll) {
            wallets.pass(janus::milliseconds(5));
            guard.poll(wallets.runtime().memory_limit_bytes);
        }
        guard.poll(0);
        janus::StoreRow row = wallets.row_of(1);
        return janus::detail::load_posts(row)->recover_at;
    };
    wallets.pay(WalletMsg::poisonous);
    std::int64_t const first = recovery_after_shortage();
    wallets.pass(janus::seconds(30));
    CHECK(recovery_after_shortage() - first >= 30'000);
}

TEST_CASE("while memory is short, a post passes the grains that wait for the store", "[memory]")
{
    Wallets wallets(1, "none");
    janus::detail::MemoryGuard& guard = janus::detail::host_of(wallets.runtime()).memory_guard;
    wallets.pass_cleaning_tick();
    wallets.pay(WalletMsg::credited, 1, 1); // keeps the sender in memory until the next tick
    guard.poll(wallets.runtime().memory_limit_bytes);
    wallets.world.node(0).run([]() -> janus::Task<> {
        for (std::int64_t key = 100; key < 200; ++key) {
            Wallet::at(key).send(WalletMsg{.other = 1}.packed());
        }
        co_return;
    });
    wallets.pay(WalletMsg::passed_on, 1, 13); // which passes it on to the wallet 1
    wallets.pass(janus::milliseconds(10));
    guard.poll(wallets.runtime().memory_limit_bytes / 100 * 75);
    wallets.pass(janus::seconds(1));

    WalletState const state = wallets.state_of(1);
    std::vector<std::int64_t> payers; // in the order of their payments
    for (auto const& [payer, serial] : state.last_serials) {
        payers.push_back(payer);
    }
    REQUIRE(payers.size() == 102);
    CHECK(std::ranges::find(payers, 13) - payers.begin() < 50);
}

TEST_CASE("a transfer between busy grains takes two writes, and leaves few marks", "[cluster]")
{
    Wallets wallets(GENERATE(1u, 3u), "none");
    constexpr std::int64_t count = 12;
    auto const writes_after_round = [&](std::int64_t distance) {
        for (std::int64_t payer = 0; payer < count; ++payer) {
            wallets.pay(WalletMsg::credited, payer, (payer + distance) % count);
        }
        wallets.pass(janus::milliseconds(300));
        std::uint64_t writes = 0;
        for (std::int64_t key = 0; key < count; ++key) {
            writes += wallets.row_of(key).etag;
            CHECK(wallets.marks_of(key) <= 3);
        }
        return writes;
    };
    writes_after_round(1);
    std::uint64_t before = writes_after_round(2);
    for (std::int64_t distance = 3; distance < count; ++distance) {
        std::uint64_t const after = writes_after_round(distance);
        CHECK(after - std::exchange(before, after) <= 2 * count);
    }
    CHECK(wallets.finish() == "");
}

TEST_CASE("a receiver forgets senders that posted once, also across hibernation", "[cluster]")
{
    Wallets wallets;
    for (std::int64_t payer = 1; payer <= 12; ++payer) {
        wallets.pay(WalletMsg::credited, payer, 0);
        wallets.pass(janus::milliseconds(500));
        CHECK(!wallets.row_of(payer).next_reminder.is_set());
        wallets.pass(janus::seconds(3));
        CHECK(wallets.row_of(payer).etag == 2);
        CHECK(wallets.marks_of(0) == 1);
    }
    CHECK(wallets.row_of(0).etag == 12);
    CHECK(wallets.finish() == "");
}

TEST_CASE("the senders of a node clean their outboxes together", "[cluster]")
{
    Wallets wallets(1, "none");
    wallets.pass_cleaning_tick();
    constexpr std::int64_t payers = 12;
    for (std::int64_t payer = 1; payer < 2 * payers; payer += 2) {
        wallets.pay(WalletMsg::credited, payer, payer + 100);
        wallets.pass(janus::milliseconds(5));
    }
    wallets.pass(janus::milliseconds(500));
    std::set<std::int64_t> times;
    for (std::int64_t payer = 1; payer < 2 * payers; payer += 2) {
        janus::StoreRow const row = wallets.row_of(payer);
        CHECK(row.etag == 2);
        CHECK(!row.next_reminder.is_set());
        times.insert(row.stored_at.millis());
    }
    CHECK(times.size() == 1);
    CHECK(wallets.finish() == "");
}

TEST_CASE("cleaning an outbox changes only the first field of the row", "[cluster]")
{
    Wallets wallets(1, "none");
    wallets.pass_cleaning_tick();
    auto const after_first_field = [&] {
        std::string const bytes = wallets.row_of(1).bytes;
        janus::detail::FieldCursor fields(bytes);
        CHECK(fields.next()->tag == janus::detail::StoredPosts::tag);
        return std::string(fields.rest());
    };
    wallets.pay(WalletMsg::credited);
    wallets.pass(janus::milliseconds(100));
    REQUIRE(wallets.row_of(1).etag == 1);
    std::string const before = after_first_field();
    wallets.pass(janus::milliseconds(400));
    REQUIRE(wallets.row_of(1).etag == 2);
    CHECK(after_first_field() == before);
    CHECK(wallets.finish() == "");
}

TEST_CASE("a write that follows a post soon also cleans the outbox", "[cluster]")
{
    Wallets wallets(1, "none");
    wallets.pass_cleaning_tick();
    wallets.pay(WalletMsg::credited);
    wallets.pass(janus::milliseconds(100));
    wallets.world.node(0).run([]() -> janus::Task<> {
        auto asking = Wallet::at(1).ask(WalletMsg{.is_deposit = true, .serial = 1}.packed());
        janus::Result<void> const result = co_await asking;
        CHECK(result.is_ok());
    });
    wallets.pass(janus::seconds(3));
    CHECK(wallets.row_of(1).etag == 2);
    CHECK(!wallets.row_of(1).next_reminder.is_set());
    CHECK(wallets.finish() == "");
}

TEST_CASE("the encoder for small posts agrees with the general one", "[cluster]")
{
    janus::String const type("bank.Wallet");
    janus::detail::GrainId const grain{type, janus::Bytes(std::string_view("key"))};
    janus::detail::StoredPosts posts;
    posts.clock = janus::detail::PostNumber::max;
    posts.floor = janus::detail::PostNumber{-1};
    posts.marks.set(grain, {janus::detail::PostNumber{7}});
    for (std::size_t size = 0; size <= janus::large_value; ++size) {
        janus::Bytes const bytes{std::string_view(std::string(size, 'x'))};
        posts.outbox.set(janus::detail::PostNumber{300}, {grain,
                                                          {type, 1, {}, bytes},
                                                          janus::detail::PostKind::call,
                                                          janus::Timestamp::from_milliseconds(5),
                                                          200});
        janus::Option<janus::Bytes> const body = janus::detail::try_encode_small(posts);
        CAPTURE(size);
        if (body.is_some()) {
            REQUIRE(*janus::encode(*body) == *janus::encode(posts));
        } else {
            REQUIRE(size > janus::large_value / 2);
        }
    }
    posts.outbox = {};
    posts.marks.set(grain, {janus::detail::PostNumber{7}, janus::detail::TurnOutcome::replied({})});
    CHECK(janus::detail::try_encode_small(posts).is_none());
}

TEST_CASE("a metric shows the age of the oldest post that is being retried", "[cluster]")
{
    Wallets wallets;
    janus::detail::AgeMetric& metric =
        wallets.runtime().get<janus::detail::GrainMetrics>().oldest_post;
    metric.enable({});
    auto const age_after = [&](janus::Duration time) {
        wallets.pass(time);
        metric.update(wallets.runtime().clock().wall_time());
        return static_cast<int>(metric.values().series.at(0).value);
    };
    wallets.pay(WalletMsg::poisonous);
    CHECK(age_after(janus::milliseconds(2'500)) == 2);
    CHECK(age_after(janus::seconds(20)) == 0);
    CHECK(wallets.finish() == "");
}

TEST_CASE("a delivery from before an asynchronous failover creates no money", "[cluster]")
{
    using namespace janus::detail;
    auto const total_after_failover = [](std::optional<PlantedBug> bug) {
        World::Settings settings = Wallets::wallet_settings(3, "none");
        settings.replication = Replication::asynchronous;
        settings.faults.planted = bug;
        Wallets wallets(settings);
        wallets.pay(WalletMsg::credited);
        wallets.pass(janus::seconds(2));
        auto const fail_over = wallets.world.store().copy_to_standby();
        wallets.pay(WalletMsg::credited);
        janus::StoreRow row = wallets.row_of(1);
        StoredPosts const posts = load_posts(row).unwrap();
        auto const [number, post] = posts.outbox.last().unwrap();
        janus::Bytes const key{std::string_view(*encode_key(std::tuple<std::int64_t>{1}))};
        PostDelivery late{{janus::String(janus::actor_traits<Wallet>::name), key}, posts.clock};
        late.posts.push(DeliveredPost::of(number, post));

        fail_over();
        wallets.pass(janus::seconds(6));
        wallets.world.node(0).run([&]() -> janus::Task<> {
            auto asking = janus::ActorRef<PostDelivery>(Wallet::at(3).address()).ask(late);
            auto const receipt = co_await asking;
            CHECK(receipt.is_ok());
        });
        std::int64_t total = 0;
        for (std::int64_t const wallet : {1, 3}) {
            total += wallets.state_of(wallet).balance;
        }
        return total;
    };
    CHECK(total_after_failover({}) == 0);
    if (has_planted_bugs) {
        CHECK(total_after_failover(bugs::accepts_outdated_delivery) == 1);
    }
}

TEST_CASE("posts take effect exactly once under all faults", "[cluster]")
{
    for (std::uint64_t seed = 1; seed <= (JANUS_SANITIZED ? 1 : 3); ++seed) {
        CAPTURE(seed);
        CHECK(run_posts(seed) == "");
    }
}

#if !JANUS_SANITIZED
// In this run, nearly all outboxes are full when the faults end. With a backoff of up to a minute
// between full outboxes, the posts took more than the workload's 150 seconds to arrive.
TEST_CASE("a cycle of full outboxes drains quickly", "[cluster]")
{
    CHECK(run_posts(162) == "");
}

TEST_CASE("planted bugs of posts are found", "[cluster]")
{
    namespace bugs = janus::detail::bugs;
    using janus::detail::PlantedBug;
    if (!janus::detail::has_planted_bugs) {
        WARN("skipped: this build has no planted bugs");
        return;
    }
    struct Planted {
        PlantedBug bug;
        char const* complaint;
        std::uint64_t first_seed; // is known to find the bug, which saves the search
    };
    std::set<std::uint64_t> failing_seeds;
    for (Planted const& planted :
         {Planted{bugs::ignores_call_key, "keys have committed", 2},
          Planted{bugs::ignores_post_mark, "credited twice", 2},
          Planted{bugs::ignores_post_floor, "credited twice", 2},
          Planted{bugs::prunes_needed_mark, "money is not conserved", 3},
          Planted{bugs::delivers_unstored_clock, "credited twice", 38},
          Planted{bugs::skips_post, "money is not conserved", 2},
          Planted{bugs::blocks_oldest_post, "an outbox is stuck", 2},
          Planted{bugs::delivers_post_early, "money is not conserved", 2},
          Planted{bugs::acknowledges_post_early, "money is not conserved", 2},
          Planted{bugs::reports_outbox_early, "money is not conserved", 38},
          Planted{bugs::keeps_refused_turn, "money is not conserved", 2}}) {
        CAPTURE(planted.bug.name, planted.complaint);
        std::uint64_t seed = planted.first_seed;
        while (run_posts(seed, planted.bug).find(planted.complaint) == std::string::npos) {
            REQUIRE(++seed <= 200);
        }
        failing_seeds.insert(seed);
    }
    for (std::uint64_t const seed : failing_seeds) {
        CAPTURE(seed);
        CHECK(run_posts(seed) == "");
    }
}
#endif

} // namespace world_test

TEST_CASE("a post panics if the clock of its sender is exhausted", "[cluster][posts]")
{
    janus::detail::PostState state;
    state.raise_clock(janus::detail::PostNumber::max);
    CHECK_THROWS(state.add({}, janus::Timestamp::from_seconds(1)));
    CHECK(state.stored().outbox.is_empty());
}
