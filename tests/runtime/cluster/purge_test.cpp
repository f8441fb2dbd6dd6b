// Tests the deletion of rows in simulated clusters. tests/system/cluster/purge.py uses real stores.

#include <catch2.hpp>

#include <janus/grain.hpp>

#include "../libs/posts/delivery_ask.hpp"
#include "../tools/sim/sample_cluster.hpp"
#include "commit/grain_bugs.hpp"
#include "delivery/stored_posts.hpp"
#include "message/runtime.hpp"
#include "store/purging.hpp"
#include "store/runtime_rows.hpp"

namespace purge_test {

// A parcel travels from the source through two relays to the sink. The relays erase themselves.
enum Stop : std::int64_t { source, first_relay, second_relay, sink };
enum Command : std::int64_t { parcel, count_one, erase_state, post_to_itself };

struct Depot {
    explicit Depot(std::int64_t its_key) : key(its_key) {}
    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox);
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("count", count);
    }

    std::int64_t const key;
    std::int64_t count = 0;
};

} // namespace purge_test

template <> struct janus::actor_traits<purge_test::Depot> {
    using message = std::int64_t;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "purge.Depot";
    static constexpr bool posts = true;
    static constexpr std::int64_t idle_timeout_ms = 5'000;
};

namespace purge_test {

namespace {

using janus::seconds;
using janus::detail::PlantedBug;
using janus::detail::PostDelivery;

janus::StoreKey row_key(std::int64_t stop)
{
    return {"purge.Depot", *janus::detail::encode_key(std::tuple{stop})};
}

janus::detail::Address depot_at(std::int64_t stop)
{
    return janus::detail::find_grain(janus::detail::current_runtime(),
                                     janus::detail::grain_type_of<Depot>, row_key(stop).key);
}

template <class Message> janus::Task<bool> ask_depot(std::int64_t stop, Message message)
{
    auto asking = janus::ActorRef<Message>(depot_at(stop)).ask(std::move(message));
    auto const result = co_await asking;
    co_return result.is_ok();
}

struct Depots : world_test::Cluster {
    Depots(std::uint64_t seed, std::string_view faults, std::optional<PlantedBug> bug = {})
        : Cluster(seed, with_short_period(settings(3, faults, bug)))
    {}

    static world_test::World::Settings with_short_period(world_test::World::Settings made)
    {
        static janus::detail::ProgramTypes const types{{&janus::detail::grain_type_of<Depot>},
                                                       {&janus::detail::number_message}};
        made.types = &types;
        made.options.purge_after = seconds(1);
        made.may_end_first_node = true;
        return made;
    }

    template <class Message = std::int64_t>
    bool ask(Stop stop, std::type_identity_t<Message> message)
    {
        return world.node(world.living().front()).run([&] { return ask_depot(stop, message); });
    }
    bool has_row(Stop stop) { return world.store().rows().contains(row_key(stop)); }
    janus::StoreRow& row(Stop stop) { return world.store().rows().at(row_key(stop)); }
    std::int64_t count_of(Stop stop)
    {
        Depot state(stop);
        janus::StateReader reader(std::string_view(row(stop).bytes), janus::Unknown::skip);
        reader.read_record(state);
        return state.count;
    }
    PostDelivery copy_delivery_of_source()
    {
        janus::StoreRow copy = row(source);
        auto const posts = janus::detail::load_posts(copy).unwrap();
        auto const [number, post] = posts.outbox.last().unwrap();
        janus::Bytes const key{std::string_view(row_key(source).key)};
        PostDelivery delivery{{janus::String(row_key(source).type), key}, posts.clock};
        delivery.posts.push(janus::detail::DeliveredPost::of(number, post));
        return delivery;
    }

    // The first parcel is delivered again by the source's next host, long after it was handled, and
    // once more after the relays were deleted. The second one needs their clocks to start again.
    std::string send_parcels(janus::Duration jump_after_deletion = {})
    {
        // Only a sender that has posted recently leaves a handled post in its outbox for a second.
        REQUIRE(ask(source, post_to_itself));
        REQUIRE(ask(source, parcel));
        PostDelivery const late = copy_delivery_of_source();
        world.store().lock_row(row_key(source), seconds(20));
        world.run_for(seconds(1));
        world.crash(row(source).owner - 1);
        world.run_for(seconds(105)); // for a minute, the rows fence the lost node's writes
        if (has_row(first_relay) || has_row(second_relay)) {
            return "a row stays";
        }
        bool const jumps = jump_after_deletion != janus::Duration();
        if (jumps) {
            move_all_clocks(jump_after_deletion);
        }
        REQUIRE(ask<PostDelivery>(first_relay, late));
        if (jumps && has_row(first_relay) && row(first_relay).etag != 0) {
            return "the late copy was handled";
        }
        REQUIRE(ask(source, parcel));
        world.run_for(seconds(5));
        std::int64_t const arrived = count_of(sink);
        if (arrived != 2) {
            return std::to_string(arrived) + " parcels have arrived";
        }
        std::string const violation = finish();
        return jumps ? "" : violation; // the simulator objects to the wrong times
    }

    void move_all_clocks(janus::Duration jump)
    {
        world.store().step_clock(jump);
        for (std::size_t const node : world.living()) {
            world.set_clock_error(node, jump);
        }
        world.run_for(seconds(3));
    }

