// Tests a store that has several connections: to one server, or to the workers of a fixed map.

#include "../views/sample_view.hpp"
#include "postgresql_buckets.hpp"
#include "store/hashes.hpp"
#include "store/store_engine.hpp"

namespace postgresql_lanes_test {

using Catch::Matchers::ContainsSubstring;
using janus::CommitResult;
using janus::ListResult;
using janus::LoadResult;
using janus::Store;
using janus::StoreKey;
using janus::StoreStatus;
using namespace postgresql_clients;
using namespace store_calls;

constexpr char const* sessions_of_store =
    "(SELECT count(*) FROM pg_stat_activity WHERE usename = 'app')";

std::future<LoadResult> start_read(Store& store, StoreKey key)
{
    auto const promise = std::make_shared<std::promise<LoadResult>>();
    store.read(std::move(key), [promise](auto result) { promise->set_value(result); });
    return promise->get_future();
}

// A store whose first connection can be kept busy by a write, which fails in the end.
struct BusyStore {
    PostgresqlServer const server;
    std::string const url = url_of_plain_role(server);
    Person admin{server.url()};
    std::unique_ptr<Store> store = janus::open_store(url, "test");
    StoreKey const slow{"t", "slow"};
    StoreKey const filler{"t", "filler"};

    BusyStore()
    {
        load(*store, slow);
        server.tell("sql",
                    "CREATE TABLE busy (); GRANT SELECT ON busy TO app;"
                    " CREATE FUNCTION dawdle() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN"
                    " WHILE EXISTS (SELECT FROM busy) LOOP PERFORM pg_sleep(0.01); END LOOP;"
                    " RAISE check_violation; END'; CREATE TRIGGER dawdle BEFORE UPDATE ON"
                    " janus_grains FOR EACH ROW WHEN (NEW.key = 'slow') EXECUTE FUNCTION dawdle()");
    }
    std::future<CommitResult> fill_first_lane()
    {
        admin.sql("INSERT INTO busy DEFAULT VALUES");
        auto write = start_commit(*store, write_of(slow, 0, 1, "a"));
        admin.await("EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep')");
        for (int i = 0; i < 300; ++i) {
            store->read(filler, [](auto const&) {});
        }
        return write;
    }
    // Returns a row that has been loaded while the first lane is busy.
    StoreKey load_on_another_lane()
    {
        for (int i = 0; i < 500; ++i) {
            StoreKey const key{"t", std::to_string(i)};
            store->load(key, [](auto const&) {});
            if (start_read(*store, key).wait_for(std::chrono::milliseconds(20)) ==
                std::future_status::ready) {
                return key;
            }
        }
        FAIL("no request has overtaken the first lane");
        return {};
    }
};

TEST_CASE("a full connection to PostgreSQL holds up only the requests for its own keys", "[store]")
{
    BusyStore s;
    s.admin.await(sessions_of_store + std::string(" = 1"));
    auto slow_write = s.fill_first_lane();
    StoreKey const other = s.load_on_another_lane();
    auto follower = start_read(*s.store, s.slow);
    auto const flushed = std::make_shared<std::promise<void>>();
    s.store->flush([flushed](auto const&) { flushed->set_value(); });
    std::future<void> flush = flushed->get_future();
    CHECK(commit(*s.store, write_of(other, 0, 1, "a")).status == StoreStatus::done);
    CHECK((is_pending(slow_write) && is_pending(follower) && is_pending(flush)));

    // The standby lacks a write of the second lane. The first lane must not show that write.
    s.admin.sql("SET synchronous_commit = local");
    s.admin.reload("synchronous_standby_names", "absent");
    std::string const waiting = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    auto unreplicated = start_commit(*s.store, write_of(other, 1, 1, "b"));
    s.admin.await("EXISTS (SELECT " + waiting + ")");
    s.admin.sql("SELECT pg_terminate_backend(pid, 60000) " + waiting);
    CHECK(wait_for(std::move(unreplicated)).status == StoreStatus::unknown);
    auto reread = start_read(*s.store, other);
    s.admin.sql("DELETE FROM busy");
    s.admin.await("EXISTS (SELECT " + waiting + ")");
    CHECK(is_pending(reread));
    s.admin.reload("synchronous_standby_names", "");
    CHECK(wait_for(std::move(reread)).row.bytes == "b");
    CHECK(wait_for(std::move(follower)).status == StoreStatus::done);
}

TEST_CASE("extra connections to PostgreSQL leave half of a limit free", "[store]")
{
    BusyStore s;
    s.admin.sql("ALTER ROLE app CONNECTION LIMIT 3");
    std::string const ended = "(SELECT sessions FROM pg_stat_database WHERE datname = 'postgres')";
    std::uint64_t const before = s.admin.sql("SELECT " + ended);
    auto slow_write = s.fill_first_lane();
    auto waiting = start_read(*s.store, {"t", "k"});
    s.admin.await(ended + " > " + std::to_string(before) + " AND " + sessions_of_store + " = 1");
    s.admin.sql("DELETE FROM busy");
    CHECK(wait_for(std::move(waiting)).status == StoreStatus::done);
    CHECK(s.admin.sql(std::string("SELECT ") + sessions_of_store) == 1);
}

// Two members, each of which has a session for rows and a session for heartbeats.
struct TwoMembers {
    PostgresqlServer const server;
    std::string const url = url_of_plain_role(server);
    Person admin{server.url()};
    std::unique_ptr<Store> const other_store = janus::open_store(url, "test");
    std::unique_ptr<Store> const store = janus::open_store(url, "test");
    std::unique_ptr<janus::detail::MemberTable> const other_table = other_store->open_members();
    std::unique_ptr<janus::detail::MemberTable> const table = store->open_members();
    std::uint64_t const heartbeat_backend =
        admin.sql("SELECT pid::bigint FROM pg_stat_activity WHERE usename = 'app' ORDER BY "
                  "backend_start DESC");

