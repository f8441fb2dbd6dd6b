// Tests the indexes and the SQL views that the database stores create, as another client sees them.

#include <catch2.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "../store/postgresql_clients.hpp"
#include "postgresql/postgresql_dialect.hpp"
#include "sample_view.hpp"
#include "sqlite/sqlite_connection.hpp"
#include "sqlite/sqlite_dialect.hpp"
#include "store/view/view_sql.hpp"
#include "store/view/view_threads.hpp"

namespace sample_view {

namespace {

// Both clients return the first column of each row as text, followed by a line break.
struct SqliteClient {
    SqlDialect const& dialect = sqlite_dialect();

    std::unique_ptr<Store> open() { return janus::open_store(path, "test"); }
    std::string sql(std::string const& text) { return run({text}, 0, false); }
    std::string plan_of(ViewStatement statement)
    {
        statement.sql = "EXPLAIN QUERY PLAN " + statement.sql;
        return run(statement, 3, statement.sql.find("?2") != std::string::npos);
    }
    std::string indexes()
    {
        return sql("SELECT name FROM sqlite_master WHERE type = 'index'"
                   " AND name GLOB 'janus_[0-9a-f]*' ORDER BY 1");
    }
    std::string run(ViewStatement const& query, int column, bool has_parameters)
    {
        SqliteConnection connection(path);
        connection.wait_when_busy();
        SqliteStatement statement(connection, query.sql.c_str());
        if (has_parameters) {
            statement.bind(1, std::string_view(query.values)).bind_blob(2, query.key);
        }
        std::string rows;
        while (statement.step()) {
            rows += statement.bytes(column) + '\n';
        }
        return rows;
    }

    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
};

struct PostgresqlClient {
    SqlDialect const& dialect = postgresql_dialect();

    PostgresqlClient()
    {
        connection.connect();
        sql("SET timezone = 'UTC'");
    }
    std::unique_ptr<Store> open() { return server.open(); }
    std::string sql(std::string const& text)
    {
        connection.queue(text.c_str());
        return receive();
    }
    // The settings are those of the store's sessions for views.
    std::string plan_of(ViewStatement const& statement)
    {
        for (char const* const plan : {"seqscan", "sort", "bitmapscan"}) {
            connection.queue("SELECT set_config($1, 'off', true)",
                             {fmt::format("enable_{}", plan)});
        }
        std::string const explain = "EXPLAIN (ANALYZE) " + statement.sql;
        if (explain.find("$2") == std::string::npos) {
            return sql(explain);
        }
        connection.queue(explain.c_str(), {statement.values, statement.key});
        return receive();
    }
    std::string indexes()
    {
        return sql("SELECT relname::text FROM pg_index JOIN pg_class ON oid = indexrelid"
                   " WHERE indisvalid AND relname ~ '^janus_[0-9a-f]{8}_' ORDER BY relname");
    }
    std::string receive()
    {
        Pipeline::Rows const found = connection.run().back();
        std::string rows;
        for (int row = 0; row < found.count(); ++row) {
            rows.append(found.bytes(0, row)) += '\n';
        }
        return rows;
    }

