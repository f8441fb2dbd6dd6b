// Counts the requests that the purge and the backfill add to those of the grains.

#include <catch2.hpp>

#include <future>

#include "../../actors/actor/virtual_world.hpp"
#include "../../tools/sim/sample_cluster.hpp"
#include "codec/change_log.hpp"
#include "player.hpp"
#include "store/store_decorators.hpp"
#include "store/view/view_request.hpp"

template <> struct janus::actor_traits<players::Player<4>> : players::PlayerTraits {
    static constexpr std::string_view name = "game.Locked";
    static constexpr GrainView view{name, "locked", 1, players::player_columns,
                                    players::player_indexes};
};

namespace background_requests_test {

using namespace janus::detail;
using players::Player;

// The requests for the view of `game.Locked` always fail.
struct CountedStores final : janus::Stores {
    struct Store final : ForwardingStore, janus::StoreViews {
        explicit Store(CountedStores& of) : ForwardingStore(janus::open_memory_store()), counts(of)
        {}

        void commit(janus::StoreWrite write, Committed done) override
        {
            counts.appends += write.appends ? 1 : 0;
            bool const begins_log = !counts.was_append.exchange(write.appends) && write.appends;
            counts.logs += begins_log ? 1 : 0;
            counts.wrong_purge_times += write.purge_at.is_set() != begins_log ? 1 : 0;
            store_->commit(std::move(write), std::move(done));
        }
        void use_view(ViewRequest const& request, ViewUsed done) override
        {
            auto const is_locked = [](janus::GrainView const& view) {
                return view.type == "game.Locked";
            };
            auto const* const search = std::get_if<FindBacklogs>(&request.operation);
            bool const fails = search != nullptr ? std::ranges::any_of(search->views, is_locked)
                                                 : is_locked(request.view) && counts.is_failing;
            if (search != nullptr && fails) {
                counts.is_failing = true;
            }
            if (std::holds_alternative<UpdateSchema>(request.operation)) {
                if (!is_locked(request.view)) {
                    ++counts.other_schema_checks;
                } else if (fails && ++counts.failed_schema_checks == 3) {
                    counts.has_failed_often.set_value();
                }
            }
            if (fails) {
                return done({.failure = {"the table is locked."}});
            }
            store_->features().views->use_view(request, std::move(done));
        }
        bool is_shared() const override { return true; }
        janus::StoreFeatures features() override { return {.views = this}; }

        CountedStores& counts;
    };

    std::unique_ptr<janus::Store> open(std::string const&, std::string const&) override
    {
        return std::make_unique<Store>(*this);
    }

    std::atomic<int> appends{0};
    std::atomic<bool> was_append{false};
    std::atomic<int> logs{0};
    std::atomic<int> wrong_purge_times{0};
    std::atomic<int> other_schema_checks{0};
    std::atomic<int> failed_schema_checks{0};
    std::atomic<bool> is_failing{false}; // from the first search for backlogs on
    std::promise<void> has_failed_often;
    virtual_world::KeptLog log;
};

janus::Options two_worker_options()
{
    janus::Options options;
    options.workers = 2;
    options.store = "memory";
    return options;
}

// The purge of another process may clear the time after any snapshot, unnoticed by the owner.
TEST_CASE("a large state sets the time of its purge once for each change log", "[purge]")
{
    CountedStores stores;
    janus::ActorSystem system(
        two_worker_options(),
        {.log = &stores.log, .stores = &stores, .types = players::program<0>()});
    for (std::int64_t score = 1; score <= 300; ++score) {
        REQUIRE(system.run([=] { return players::tell_player<0>(2, score); }));
    }
    CHECK(stores.appends > 250);
    CHECK(stores.logs > 1);
    CHECK(stores.wrong_purge_times == 0);
}

TEST_CASE("a grain that is always committing also loses its change log in time", "[purge]")
{
    auto settings = world_test::Cluster::settings(2, "none");
    settings.types = players::program<0>();
    settings.options.purge_after = janus::seconds(4);
    world_test::Cluster sim(1, settings);
    REQUIRE(sim.world.run_until_stable());
    sim.world.run_for(janus::seconds(10)); // until the purge has begun
    sim.world.store().service_times.reply_delay = janus::milliseconds(200);
    REQUIRE(sim.world.node(0).run([] { return players::tell_player<0>(2, 1); }));
    janus::StoreKey const key{"game.Player", *encode_key(std::tuple{std::int64_t{2}})};
    auto const player = sim.world.node(0).grain<players::Player<0>>(std::int64_t{2});
    janus::Duration log_age;
    for (std::int64_t score = 2; score < 200; ++score) {
        player.send(score);
        sim.world.run_for(janus::milliseconds(50));
        bool const has_log = has_changes(sim.world.store().rows().at(key).bytes);
        log_age = has_log ? log_age + janus::milliseconds(50) : janus::Duration();
        REQUIRE(log_age <= janus::seconds(4));
    }
}

TEST_CASE("a type whose backfill fails makes the others check their schemas once", "[query]")
{
    static ProgramTypes const types{{&grain_type_of<Player<1>>, &grain_type_of<Player<4>>},
                                    {&number_message}};
    CountedStores stores;
    janus::ActorSystem system(two_worker_options(),
                              {.log = &stores.log, .stores = &stores, .types = &types});
    stores.has_failed_often.get_future().wait();
    CHECK(stores.other_schema_checks <= 3); // two of them belong to the start
}

} // namespace background_requests_test
