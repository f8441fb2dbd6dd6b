// Tests the record of writes in a PostgreSQL store; see docs/internals/restores.md. The damage to
// whole tables under a program is tested by tests/system/cluster/damaged_tables.py.

#include <catch2.hpp>

#include "postgresql/write_marks.hpp"
#include "postgresql_buckets.hpp"
#include "store/purging.hpp"
#include "store/writer_history.hpp"

namespace write_marks_test {

using Catch::Matchers::ContainsSubstring;
using janus::StoreKey;
using janus::StoreStatus;
using postgresql_clients::Person;
using namespace store_calls;

TEST_CASE("a history shows how far each writer has got", "[store]")
{
    using janus::detail::count_reached_by;
    using janus::detail::with_new_writer;
    std::string history = with_new_writer(with_new_writer("", 0, 1), 100, 2);
    CHECK(count_reached_by(1, history) == 100);
    CHECK(count_reached_by(3, history) == 0);
    for (std::uint64_t writer = 3; writer < 100; ++writer) {
        history = with_new_writer(history, 100 + writer, writer);
    }
    CHECK(history.size() == janus::detail::max_writer_history_bytes);
    CHECK(count_reached_by(98, history) == 199);
    CHECK(count_reached_by(1, history) >= 100);
    CHECK(count_reached_by(1, history) < 199);
}

TEST_CASE("processes reuse the marks of PostgreSQL, and only writes raise them", "[store]")
{
    PostgresqlServer const server;
    Person admin(server.url());
    std::uint64_t etag = 0;
    StoreKey const key{"t", "k"};
    for (int process = 0; process < 3; ++process) {
        auto const store = server.open();
        std::uint64_t const epoch = load(*store, key).row.epoch;
        for (int write = 0; write < 100; ++write) {
            REQUIRE(commit(*store, write_of(key, etag++, epoch, "a")).status == StoreStatus::done);
            store->read(key, [](janus::LoadResult const&) {});
        }
    }
    CHECK(admin.sql("SELECT count(*) FROM janus_writes") == 1);
    CHECK(admin.sql("SELECT count FROM janus_writes") == 303);
    CHECK(admin.sql("SELECT count(*) FROM janus_grains") == 2);

    auto const store = server.open();
    admin.sql("TRUNCATE janus_grains");
    CHECK_THAT(load(*store, key).failure.text, ContainsSubstring("lacks writes"));
    CHECK_THROWS_WITH(server.open(), ContainsSubstring("DELETE FROM janus_writes"));
    admin.sql("DELETE FROM janus_writes WHERE type = 't'");
    CHECK(load(*server.open(), key).status == StoreStatus::done);
}

TEST_CASE("a table from another store is refused, however often it was written", "[store]")
{
    PostgresqlServer const server;
    Person admin(server.url());
    admin.sql("CREATE SCHEMA other");
    auto const other = janus::open_store(server.url() + "&options=-csearch_path%3Dother", "test");
    load(*server.open(), {"t", "own"});
    for (char const* const key : {"as often", "more often"}) {
        load(*other, {"t", key});
        admin.sql("TRUNCATE janus_grains");
        admin.sql("INSERT INTO janus_grains TABLE other.janus_grains");
        CHECK_THROWS_WITH(server.open(), ContainsSubstring("lacks writes"));
    }
}

TEST_CASE("a session notices at once a copy that lacks only the writes of another", "[store]")
{
    PostgresqlServer const server;
    Person admin(server.url());
    auto const busy = server.open();
    auto const other = server.open();
    StoreKey const key{"t", "k"};
    load(*other, key);
    load(*busy, {"t", "own"});
    admin.sql("CREATE TABLE rows AS TABLE janus_grains");
    REQUIRE(commit(*other, write_of(key, 0, 1, "a")).status == StoreStatus::done);
    admin.sql("TRUNCATE janus_grains");
    admin.sql("INSERT INTO janus_grains TABLE rows");
    CHECK_THAT(load(*busy, {"t", "next"}).failure.text, ContainsSubstring("lacks writes"));
}

TEMPLATE_TEST_CASE("a grain whose row was deleted by hand is damaged, and not new", "[store]",
                   PostgresqlServer, PostgresqlBuckets)
{
    TestType const server;
    Person admin(server.url());
    auto const store = server.open();
    auto const read = [&](StoreKey const& key) {
        return result_of<janus::LoadResult>(*store, &janus::Store::read, key).row;
    };
    auto const purge = [&](StoreKey const& key) {
        std::promise<janus::CommitResult> removed;
        store->features().purging->edit({janus::detail::RowEdit::Kind::remove, key, read(key)},
                                        [&](auto result) { removed.set_value(result); });
        REQUIRE(wait_for(removed.get_future()).status == StoreStatus::done);
    };
    StoreKey const key{"t", "k"};
    load(*store, key);
    REQUIRE(commit(*store, write_of(key, 0, 2, "a")).status == StoreStatus::conflict);
    CHECK(read(key).checksum == 0);
    REQUIRE(commit(*store, write_of(key, 0, 1, "a")).status == StoreStatus::done);

    admin.sql("DELETE FROM janus_grains WHERE type = 't'");
    CHECK(read(key).checksum != 0);
    CHECK(load(*store, key).row.checksum != 0);
    purge(key); // removes only the claim
    CHECK(load(*store, key).row.checksum != 0);

    REQUIRE(commit(*store, write_of(key, 0, 1, "repaired")).status == StoreStatus::done);
    CHECK(read(key).bytes == "repaired");
    purge(key);
    CHECK(admin.sql("SELECT count(*) FROM janus_keys") == 0);
}

TEST_CASE("a batch of commits marks each of its shards", "[store]")
{
    janus::detail::TypeTables types;
    types.add("t");
    janus::detail::BatchingStore::Request commit{janus::detail::BatchingStore::Call::commit,
                                                 {{"t", "k"}}};
    janus::detail::TableUses uses;
    for (std::uint64_t const bucket : {1U, 2U}) {
        uses.add(janus::detail::Tables::of_bucket(bucket), {&commit, 1}, types);
    }
    CHECK(uses.written.size() == 2);
}

TEST_CASE("a process continues after another one has purged the row of its last write", "[store]")
{
    PostgresqlServer const server;
    postgresql_clients::AwaitedLog log;
    auto const late = server.open();
    late->features().diagnosis->exit_when_replaced(log);
    StoreKey const key{"t", "k"};
    load(*late, key);
    REQUIRE(commit(*late, write_of(key, 0, 1, "a")).status == StoreStatus::done);

    auto const other = server.open();
    janus::detail::RowEdit const removal{
        janus::detail::RowEdit::Kind::remove, key,
        result_of<janus::LoadResult>(*other, &janus::Store::read, key).row};
    std::promise<janus::CommitResult> removed;
    other->features().purging->edit(removal, [&](auto result) { removed.set_value(result); });
    REQUIRE(wait_for(removed.get_future()).status == StoreStatus::done);
    CHECK(load(*late, {"t", "next"}).status == StoreStatus::done);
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

TEST_CASE("a worker that was set back while no process ran is refused", "[store]")
{
    PostgresqlServer const server;
    pretend_to_be_citus(server);
    postgresql_clients::AwaitedLog log;
    bool const is_tool = GENERATE(false, true);
    for (char const* const next :
         {"CREATE TABLE rows AS TABLE janus_grains; CREATE TABLE writes AS TABLE janus_writes",
          "TRUNCATE janus_grains, janus_writes; INSERT INTO janus_grains TABLE rows;"
          " INSERT INTO janus_writes TABLE writes"}) {
        auto store = server.open();
        if (!is_tool) {
            store->features().diagnosis->exit_when_replaced(log);
        }
        load(*store, {"t", "k"});
        store.reset();
        server.tell("sql", next);
    }
    CHECK_THROWS_WITH(server.open(), ContainsSubstring("UPDATE janus_buckets SET count = NULL"));
    server.tell("sql", "UPDATE janus_buckets SET count = NULL");
    CHECK(load(*server.open(), {"t", "k"}).status == StoreStatus::done);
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

} // namespace write_marks_test
