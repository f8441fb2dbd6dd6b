// Tests that grains with distant reminders need no cell, and how they fire when many are due.

#include <catch2.hpp>

#include "sample_grains.hpp"
#include "store/grain_thresholds.hpp"

namespace idle_reminders_test {

using janus::detail::GrainHost;
using wire_sample::PortMsg;

struct Record {
    std::int64_t fired = 0;
    std::int64_t max_delay_ms = 0;
    std::int64_t max_waiting = 0; // grains that had a cell, but had not fired
    std::map<janus::DeactivationReason, std::int64_t> deactivations;
} record;

// `Count` sets a reminder for a time in milliseconds since 1970.
class Sleeper {
public:
    explicit Sleeper(std::int64_t) {}

    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (;;) {
            PortMsg& message = co_await inbox.next();
            auto const at =
                janus::Timestamp::from_milliseconds(janus::as<PortMsg::Count>(message).by);
            janus::grain_remind("wake", at);
        }
    }
    void on_reminder(janus::String const&, janus::Timestamp at)
    {
        janus::detail::Cell& cell = janus::detail::current_cell();
        ++record.fired;
        record.max_delay_ms = std::max(record.max_delay_ms, wall_milliseconds(cell) - at.millis());
        record.max_waiting =
            std::max(record.max_waiting, host_of(*cell.runtime).cell_count() - record.fired);
    }
    void on_deactivate(janus::DeactivationReason reason) { ++record.deactivations[reason]; }

    template <class Archive> void serialize(Archive&, unsigned) {}
};

} // namespace idle_reminders_test

template <> struct janus::actor_traits<idle_reminders_test::Sleeper> {
    using message = wire_sample::PortMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr bool hibernates = true;
    static constexpr std::int64_t idle_timeout_ms = 20'000;
    static constexpr std::string_view name = "idle_reminders_test.Sleeper";
};

namespace idle_reminders_test {

// Each node behaves as if it had thousands of grains.
struct Sleepers : world_test::Grains {
    Sleepers(std::size_t nodes, std::int64_t grains, janus::Duration delay, bool is_sharded = false)
        : Grains(1, under_memory_pressure(nodes, is_sharded))
    {
        record = {};
        std::int64_t const due = clock.wall_nanoseconds() / 1'000'000 + delay.millis();
        for (std::int64_t key = 0; key < grains; ++key) {
            world.node(0).grain<Sleeper>(key).send(PortMsg::Count{due, {}});
        }
        pass(delay - janus::seconds(5));
    }
    static world_test::World::Settings under_memory_pressure(std::size_t nodes, bool is_sharded)
    {
        auto made = settings(nodes, "wake");
        made.faults.always = true;
        made.is_sharded = is_sharded;
        return made;
    }
    GrainHost& host(std::size_t node) { return host_of(world.node(node).runtime()); }
};

TEST_CASE("a grain needs no cell until its reminder is due, and fires on time", "[cluster]")
{
    std::size_t const nodes = GENERATE(1U, 2U);
    bool const is_inactive = GENERATE(false, true);
    CAPTURE(nodes, is_inactive);
    Sleepers sim(nodes, 8, janus::seconds(is_inactive ? 30 : 10));
    CHECK(sim.host(0).cell_count() + sim.host(nodes - 1).cell_count() == 0);
    CHECK(record.deactivations[janus::DeactivationReason::idle] == (is_inactive ? 8 : 0));
    CHECK(record.fired == 0);
    sim.pass(janus::seconds(8));
    CHECK(record.fired == 8);
    CHECK(record.max_delay_ms < 200); // the scan would be later
    CHECK(sim.finish() == "");
}

TEST_CASE("a drain deactivates idle grains with their hooks, and their reminders fire", "[cluster]")
{
    Sleepers sim(2, 8, janus::seconds(10));
    std::int64_t const hosted = std::ssize(sim.host(1).hibernating());
    REQUIRE(hosted > 0);
    sim.world.drain(1);
    sim.pass(janus::seconds(8));
    CHECK(sim.count(world_test::Member::left) == 1);
    CHECK(record.deactivations[janus::DeactivationReason::shutdown] == hosted);
    CHECK(record.deactivations.size() == 1);
    CHECK(record.fired == 8);
    CHECK(sim.finish() == "");
}

TEST_CASE("a dead worker of the store delays no reminder of another worker", "[cluster]")
{
    using janus::detail::StoreReach;
    constexpr std::int64_t grains = 60;
    Sleepers sim(3, grains, janus::seconds(10), true);
    janus::detail::ModelShards& shards = sim.world.store().shards();
    auto const unaffected = std::ranges::count_if(sim.world.store().rows(), [&](auto const& row) {
        return row.second.next_reminder.is_set() &&
               shards.worker_of(shards.part_of(row.first)) != 0;
    });
    REQUIRE((unaffected > 0 && unaffected < grains));
    auto const pending = [&] {
        return std::ranges::count_if(sim.world.store().rows(), [](auto const& row) {
            return row.second.next_reminder.is_set();
        });
    };
    shards.cut(shards.all_nodes, 0, janus::seconds(30),
               GENERATE(StoreReach::refused, StoreReach::ignored));
    sim.world.crash(1, true); // only the scan can find the reminders of this node
    sim.pass(janus::seconds(8));
    CHECK(pending() == grains - unaffected);
    sim.pass(janus::seconds(30));
    CHECK(pending() == 0);
    CHECK(sim.finish() == "");
}

TEST_CASE("grains whose reminders are due together get their cells in batches", "[cluster]")
{
    static std::int64_t const grains =
        8 * janus::detail::GrainThresholds::due_batch_size.as_signed();
    Sleepers sim(1, grains, janus::seconds(10));
    sim.pass(janus::seconds(8));
    CHECK(record.fired == grains);
    CHECK(record.max_waiting < grains / 2);
    CHECK(sim.finish() == "");
}

} // namespace idle_reminders_test
