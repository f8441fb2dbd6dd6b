// Tests how a PostgreSQL store deals with restored and edited tables; see
// docs/internals/restores.md. tests/system/cluster/restored_database.py has the cases that end a
// process.

#include <catch2.hpp>
#include <fmt/format.h>

#include "postgresql/postgresql_store.hpp"
#include "postgresql/schema.hpp"
#include "postgresql_buckets.hpp"

namespace postgresql_restores_test {

using Catch::Matchers::ContainsSubstring;
using janus::StoreKey;
using janus::StoreStatus;
using postgresql_clients::Person;
using namespace store_calls;

TEST_CASE("a process removes its counter, and those that are a week old", "[store]")
{
    PostgresqlServer const server;
    Person admin(server.url());
    postgresql_clients::AwaitedLog log;
    auto store = server.open();
    admin.sql("INSERT INTO janus_processes VALUES (6, 1, now() - interval '6 days'),"
              " (8, 1, now() - interval '8 days')");
    store->features().diagnosis->exit_when_replaced(log);
    load(*store, {"t", "k"});
    CHECK(admin.sql("SELECT count(*) FROM janus_processes") == 2);
    store.reset();
    CHECK(admin.sql("SELECT sum(id)::bigint FROM janus_processes") == 6);
}

TEST_CASE("a locked counter stops no write", "[store]")
{
    PostgresqlServer const server;
    Person admin(server.url()), observer(server.url());
    postgresql_clients::AwaitedLog log;
    auto const store = server.open();
    store->features().diagnosis->exit_when_replaced(log);
    load(*store, {"t", "k"});
    admin.begin("LOCK janus_processes");
    observer.await("count(*) FROM pg_locks WHERE NOT granted");
    CHECK(commit(*store, write_of({"t", "k"}, 0, 1, "a")).status == StoreStatus::done);

    // The first request after the lock is preceded by a check.
    std::uint64_t const count = admin.sql("SELECT count FROM janus_processes");
    admin.sql("COMMIT");
    load(*store, {"t", "next"});
    CHECK(admin.sql("SELECT count FROM janus_processes") > count);
}

TEMPLATE_TEST_CASE("a grain whose row was deleted by hand starts anew", "[store]", PostgresqlServer,
                   PostgresqlBuckets)
{
    TestType const server;
    StoreKey const key{"t", "k"};
    auto store = server.open();
    load(*store, key);
    REQUIRE(commit(*store, write_of(key, 0, 1, "a")).status == StoreStatus::done);
    janus::StoreWrite change = write_of(key, 1, 1, "b");
    change.appends = true;
    REQUIRE(commit(*store, change).status == StoreStatus::done);

    Person(server.url()).sql("DELETE FROM janus_grains WHERE type = 't'");
    store = server.open();
    janus::StoreRow const row = load(*store, key).row;
    CHECK(!row.has_state);
    CHECK(row.checksum == 0);
    REQUIRE(commit(*store, write_of(key, 0, 1, "new")).status == StoreStatus::done);
    CHECK(load(*store, key).row.bytes == "new");
}

TEST_CASE("a store without its format is used only if it has no grains", "[store]")
{
    PostgresqlServer const server;
    Person admin(server.url());
    load(*server.open(), {"t", "k"});
    admin.sql("TRUNCATE janus_format");
    CHECK_THROWS_WITH(server.open(), ContainsSubstring("begin again"));
    admin.sql("TRUNCATE janus_grains, janus_changes, janus_processes, janus_types");
    CHECK(load(*server.open(), {"t", "k"}).status == StoreStatus::done);
}

TEST_CASE("a store is refused until pg_restore has finished each of its tables", "[store]")
{
    PostgresqlServer const server;
    Person admin(server.url());
    load(*server.open(), {"t", "k"});
    for (std::string const& table :
         {janus::detail::table_of_type("t"), std::string("janus_changes")}) {
        admin.sql(fmt::format("ALTER TABLE {0} DROP CONSTRAINT {0}_pkey", table));
        CHECK_THROWS_WITH(server.open(), ContainsSubstring("unfinished, because " + table));
        admin.sql(fmt::format("ALTER TABLE {} ADD PRIMARY KEY (type, key, etag)", table));
    }
}

TEMPLATE_TEST_CASE("the first claim after the mark of a restore is refused", "[store]",
                   PostgresqlServer, PostgresqlBuckets)
{
    TestType const server;
    Person admin(server.url());
    postgresql_clients::AwaitedLog log;
    auto const store = server.open();
    store->features().diagnosis->exit_when_replaced(log);
    StoreKey const active{"t", "active"}, missing{"t", "missing"};
    load(*store, active);
    admin.sql("UPDATE janus_format SET restore = 7");
    CHECK_THAT(load(*store, missing).failure.text, ContainsSubstring("restore is unfinished"));
    CHECK(admin.sql("SELECT count(*) FROM janus_grains WHERE type = 't'") == 1);
    CHECK(commit(*store, write_of(active, 0, 1, "a")).status == StoreStatus::done);
    admin.sql("UPDATE janus_format SET restore = 0");
    CHECK(load(*store, missing).status == StoreStatus::done);
}

TEST_CASE("a copy of the coordinator is refused, and so are missing buckets", "[store]")
{
    PostgresqlServer const coordinator;
    pretend_to_be_citus(coordinator);
    coordinator.open();
    PostgresqlServer const copy(&coordinator);
    CHECK_THROWS_WITH(copy.open(), ContainsSubstring("may be a copy of the coordinator"));

    copy.tell("sql", "UPDATE pg_dist_node SET nodename = '" + copy.host() + "' WHERE groupid = 0");
    copy.tell("sql", "UPDATE pg_dist_placement SET groupid = 1");
    coordinator.tell("sql", "UPDATE pg_dist_local_group SET groupid = 1");
    CHECK_THROWS_WITH(copy.open(), ContainsSubstring("it belongs to the coordinator"));

    copy.tell("sql", "DELETE FROM janus_buckets WHERE shard = 3");
    CHECK_THROWS_WITH(copy.open(), ContainsSubstring("janus_buckets does not have"));
}

// No saved store has buckets, so this test sets a new one back to the tables of format 7.
TEMPLATE_TEST_CASE("a store of format 7 with buckets is read, and then migrated", "[store]",
                   PostgresqlBuckets)
{
    TestType const provider;
    StoreKey const grain{"t", "k"};
    {
        auto const store = provider.open();
        commit(*store, write_of(grain, 0, load(*store, grain).row.epoch, "state"));
    }
    Person owner(provider.url());
    for (char const* const statement :
         {"DROP TABLE janus_catalog_processes",
          "ALTER TABLE janus_processes RENAME TO janus_writes",
          "ALTER TABLE janus_writes DROP id, DROP raised_at",
          "ALTER TABLE janus_writes ADD type text, ADD key bytea, ADD former_writers bytea,"
          " ADD writer bigint",
          "ALTER TABLE janus_writes ADD PRIMARY KEY (type, key, bucket)",
          "CREATE TABLE janus_catalog_writes (type text, key bytea, former_writers bytea,"
          " writer bigint, count bigint, PRIMARY KEY (type, key))",
          "CREATE TABLE janus_keys ()", "CREATE TABLE janus_catalog_keys ()",
          "ALTER TABLE janus_buckets ADD type text, ADD slot bigint, ADD count bigint",
          "INSERT INTO janus_catalog (type, key, owner) VALUES ('@quarantine' || chr(1), '', 0)",
          "UPDATE janus_format SET version = 7"}) {
        owner.sql(statement);
    }
    auto reader = janus::detail::open_postgresql_for_reading(provider.url());
    CHECK(result_of<janus::LoadResult>(*reader, &janus::Store::read, janus::StoreRead{grain})
              .row.bytes == "state");
    reader.reset();
    CHECK(owner.sql("SELECT version FROM janus_format") == 7);

    postgresql_clients::AwaitedLog log;
    auto const store = provider.open();
    store->features().diagnosis->exit_when_replaced(log); // raises the counters
    CHECK(load(*store, grain).row.bytes == "state");
    CHECK(owner.sql("SELECT version FROM janus_format") == janus::detail::store_format);
    CHECK(owner.sql("SELECT count(*) FROM janus_catalog WHERE right(type, 1) = chr(1)") == 0);
}

} // namespace postgresql_restores_test
