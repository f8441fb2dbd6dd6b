// Tests durable messages in simulated clusters. tests/language/scenarios shows single cases in
// Janus, and tests/system/cluster/posts.py kills real nodes.

#include <catch2.hpp>

#include <set>

#include <janus/detail/memory/memory_pool.hpp>

#include "../sim/sample_cluster.hpp"
#include "activation/grain_host.hpp"
#include "commit/grain_bugs.hpp"
#include "commit/grain_metrics.hpp"
#include "delivery/stored_posts.hpp"
#include "message/program_types.hpp"
#include "post_workload.hpp"
#include "wallet.hpp"

namespace world_test {

namespace {

struct Wallets : Cluster {
    Wallets() : Cluster(1, one_node_under_memory_pressure()) {}

    static World::Settings one_node_under_memory_pressure()
    {
        static janus::detail::ProgramTypes const types{{&janus::detail::grain_type_of<Wallet>},
                                                       {&janus::detail::number_message}};
        World::Settings made = settings(1, "wake");
        made.faults.always = true;
        made.types = &types;
        return made;
    }
    janus::detail::Runtime& runtime() { return world.node(0).runtime(); }
    void pay(WalletMsg::Fate fate)
    {
        world.node(0).run([fate]() -> janus::Task<> {
            auto asking = Wallet::at(1).ask(WalletMsg{.other = 3, .fate = fate}.packed());
            janus::Result<void> const result = co_await asking;
            CHECK(result.is_ok());
        });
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
    for (auto const& [key, row] : wallets.world.store().rows()) {
        if (key.type == janus::actor_traits<Wallet>::name) {
            WalletState state;
            janus::detail::StoredPosts posts;
            janus::StateReader reader{std::string_view(row.bytes)};
            reader.read_field(janus::detail::StoredPosts::tag, posts);
            reader.read_record(state);
            CHECK(std::abs(state.balance) == 3);
            CHECK(posts.marks.len() == (state.balance > 0 ? 1 : 0));
        }
    }
    CHECK(wallets.finish() == "");
}

TEST_CASE("a metric shows the age of the oldest post that is being retried", "[cluster]")
{
    Wallets wallets;
    janus::detail::AgeMetric& metric =
        wallets.runtime().get<janus::detail::GrainMetrics>().oldest_post;
    metric.enable({});
    auto const age_after = [&](janus::Duration time) {
        wallets.pass(time);
        metric.update(janus::nanoseconds(wallets.runtime().clock().wall_nanoseconds()));
        return static_cast<int>(metric.values().series.at(0).value);
    };
    wallets.pay(WalletMsg::poisonous);
    CHECK(age_after(janus::milliseconds(2'500)) == 2);
    CHECK(age_after(janus::seconds(20)) == 0);
    CHECK(wallets.finish() == "");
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