    std::string use_after_erasing()
    {
        REQUIRE((ask(sink, count_one) && ask(sink, erase_state)));
        world.run_for(seconds(4));
        return ask(sink, count_one) ? finish() : "a write fails";
    }
};

} // namespace

janus::Behaviour Depot::run(janus::Mailbox<std::int64_t>& inbox)
{
    for (;;) {
        std::int64_t const command = co_await inbox.next();
        ++count;
        if (command == parcel && key != sink) {
            janus::GrainRef<std::int64_t>(janus::ActorRef<std::int64_t>(depot_at(key + 1)))
                .post(std::int64_t{parcel});
        }
        if (command == post_to_itself) {
            janus::GrainRef<std::int64_t>(janus::ActorRef<std::int64_t>(depot_at(key)))
                .post(std::int64_t{count_one});
        }
        if (command == erase_state || key == first_relay || key == second_relay) {
            janus::grain_erase();
        }
    }
}

TEST_CASE("the purge neither repeats nor loses a post, and spares active grains",
          "[cluster][purge]")
{
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
        CAPTURE(seed);
        CHECK(Depots(seed, "wake,late").send_parcels() == "");
        CHECK(Depots(seed, "wake,late").use_after_erasing() == "");
    }
}

TEST_CASE("no post is repeated or lost after all clocks have jumped back", "[cluster][purge]")
{
    CHECK(Depots(1, "none").send_parcels(janus::hours(-3)) == "");
}

TEST_CASE("the simulator finds the planted bugs of the purge", "[cluster][purge]")
{
    namespace bugs = janus::detail::bugs;
    if (!janus::detail::has_planted_bugs) {
        WARN("skipped: this build has no planted bugs");
        return;
    }
    // Most seeds find this bug, but not all.
    std::string found;
    for (std::uint64_t seed = 1; seed <= 4 && found.empty(); ++seed) {
        found = Depots(seed, "none", bugs::purges_needed_mark).send_parcels();
    }
    CHECK(found == "3 parcels have arrived");
    CHECK(Depots(1, "none", bugs::ignores_purge_horizon).send_parcels() ==
          "3 parcels have arrived");
    CHECK(Depots(1, "none", bugs::purges_active_grain).use_after_erasing() == "a write fails");
}

TEST_CASE("the purge pauses while the store holds many of its requests", "[cluster][purge]")
{
    Depots depots(1, "none");
    janus::detail::ModelStore& store = depots.world.store();
    auto const add_row = [&](std::int64_t key, std::size_t size) {
        store.rows()[row_key(key)] = {.bytes = std::string(size, 'x'), .epoch = 1, .owner = 99};
    };
    constexpr std::int64_t first_locked = 10;
    for (std::int64_t key = first_locked; key < first_locked + 4; ++key) {
        add_row(key, std::size_t{16} << 20);
        store.lock_row(row_key(key), seconds(100));
    }
    depots.world.run_for(seconds(5));
    add_row(sink, 0);
    depots.world.run_for(seconds(90));
    CHECK(depots.has_row(sink));
    depots.world.run_for(seconds(60));
    CHECK(!depots.has_row(sink));
    CHECK(!store.rows().contains(row_key(first_locked)));
    CHECK(depots.finish() == "");
}

TEST_CASE("the purge keeps a row that has only the viewers of a room", "[cluster][purge]")
{
    Depots depots(1, "none");
    for (Stop const stop : {source, sink}) {
        janus::StoreRow row{.has_state = true, .bytes = {}, .etag = 1, .epoch = 1, .owner = 99};
        row.purge_at = janus::detail::purge_at_once;
        janus::detail::append_counted_field(
            row.bytes, janus::detail::field_tag(stop == sink ? "@viewers" : "@other"), "");
        depots.world.store().rows()[row_key(stop)] = row;
    }
    depots.world.run_for(seconds(10));
    CHECK(!depots.has_row(source));
    CHECK(depots.has_row(sink));
    CHECK(depots.finish() == "");
}

TEST_CASE("the claims and sessions of dead nodes are purged", "[cluster][purge]")
{
    Depots depots(1, "none");
    using janus::detail::CopyLocation;
    constexpr std::uint64_t dead_node = 99;
    janus::StoreKey const session{"@session", "purge.Depot " + row_key(sink).key};
    janus::detail::ModelStore& store = depots.world.store();
    store.rows()[row_key(sink)] = {.bytes = {}, .epoch = 1, .owner = dead_node};
    store.rows()[session] = {.has_state = true,
                             .bytes = janus::encode(CopyLocation{7, dead_node}).unwrap(),
                             .etag = 1,
                             .revision = 1,
                             .owner = dead_node,
                             .purge_at = janus::detail::purge_at_once};
    depots.world.run_for(seconds(5));
    CHECK(!depots.has_row(sink));
    janus::StoreRow& row = store.rows().at(session);
    CopyLocation location = CopyLocation::in(row);
    CHECK(location.copy == 7); // a node with a copy still has time to take the session over
    REQUIRE(location.orphaned_at != 0);
    location.orphaned_at -= janus::minutes(30).millis();
    row.bytes = janus::encode(location).unwrap();
    row.purge_at = janus::detail::purge_at_once;
    depots.world.run_for(seconds(5));
    CHECK(!store.rows().contains(session));
    CHECK(depots.finish() == "");
}

} // namespace purge_test
