// Tests a store whose PostgreSQL server dies, hangs, is replaced or is misconfigured.

#include <fstream>

#include "../store_calls.hpp"
#include "postgresql/connection/session.hpp"
#include "postgresql/schema.hpp"
#include "postgresql/statements.hpp"
#include "postgresql_clients.hpp"
#include "store/member_table.hpp"

namespace postgresql_test {

using Catch::Matchers::ContainsSubstring;
using janus::StoreStatus;
using namespace store_calls;

janus::StoreKey const account{"t", "k"};

// Loads the row twice, because the first call may fail when it finds the connection lost.
janus::StoreRow row_after_loss(janus::Store& store)
{
    load(store, account);
    janus::LoadResult const result = load(store, account);
    INFO(result.failure.text);
    REQUIRE(result.status == StoreStatus::done);
    return result.row;
}

TEST_CASE("a killed server is reported as the reason, and rows keep their owners", "[store]")
{
    PostgresqlServer const server;
    auto const store = server.open();
    load(*store, account);
    REQUIRE(commit(*store, write_of(account, 0, 1, "a")).status == StoreStatus::done);
    server.tell("kill");
    load(*store, account);
    CHECK_THAT(load(*store, account).failure.text, ContainsSubstring("Check that the server runs"));
    server.tell("start");
    row_after_loss(*store);
    CHECK(load(*server.open(), account).status == StoreStatus::elsewhere);
}

TEST_CASE("a commit that waits for a standby is unknown, and its row is not shown",
          "[store][timeout]")
{
    PostgresqlServer const server;
    server.open();
    server.let_writes_wait();
    auto const store = server.open();
    load(*store, account);
    server.tell("sql", "ALTER ROLE janus RESET synchronous_commit"); // for the next session
    CHECK(commit(*store, write_of(account, 0, 1, "a")).status == StoreStatus::unknown);
    // The read must fail, because the server shows a write that a failover would lose.
    CHECK(result_of<janus::LoadResult>(*store, &janus::Store::read, account).status ==
          StoreStatus::unavailable);
}

TEST_CASE("a heartbeat that hangs forever leaks no connection", "[store][timeout]")
{
    using janus::detail::TableResult;
    PostgresqlServer const server;
    auto const table = server.open()->open_members();
    auto const fault_of_beat = [&] {
        std::promise<TableResult> result;
        table->exchange({.heartbeat_node = 1}, [&](TableResult found) { result.set_value(found); });
        return wait_for(result.get_future()).failure;
    };
    server.tell("sql", "ALTER TABLE janus_heartbeats ADD CHECK (pg_sleep(600) IS NOT NULL)");
    CHECK_THAT(fault_of_beat(), ContainsSubstring("has not responded"));
    std::promise<TableResult> read;
    table->exchange({}, [&](TableResult found) { read.set_value(found); });
    CHECK(wait_for(read.get_future()).failure == "");
    // The query fails with a division by zero if a hanging session is left.
    server.tell("sql",
                "SELECT 1 / (1 - count(*)) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
}

// Counts the statements in the server's log, which has them after `log_statement = 'all'`.
int executed_statements(PostgresqlServer const& server, std::string const& name)
{
    std::ifstream log(server.host() + "log");
    int count = 0;
    for (std::string line; std::getline(log, line);) {
        count += line.find("LOG:  execute " + name) != line.npos ? 1 : 0;
    }
    return count;
}

TEST_CASE("a heartbeat takes two prepared statements", "[store]")
{
    PostgresqlServer const server;
    auto const store = server.open();
    server.tell("sql", "ALTER ROLE janus SET log_statement = 'all'"); // for the next session
    auto const table = store->open_members();
    int const before = executed_statements(server, "");
    int const unprepared_before = executed_statements(server, "<unnamed>");
    for (int i = 0; i < 60; ++i) {
        REQUIRE(postgresql_clients::exchange_with(*table, {.heartbeat_node = 1}).failure == "");
    }
    CHECK(executed_statements(server, "") - before == 120);
    CHECK(executed_statements(server, "<unnamed>") == unprepared_before);
}

TEST_CASE("a rejected password is reported, and the store recovers once it is valid", "[store]")
{
    PostgresqlServer const server;
    server.tell("sql", "CREATE ROLE ann LOGIN SUPERUSER PASSWORD 'secret'");
    std::ofstream(server.host() + "data/pg_hba.conf") << "local all ann scram-sha-256\n"
                                                         "local all all trust\n";
    server.tell("kill");
    server.tell("start");
    auto const store = janus::open_store(server.url() + "&user=ann&password=secret", "test");
    load(*store, account);
    commit(*store, write_of(account, 0, 1, "a"));
    server.tell("sql", "ALTER ROLE ann PASSWORD NULL");
    server.tell("sql", "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity"
                       " WHERE usename = 'ann'");
    load(*store, account);
    CHECK_THAT(load(*store, account).failure.text,
               ContainsSubstring("password authentication failed") && !ContainsSubstring("secret"));
    server.tell("sql", "ALTER ROLE ann PASSWORD 'secret'");
    CHECK(row_after_loss(*store).bytes == "a");
}

TEST_CASE("a batch that the server has undone for a deadlock is repeated", "[store]")
{
    PostgresqlServer const server;
    auto const store = server.open();
    load(*store, account);
    server.tell("sql", "CREATE SEQUENCE attempts; CREATE FUNCTION once() RETURNS trigger AS"
                       " 'BEGIN IF nextval(''attempts'') = 1 THEN RAISE deadlock_detected; END IF;"
                       " RETURN NEW; END' LANGUAGE plpgsql; CREATE TRIGGER once BEFORE UPDATE"
                       " ON janus_grains FOR EACH ROW EXECUTE FUNCTION once()");
    CHECK(commit(*store, write_of(account, 0, 1, "a")).status == StoreStatus::done);
}

TEST_CASE("an error during a commit does not mix up the results of later statements", "[store]")
{
    PostgresqlServer const server;
    janus::detail::Session session(std::make_shared<janus::detail::SessionGroup>(server.url()),
                                   janus::seconds(60));
    session.open();
    janus::detail::Pipeline& pipeline = session.server();
    pipeline.queue("CREATE TABLE late (number int UNIQUE DEFERRABLE INITIALLY DEFERRED)");
    pipeline.queue("INSERT INTO late VALUES (1), (1)");
    CHECK_THROWS_WITH(pipeline.run(), ContainsSubstring("duplicate key"));
    pipeline.queue("SELECT 1");
    pipeline.queue_cached("new", [] { return std::string("SELECT 2"); }, {});
    CHECK(pipeline.run().at(0).count() == 1);
}

TEST_CASE("after a lossy failover, writes based on the lost state are refused", "[store]")
{
    PostgresqlServer const first;
    TemporaryFolder const links;
    auto const store = janus::open_store(first.url() + "," + links.file("second"), "test");
    load(*store, account);
    commit(*store, write_of(account, 0, 1, "copied"));
    PostgresqlServer const second(&first);
    std::filesystem::create_symlink(second.host(), links.file("second"));
    commit(*store, write_of(account, 1, 1, "forgotten"));
    first.tell("kill");
    CHECK(row_after_loss(*store).bytes == "copied");
    janus::CommitResult const refused = commit(*store, write_of(account, 2, 1, "next"));
    CHECK(refused.status == StoreStatus::conflict);
    CHECK_THAT(refused.failure.text, ContainsSubstring("has lost writes"));
    CHECK(commit(*store, write_of(account, 1, 1, "redo")).status == StoreStatus::done);
}

TEST_CASE("a row that the server refuses fails alone", "[store]")
{
    PostgresqlServer const server;
    int done = 0;
    auto const store = server.open();
    server.tell("sql", "ALTER TABLE janus_grains ADD CHECK (key <> '37')");
    for (int i = 0; i < 100; ++i) {
        store->load(janus::StoreKey{"t", std::to_string(i)}, [&](janus::LoadResult result) {
            done += result.status == StoreStatus::done ? 1 : 0;
        });
    }
    CHECK(load(*store, {"t", "37"}).failure.is_row_specific);
    CHECK(done == 99);
}

TEST_CASE("a row is not blamed while the server refuses all writes", "[store]")
{
    PostgresqlServer const server;
    auto const store = server.open();
    load(*store, account);
    // This imitates the stop before a wraparound, which fails whatever needs a transaction id.
    server.tell("sql", "CREATE FUNCTION stop() RETURNS trigger AS 'BEGIN"
                       " RAISE program_limit_exceeded; END' LANGUAGE plpgsql; CREATE TRIGGER stop"
                       " BEFORE UPDATE ON janus_grains FOR EACH ROW EXECUTE FUNCTION stop();"
                       " ALTER FUNCTION pg_catalog.txid_current() RENAME TO real_txid;"
                       " CREATE FUNCTION pg_catalog.txid_current() RETURNS bigint AS 'BEGIN"
                       " RAISE program_limit_exceeded; END' LANGUAGE plpgsql");
    auto const stopped = commit(*store, write_of(account, 0, 1, "a"));
    CHECK(stopped.status == StoreStatus::unavailable);
    CHECK_FALSE(stopped.failure.is_row_specific);
    server.tell("sql", "DROP FUNCTION pg_catalog.txid_current();"
                       " ALTER FUNCTION pg_catalog.real_txid() RENAME TO txid_current");
    CHECK(commit(*store, write_of(account, 0, 1, "a")).failure.is_row_specific);
}

TEST_CASE("batches look their keys up, also in tables that were nearly empty", "[store]")
{
    PostgresqlServer server;
    janus::detail::Session verified(std::make_shared<janus::detail::SessionGroup>(server.url()),
                                    janus::seconds(60));
    verified.open();
    janus::detail::Pipeline& session = verified.server();
    janus::detail::create_tables(session);
    janus::detail::create_type_table(session, "t");
    session.queue("INSERT INTO janus_grains (type, key, owner) VALUES ('t', 'k', 1)");
    session.queue("INSERT INTO janus_changes VALUES ('t', 'k', 1, '')");
    session.queue("ANALYZE janus_grains, janus_changes");
    session.run();
    auto const statements = janus::detail::statements_for(
        janus::detail::Tables::plain().with_partition(janus::detail::table_of_type("t")));
    for (auto const& [name, parameters] : {std::pair{"read", 4},
                                           {"read_vacant", 5},
                                           {"claim", 6},
                                           {"replace_all", 15},
                                           {"append_all", 15}}) {
        session.prepare(name, statements.at(name).c_str());
        std::string sql = std::string("EXPLAIN (FORMAT YAML) EXECUTE ") + name + "(NULL";
        for (int i = 1; i < parameters; ++i) {
            sql += ", NULL";
        }
        session.queue((sql + ')').c_str());
        CHECK_THAT(std::string(session.run()[1].bytes(0)), !ContainsSubstring("Join Filter"));
    }
}

TEST_CASE("a write touches only its own row, although the table has no statistics", "[store]")
{
    constexpr std::uint64_t grains = 200;
    PostgresqlServer const server;
    postgresql_clients::AwaitedLog log;
    auto store = janus::open_store(postgresql_clients::url_of_plain_role(server), "test");
    store->features().diagnosis->exit_when_replaced(log);
    for (std::uint64_t number = 0; number < grains; ++number) {
        janus::StoreKey const key{"t", std::to_string(number)};
        load(*store, key);
        REQUIRE(commit(*store, write_of(key, 0, 1, "a")).status == StoreStatus::done);
    }
    store.reset();
    postgresql_clients::Person admin(server.url());
    std::string const tables =
        " FROM pg_stat_user_tables WHERE relname !~ '^janus_(processes|format|types)'";
    admin.await("sum(n_tup_upd) >= " + std::to_string(grains) + tables);
    // The load inserts the row, and the commit updates it.
    CHECK(admin.sql("SELECT sum(n_tup_ins + n_tup_upd + n_tup_del)::bigint" + tables) ==
          2 * grains);
    CHECK(admin.sql("SELECT sum(seq_tup_read + idx_tup_fetch)::bigint" + tables) < 10 * grains);
}

TEST_CASE("programs that start together make the tables once", "[store]")
{
    PostgresqlServer const server;
    std::vector<std::future<std::unique_ptr<janus::Store>>> starts;
    for (int i = 0; i < 6; ++i) {
        starts.push_back(std::async(std::launch::async, [&] { return server.open(); }));
    }
    for (auto& start : starts) {
        CHECK_NOTHROW(start.get());
    }
}

TEST_CASE("a server that cannot be used is refused with a hint", "[store]")
{
    PostgresqlServer const server;
    server.tell("sql", "CREATE ROLE guest LOGIN");
    CHECK_THROWS_WITH(janus::open_store(server.url() + "&user=guest", ""),
                      ContainsSubstring("Let the user"));
    server.open();
    server.tell("sql", "UPDATE janus_format SET version = 99");
    CHECK_THROWS_WITH(server.open(), ContainsSubstring("newer Janus"));
    server.tell("sql", "ALTER ROLE janus SET synchronous_commit = off");
    CHECK_THROWS_WITH(server.open(), ContainsSubstring("loses acknowledged writes"));
    CHECK_THROWS_WITH(janus::open_store(server.url() + ",/b,/c&port=5432,5433", ""),
                      ContainsSubstring("2 port numbers to 3 hosts"));
    for (char const* const url : {"postgresql://ann:secret@/shop?host=/nowhere",
                                  "postgresql:///shop?host=/nowhere&password=secret"}) {
        CHECK_THROWS_WITH(janus::open_store(url, ""),
                          ContainsSubstring("shop") && !ContainsSubstring("secret"));
    }
}

} // namespace postgresql_test
