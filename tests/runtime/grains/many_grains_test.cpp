// Tests large numbers of grains: idle grains hibernate, and the names of inactive grains are moved
// to a file.

#include <catch2.hpp>

#include <thread>

#include "../stores/file_size_limit.hpp"
#include "../tools/sim/sample_cluster.hpp"
#include "activation/grain_host.hpp"
#include "sample_grains.hpp"
#include "seams/interrupts.hpp"

namespace many_grains {

using sample::Account;
using sample::AccountMsg;

bool has_cell(janus::ActorRef<AccountMsg> const& grain)
{
    return grain.address().cell->generation == grain.address().generation;
}

TEST_CASE("a grain that hibernates keeps what is not stored, and its idle time-out", "[grain]")
{
    auto settings = world_test::Cluster::settings(1, "wake");
    settings.faults.always = true;
    world_test::Cluster sim(1, settings);
    int const ended = sample::hooks.deactivated;
    auto const visitor = sim.world.node(0).grain<sample::Visitor>(1, "a");
    CHECK(visitor.ask_blocking(AccountMsg::Balance{}).unwrap() == 1);
    sim.pass(janus::milliseconds(20));
    CHECK(!has_cell(visitor));
    CHECK(sample::hooks.deactivated == ended);
    SECTION("a message resumes it")
    {
        CHECK(visitor.ask_blocking(AccountMsg::Balance{}).unwrap() == 2);
    }
    SECTION("it falls asleep in time")
    {
        sim.pass(janus::milliseconds(20));
        CHECK(sample::hooks.deactivated == ended + 1);
    }
    SECTION("it can be killed")
    {
        visitor.kill();
        sim.pass(janus::milliseconds(1));
        CHECK(visitor.ask_blocking(AccountMsg::Balance{}).unwrap() == 1);
    }
}

TEST_CASE("each of many grains gets all its messages and runs each hook once", "[grain]")
{
    constexpr int grains = 3'000;
    int const begun = sample::hooks.activated, ended = sample::hooks.deactivated;
    janus::Options options = sample::options_with("memory");
    options.shutdown = janus::seconds(60);
    janus::ActorSystem system(options);
    auto const deposit = [&] {
        for (int i = 0; i < grains; ++i) {
            system.grain<Account>(janus::to_text(i)).send(AccountMsg::Deposit{1});
        }
    };
    std::thread other(deposit);
    deposit();
    other.join();
    for (int i = 0; i < grains; ++i) {
        auto const account = system.grain<Account>(janus::to_text(i));
        REQUIRE(account.ask_blocking(AccountMsg::Balance{}, janus::seconds(60)).unwrap() == 2);
    }
    system.stop();
    CHECK(sample::hooks.activated == begun + grains);
    CHECK(sample::hooks.deactivated == ended + grains);
}

TEST_CASE("names of inactive grains take bounded memory and survive a full disk", "[grain]")
{
    using janus::detail::NameTable;
    janus::detail::NameArchive archive;
    NameTable table(archive, 3);
    auto const& type = janus::detail::grain_type<Account>();
    std::vector<std::uint32_t> generations;
    auto const add = [&](int count) {
        while (count-- > 0) {
            generations.push_back(table.find(type, std::to_string(generations.size())).generation);
        }
    };
    add(300);
    {
        janus::detail::survive_file_size_limit();
        FileSizeLimit const limit(65'536);
        add(3'000);
    }
    CHECK(table.records().size() > janus::detail::GrainThresholds::max_inactive_names());
    add(3'000);
    for (std::size_t i = 0; i < generations.size(); i += 2) {
        REQUIRE(table.find(generations[i]).key == std::to_string(i));
        REQUIRE(table.find(type, std::to_string(i + 1)).generation == generations[i + 1]);
    }
    CHECK(table.records().size() <= janus::detail::GrainThresholds::max_inactive_names());
}

TEST_CASE("a full shard passes names on, and a process with only full shards ends in order",
          "[grain]")
{
    using janus::detail::NameTable;
    world_test::Cluster sim(1, 1);
    janus::ActorSystem& system = sim.world.node(0);
    auto const generation_of = [&](std::uint32_t key) {
        return system.grain<Account>(janus::to_text(key)).address().generation;
    };
    std::uint32_t const limit = std::exchange(NameTable::max_names, 2);
    std::vector<std::uint32_t> generations;
    while (system.exit_code() == 0 && generations.size() < 1'000) {
        generations.push_back(generation_of(static_cast<std::uint32_t>(generations.size())));
    }
    CHECK(generations.size() == 2 * NameTable::shards + 1);
    CHECK(sim.log.has("must be started again"));
    for (std::uint32_t key = 0; key < generations.size(); ++key) {
        CHECK(generation_of(key) == generations[key]);
    }
    NameTable::max_names = limit;
}

TEST_CASE("a key that would not fit into a frame is refused", "[grain]")
{
    world_test::Cluster sim(1, 1);
    janus::String const key(std::string(janus::detail::max_grain_key_bytes, 'x'));
    CHECK_THROWS_AS(sim.world.node(0).grain<Account>(key), janus::Panic);
}

} // namespace many_grains