    PostgresqlServer const server;
    Pipeline connection{server.url(), endpoints_of(server.url()).at(0), {janus::seconds(60)}};
};

std::string index_names(janus::GrainView const& view, SqlDialect const& dialect)
{
    std::set<std::string> names;
    for (ViewIndex const& index : ViewSql(view, dialect).indexes()) {
        names.insert(index.name + '\n');
    }
    return fmt::to_string(fmt::join(names, ""));
}

bool has(std::string const& text, std::string_view part)
{
    return text.find(part) != std::string::npos;
}

} // namespace

TEMPLATE_TEST_CASE("every page is read from an index, without sorting or filtering",
                   "[store][query]", SqliteClient, PostgresqlClient)
{
    TestType client;
    auto const store = client.open();
    update_schema(*store);
    std::vector<std::pair<Column, ColumnValue>> const fields{{city, std::string("Oslo")},
                                                             {balance, std::int64_t{5}},
                                                             {serial, std::uint64_t{5}},
                                                             {ratio, 0.5},
                                                             {is_open, true}};
    put(*store, "a", fields);
    client.sql(fmt::format(
        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 3000)"
        " INSERT INTO {0} (type, key, etag, epoch, owner, write_id, revision, stored_at, bytes,"
        " indexed_fields, plain_fields) SELECT type, CAST(CAST(i AS text) AS {1}), 1, 1, 1, 1, 1, "
        "1,"
        " bytes, indexed_fields, plain_fields FROM {0}, n",
        ViewSql(accounts, client.dialect).table(),
        std::is_same_v<TestType, SqliteClient> ? "blob" : "bytea"));
    bool const has_statistics = GENERATE(false, true);
    ViewSql const sql(accounts, client.dialect);
    auto const check = [&](ViewStatement const& statement, std::string_view label, bool seeks_key) {
        std::string const plan = client.plan_of(statement);
        CAPTURE(statement.sql, plan);
        CHECK(has(plan, fmt::format("{}{}_", sql.name_prefix(), label)));
        CHECK_FALSE((has(plan, "Sort") || has(plan, "TEMP B-TREE") || has(plan, "Rows Removed")));
        CHECK((!seeks_key || has(plan, "key>?") || has(plan, "key<?") ||
               has(plan, "(substr(key, 1) ")));
    };
    check({"SELECT owner FROM accounts WHERE city = 'Bergen'"}, "city", false);
    check({"SELECT owner FROM accounts WHERE balance = 7"}, "balance", false);
    // All rows have the same values, so the statistics make each index look useless.
    if (has_statistics) {
        client.sql("ANALYZE");
    }
    check(sql.find_incomplete({"2", 10}), "lacks_columns", true);
    check(sql.find_incomplete({"2", 10, true}), "failed", true);
    for (auto const& [column, value] : fields) {
        std::string const name(account_columns[column].name);
        check(sql.find_unready(column), "lacks_" + name, false);
        for (bool const descending : {false, true}) {
            SelectPage::Position const deep{value, "2"};
            for (SelectPage const& page :
                 {SelectPage{column, {}, {}, {}, descending, 10},
                  SelectPage{column, value, {}, {}, descending, 10},
                  SelectPage{column, value, {}, {}, descending, 10, deep},
                  SelectPage{column, {}, value, value, descending, 10, deep},
                  SelectPage{column, ColumnValue(), {}, {}, descending, 10, {{{}, "2"}}}}) {
                std::vector<ViewStatement> const ranges = sql.select(page);
                for (ViewStatement const& range : ranges) {
                    check(range, name, page.after && &range == &ranges[0]);
                }
            }
        }
    }
}