    TwoMembers()
    {
        REQUIRE(heartbeat_failure() == "");
        REQUIRE(exchange_with(*other_table, {.heartbeat_node = 2}).heartbeats.size() == 2);
    }
    std::string heartbeat_failure() { return exchange_with(*table, {.heartbeat_node = 1}).failure; }
    void end_heartbeat_session(int connection_limit)
    {
        admin.sql("ALTER ROLE app CONNECTION LIMIT " + std::to_string(connection_limit));
        admin.sql("SELECT pg_terminate_backend(" + std::to_string(heartbeat_backend) + ", 60000)");
        REQUIRE(heartbeat_failure() != "");
    }
    static std::string view_failure(Store& store)
    {
        return sample_view::try_request(store,
                                        {sample_view::accounts, janus::detail::UpdateSchema{}})
            .failure.text;
    }
};

TEST_CASE("queries leave a connection to PostgreSQL for another member's heartbeat", "[store]")
{
    TwoMembers s;
    SECTION("the last connection is kept free")
    {
        s.end_heartbeat_session(4);
        REQUIRE_THAT(s.view_failure(*s.other_store), ContainsSubstring("Raise max_connections"));
        s.admin.await(sessions_of_store + std::string(" = 3"));
    }
    SECTION("a spare connection is used")
    {
        s.end_heartbeat_session(5);
        CHECK(s.view_failure(*s.other_store) == "");
    }
    CHECK(s.heartbeat_failure() == "");
}

TEST_CASE("a member gives up its connection to PostgreSQL for queries to send a heartbeat",
          "[store]")
{
    TwoMembers s;
    REQUIRE(s.view_failure(*s.store) == "");
    s.end_heartbeat_session(3);
    CHECK_THAT(s.heartbeat_failure(), ContainsSubstring("Raise max_connections"));
    s.admin.sql("ALTER ROLE app CONNECTION LIMIT 4");
    s.admin.await(sessions_of_store + std::string(" = 3"));
    CHECK(s.heartbeat_failure() == "");
}

TEMPLATE_TEST_CASE("writes to one row keep their order in a flood, and all are reported", "[store]",
                   PostgresqlServer, PostgresqlBuckets)
{
    constexpr unsigned rows = 1'500, rounds = 4;
    TestType provider;
    unsigned written = 0; // needs no lock, because callbacks never overlap
    auto store = provider.open();
    Store& closing = *store;
    load(*store, {"t", "first"}); // closing does not wait for the creation of a table
    for (unsigned row = 0; row < rows; ++row) {
        StoreKey const key{"t", std::to_string(row)};
        store->load(key, [&, key](LoadResult const&) {
            for (unsigned etag = 0; etag < rounds; ++etag) {
                closing.commit(write_of(key, etag, 1, "a"), [&](CommitResult const& result) {
                    written += result.status == StoreStatus::done ? 1 : 0;
                });
            }
        });
    }
    store.reset();
    CHECK(written == rows * rounds);
}

// The coordinator has the shards 0 and 1, and the worker has the others.
struct TwoServers {
    PostgresqlServer const coordinator;
    std::optional<PostgresqlServer> worker;