TEMPLATE_TEST_CASE("a view shows exact values, and only for reading", "[store][query]",
                   SqliteClient, PostgresqlClient)
{
    TestType client;
    auto const store = client.open();
    update_schema(*store);
    put(*store, "ann",
        {{city, std::string("O\0slo", 5)},
         {balance, std::int64_t{-5}},
         {serial, std::uint64_t{UINT64_MAX}},
         {ratio, 0.5},
         {is_open, true},
         {since, std::int64_t{86'400'123'456}},
         {visits, std::int64_t{5}}});
    put(*store, "bob", {{serial, std::uint64_t{0}}, {since, std::int64_t{INT64_MAX}}});
    janus::StoreWrite erasure = next_write(*store, "erased", columns_with("erased", {}));
    erasure.erase = true;
    put(*store, erasure);
    put(*store, next_write(*store, "hidden", {std::string(hidden_row)}));
    // Another grain type has a field of the same name and of another type.
    constexpr std::array<janus::ViewColumn, 1> other{
        {{"balance", ColumnType::text, ColumnRole::indexed}}};
    janus::StoreWrite write = store_calls::write_of(
        {"Other", "k"}, 0, store_calls::load(*store, {"Other", "k"}).row.epoch, "s");
    write.columns = encode_columns({"Other", "", 1, other}, {std::string("much")});
    put(*store, write);

    auto const shown = [&](char const* column) {
        return client.sql(fmt::format(
            "SELECT coalesce(CAST({} AS text), '-') FROM accounts ORDER BY owner", column));
    };
    bool const is_sqlite = std::is_same_v<TestType, SqliteClient>;
    CHECK(shown("owner") == "ann\nbob\n");
    CHECK(shown("city") == "O\uFFFDslo\n-\n");
    CHECK(shown("balance * ratio + visits") == "2.5\n-\n");
    CHECK(shown("serial") == "18446744073709551615\n0\n");
    CHECK(shown("open") == (is_sqlite ? "1\n-\n" : "true\n-\n"));
    CHECK(shown("since") ==
          fmt::format("1970-01-02 00:00:00.123456{}\n-\n", is_sqlite ? "" : "+00"));
    CHECK(client.sql("SELECT owner FROM accounts WHERE visits = '5' AND balance < 0") == "ann\n");
    CHECK_THROWS(client.sql("DELETE FROM accounts"));
    CHECK(shown("owner") == "ann\nbob\n");
}

TEMPLATE_TEST_CASE("the schema follows the program, and spares the objects of others",
                   "[store][query]", SqliteClient, PostgresqlClient)
{
    TestType client;
    auto const store = client.open();
    put(*store, "ann", {{visits, std::int64_t{5}}});
    client.sql("CREATE VIEW accounts AS SELECT 'mine' AS owner");
    ViewResult const refused = try_request(*store, {old_accounts, UpdateSchema{}});
    CHECK(refused.refusal == ViewResult::Refusal::name_taken);
    CHECK(has(refused.failure.text, "already exists"));
    CHECK(client.sql("SELECT owner FROM accounts") == "mine\n");
    CHECK(client.indexes() == index_names(old_accounts, client.dialect));
    client.sql("DROP VIEW accounts");

    update_schema(*store, old_accounts);
    CHECK_THROWS(client.sql("SELECT visits FROM accounts"));
    update_schema(*store);
    CHECK(client.sql("SELECT CAST(visits AS text) FROM accounts") == "5\n");
    CHECK(client.indexes() == index_names(accounts, client.dialect));

    static constexpr janus::GrainView renamed{accounts.type, "Old \"ones\"", 1,
                                              old_accounts.columns};
    update_schema(*store, renamed);
    CHECK(client.sql("SELECT owner FROM \"Old \"\"ones\"\"\"") == "ann\n");
    CHECK_THROWS(client.sql("SELECT owner FROM accounts"));
    CHECK(client.indexes() == index_names(old_accounts, client.dialect));
}

TEMPLATE_TEST_CASE("the script of a view can be repeated", "[store][query]", SqliteClient,
                   PostgresqlClient)
{
    TestType client;
    put(*client.open(), "ann", {});
    for (int repetition = 0; repetition < 2; ++repetition) {
        std::vector<std::string> const script = view_script(accounts, client.dialect);
        if constexpr (std::is_same_v<TestType, SqliteClient>) {
            SqliteConnection(client.path).run(fmt::to_string(fmt::join(script, ";")).c_str());
        } else {
            std::ranges::for_each(script, [&](std::string const& one) { client.sql(one); });
        }
    }
    CHECK(client.indexes() == index_names(accounts, client.dialect));
}

TEST_CASE("PostgreSQL builds indexes beside commits, and replaces an invalid one", "[store][query]")
{
    using postgresql_clients::Person;
    PostgresqlClient client;
    auto const store = client.open();
    Person person(client.server.url());
    Person observer(client.server.url());
    store_calls::load(*store, row_key("ann"));
    person.begin("INSERT INTO janus_grains (type, key, owner) VALUES ('bank.Account', 'k', 1)");
    std::future<ViewResult> building = start_request(*store, {accounts, UpdateSchema{}});
    constexpr char const* builder =
        "FROM pg_stat_activity WHERE query LIKE 'CREATE INDEX%' AND wait_event_type = 'Lock'";
    observer.await(fmt::format("EXISTS (SELECT {})", builder));
    put(*store, "ann", {{balance, std::int64_t{1}}});
    CHECK(keys_from(*store, all_by(balance)) == "ann ");
    CHECK(try_request(*client.open(), {accounts, UpdateSchema{}}).refusal ==
          ViewResult::Refusal::not_ready);

    observer.sql(fmt::format("SELECT pg_terminate_backend(pid, 30000) {}", builder));
    CHECK(store_calls::wait_for(std::move(building)).status == StoreStatus::unavailable);
    person.sql("ROLLBACK");
    REQUIRE(observer.sql("SELECT count(*) FROM pg_index WHERE NOT indisvalid") == 1);
    update_schema(*store);
    CHECK(client.indexes() == index_names(accounts, client.dialect));

    // The backfill skips a locked row instead of waiting for it.
    put(*store, next_write(*store, "bob", {}));
    person.begin("SELECT 1 FROM janus_grains FOR UPDATE");
    keys_from(*store, {accounts, FillColumns{{{"bob", 1, 77, columns_with("bob", {})}}}});
    CHECK(keys_from(*store, {accounts, FindIncomplete{{}, 5}}) == "bob ");
    person.sql("ROLLBACK");

    store->features().timelines->stay_on(99);
    CHECK(has(try_request(*store, all_by(balance)).failure.text, "a standby has taken over"));
}

TEST_CASE("PostgreSQL writes no index entry unless an indexed field changes", "[store][query]")
{
    PostgresqlClient client;
    auto const store = client.open();
    update_schema(*store);
    put(*store, "ann", {{balance, std::int64_t{0}}});
    for (std::int64_t visit = 0; visit < 10; ++visit) {
        put(*store, "ann", {{balance, std::int64_t{0}}, {visits, visit}});
    }
    postgresql_clients::Person observer(client.server.url());
    store->renew_owner(); // the session ends, and reports its statistics
    store_calls::result_of<janus::LoadResult>(*store, &Store::read, row_key("ann"));
    std::string const table = " FROM pg_stat_user_tables WHERE relname ~ '^janus_grains_'";
    observer.await("n_tup_upd = 11" + table);
    CHECK(observer.sql("SELECT n_tup_hot_upd" + table) == 10);
}

TEST_CASE("queries that the store holds up time out, and further ones are refused",
          "[store][query]")
{
    PostgresqlClient client;
    auto const store = client.open();
    postgresql_clients::Person person(client.server.url());
    person.begin("LOCK janus_grains");
    std::vector<std::future<ViewResult>> queries;
    for (std::size_t i = 0; i < ViewThreads::max_waiting + 2; ++i) {
        queries.push_back(start_request(*store, all_by(balance)));
    }
    std::map<ViewResult::Refusal, std::size_t> refusals;
    for (std::future<ViewResult>& query : queries) {
        ++refusals[store_calls::wait_for(std::move(query)).refusal];
    }
    CHECK(refusals[ViewResult::Refusal::overloaded] >= 1);
    CHECK(refusals[ViewResult::Refusal::timed_out] >= ViewThreads::max_waiting);
    person.sql("ROLLBACK");
    CHECK(keys_from(*store, all_by(balance)) == "");
}

TEST_CASE("the columns of a PostgreSQL view are null for other grain types", "[store][query]")
{
    PostgresqlClient client;
    auto const store = client.open();
    put(*store, "ann",
        {{city, std::string("Oslo")},
         {ratio, 0.5},
         {since, std::int64_t{1}},
         {visits, std::int64_t{5}}});
    // The columns of the view are computed for the whole table, without the view's condition.
    std::string columns = ViewSql(accounts, client.dialect).view_definition();
    columns.resize(columns.find("\nFROM"));
    std::string const count = fmt::format(
        "SELECT count(*)::text FROM ({} FROM janus_grains) v WHERE NOT v IS NULL", columns);
    CHECK(client.sql(count) == "1\n");
    store_calls::load(*store, {"Other", "k"});
    client.sql("UPDATE janus_grains SET type = 'Other'");
    CHECK(client.sql(count) == "0\n");
}

TEST_CASE("the client encoding of a role does not change exposed text", "[store][query]")
{
    PostgresqlClient client;
    client.sql("ALTER ROLE janus SET client_encoding = 'LATIN1'");
    auto const store = client.open();
    update_schema(*store);
    put(*store, "ann", {{city, std::string("Troms\u00F8")}});
    CHECK(client.sql("SELECT city FROM accounts") == "Troms\u00F8\n");
}

TEMPLATE_TEST_CASE("the periodic check restores indexes, and spares those of another version",
                   "[store][query]", SqliteClient, PostgresqlClient)
{
    TestType client;
    auto const store = client.open();
    update_schema(*store);
    update_schema(*store, old_accounts);
    keys_from(*store, {accounts, UpdateSchema{.only_adds = true}});
    std::string const indexes = client.indexes();
    for (janus::GrainView const* const view : {&accounts, &old_accounts}) {
        for (ViewIndex const& index : ViewSql(*view, client.dialect).indexes()) {
            CHECK(has(indexes, index.name));
        }
        keys_from(*store, {*view, UpdateSchema{.only_adds = true}});
        CHECK(client.indexes() == indexes);
        CHECK_THROWS(client.sql("SELECT visits FROM accounts"));
    }
    client.sql("DROP VIEW accounts");
    keys_from(*store, {accounts, UpdateSchema{.only_adds = true}});
    CHECK_NOTHROW(client.sql("SELECT visits FROM accounts"));
}

TEST_CASE("the script replaces a PostgreSQL view only if it is outdated", "[store][query]")
{
    PostgresqlClient client;
    update_schema(*client.open(), old_accounts);
    auto const run_script = [&] {
        for (std::string const& statement : view_script(accounts, client.dialect)) {
            client.sql(statement);
        }
    };
    run_script();
    CHECK_NOTHROW(client.sql("SELECT visits FROM accounts"));
    client.sql("CREATE ROLE analyst");
    client.sql("GRANT SELECT ON accounts TO analyst");
    run_script();
    update_schema(*client.open());
    CHECK(client.sql("SELECT has_table_privilege('analyst', 'accounts', 'SELECT')::text") ==
          "true\n");
}

} // namespace sample_view