    TwoServers()
    {
        pretend_to_be_citus(coordinator);
        // Unlike Citus, the stand-in does not pass a new table on to the worker.
        load(*coordinator.open(), {"t", ""});
        coordinator.tell("sql", "TRUNCATE janus_grains");
        worker.emplace(&coordinator);
        worker->tell("sql", "UPDATE pg_dist_local_group SET groupid = 1");
        coordinator.tell("sql", "UPDATE pg_dist_node SET nodename = '" + worker->host() +
                                    "' WHERE groupid = 1");
        on_both("UPDATE pg_dist_placement SET groupid = 1 WHERE shardid >= 102");
    }
    void on_both(std::string const& sql) const
    {
        worker->tell("sql", sql);
        coordinator.tell("sql", sql);
    }
    static StoreKey key_in(std::size_t shard, std::string type = "t")
    {
        std::string key = "k";
        while (janus::detail::shard_of(key, 4) != shard) {
            key += 'k';
        }
        return {std::move(type), key};
    }
};

// The worker learns of the move first, so the store's map is outdated.
void moved_shard_is_written_only_on_its_new_server(TwoServers const& s, Store& store)
{
    StoreKey const key = s.key_in(3);
    s.worker->tell("sql", "UPDATE pg_dist_placement SET groupid = 0 WHERE shardid = 103");
    store.load(key, [](auto const&) {});
    auto first = start_commit(store, write_of(key, 0, 1, "a"));
    CHECK(load(store, s.key_in(2)).status == StoreStatus::done);
    auto second = start_commit(store, write_of(key, 1, 1, "b"));
    CHECK(is_pending(first));
    s.coordinator.tell("sql", "UPDATE pg_dist_placement SET groupid = 0 WHERE shardid = 103");
    CHECK(wait_for(std::move(first)).status == StoreStatus::done);
    CHECK(wait_for(std::move(second)).status == StoreStatus::done);
    CHECK(Person(s.worker->url()).sql("SELECT count(*) FROM janus_grains WHERE etag > 0") == 0);
    CHECK(Person(s.coordinator.url()).sql("SELECT max(etag) FROM janus_grains") == 2);
}

void internal_error_has_an_unknown_outcome(TwoServers const& s, Store& store)
{
    s.worker->tell("sql", "CREATE FUNCTION lost() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE"
                          " internal_error; END'; CREATE TRIGGER lost BEFORE UPDATE ON janus_grains"
                          " FOR EACH ROW EXECUTE FUNCTION lost()");
    CommitResult const result = commit(store, write_of(s.key_in(2), 0, 1, "a"));
    CHECK((result.status == StoreStatus::unknown && !result.failure.is_row_specific));
    s.worker->tell("sql", "DROP TRIGGER lost ON janus_grains");
}

void read_shows_only_what_the_standby_has(TwoServers const& s)
{
    Person admin(s.worker->url());
    std::string const waiting = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    admin.reload("synchronous_standby_names", "absent");
    auto const reader = s.coordinator.open();
    admin.sql("SET synchronous_commit = local"); // like a commit whose wait was cancelled
    admin.sql("UPDATE janus_grains SET owner = " + std::to_string(reader->owner()));
    auto read = start_read(*reader, s.key_in(2));
    admin.await("EXISTS (SELECT " + waiting + ")");
    CHECK(is_pending(read));
    admin.reload("synchronous_standby_names", "");
    CHECK(wait_for(std::move(read)).row.owner == reader->owner());
}

void export_fails_after_a_move(TwoServers const& s)
{
    auto const [engine, address] = janus::detail::parse_store_address(s.coordinator.url());
    auto const move_shard = [&](janus::StoreKey const&, janus::StoreRow const&) {
        s.on_both("UPDATE pg_dist_placement SET groupid = 1 WHERE shardid = 101");
    };
    CHECK_THROWS_WITH(engine.export_in_order(address, {move_shard, {}}),
                      ContainsSubstring("a shard has moved"));
}

void unsafe_setups_are_refused(TwoServers const& s)
{
    CHECK_THROWS_WITH(s.worker->open(), ContainsSubstring("Name the coordinator"));
    s.worker->tell("sql", "SELECT FROM pg_create_physical_replication_slot('standby')");
    CHECK_THROWS_WITH(s.coordinator.open(), ContainsSubstring(s.worker->host()) &&
                                                ContainsSubstring("commits do not wait for it"));
    s.worker->tell("sql", "SELECT FROM pg_drop_replication_slot('standby')");
    s.coordinator.tell("sql", "UPDATE pg_dist_partition SET partkey = 'key'");
    CHECK_THROWS_WITH(s.coordinator.open(), ContainsSubstring("changed by hand"));
    s.coordinator.tell("sql", "UPDATE pg_dist_partition SET partkey = 'bucket'");
    s.worker->tell("sql",
                   "CREATE OR REPLACE FUNCTION citus_version() RETURNS text RETURN 'Citus 15.0.0'");
    CHECK_THROWS_WITH(s.coordinator.open(), ContainsSubstring("it runs Citus 15.0.0, but"));
    s.worker->tell("sql", "ALTER ROLE janus SET janus.allow_untested_citus = on");
    CHECK_NOTHROW(s.coordinator.open());
}

void dead_worker_fails_only_its_own_shards(TwoServers const& s)
{
    s.worker->tell("kill");
    AwaitedLog log;
    auto const store = s.coordinator.open();
    store->features().diagnosis->set_log(log);
    CHECK(log.await("the worker " + s.worker->host()));
    CHECK_THAT(load(*store, s.key_in(2)).failure.text,
               ContainsSubstring("the worker " + s.worker->host()));
    CHECK(load(*store, s.key_in(0)).status == StoreStatus::done);
    CHECK(load(*store, s.key_in(2, "@schema")).status == StoreStatus::done);
    CHECK(result_of<ListResult>(*store, &Store::list_type, StoreKey{"@schema", ""}, 1U).status ==
          StoreStatus::done);
    CHECK(result_of<ListResult>(*store, &Store::due_in_shard, 0U, 0, 1, 1U).status ==
          StoreStatus::done);
    CHECK(result_of<ListResult>(*store, &Store::list, StoreKey{}, 1U).status ==
          StoreStatus::unavailable);
    CHECK(exchange_with(*store->open_members(), {.heartbeat_node = 1}).failure == "");
    s.worker->tell("start");
    CHECK(load(*store, s.key_in(1)).status == StoreStatus::done);
}

TEST_CASE("a store on two PostgreSQL servers follows their map, and outlives a worker", "[store]")
{
    TwoServers const servers;
    {
        auto const store = servers.coordinator.open();
        moved_shard_is_written_only_on_its_new_server(servers, *store);
        internal_error_has_an_unknown_outcome(servers, *store);
    }
    read_shows_only_what_the_standby_has(servers);
    export_fails_after_a_move(servers);
    unsafe_setups_are_refused(servers);
    dead_worker_fails_only_its_own_shards(servers);
}

TEST_CASE("the shard of a key never changes, and keys spread evenly", "[store]")
{
    CHECK(janus::detail::shard_of("ann", 32) == 27);
    std::array<int, 32> counts{};
    for (int number = 0; number < 32'000; ++number) {
        ++counts[janus::detail::shard_of("user-" + std::to_string(number), counts.size())];
    }
    CHECK(std::ranges::min(counts) > 850);
    CHECK(std::ranges::max(counts) < 1'150);
}

} // namespace postgresql_lanes_test
