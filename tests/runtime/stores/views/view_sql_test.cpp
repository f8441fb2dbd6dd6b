// Tests the indexes and the SQL views that the database stores create, as another client sees them.

#include <catch2.hpp>

#include <bit>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sqlite3.h>

#include "../postgresql/postgresql_clients.hpp"
#include "postgresql/connection/session.hpp"
#include "postgresql/postgresql_views.hpp"
#include "sample_view.hpp"
#include "sqlite/sqlite_connection.hpp"
#include "sqlite/sqlite_views.hpp"
#include "store/view/view_sql.hpp"
#include "store/view/view_threads.hpp"

namespace sample_view {

namespace {

// Both clients return the first column of each row as text, followed by a line break.
struct SqliteClient {
    SqlDialect const& dialect = sqlite_dialect();

    std::unique_ptr<Store> open() { return janus::open_store(path, "test"); }
    std::string sql(std::string const& text)
    {
        SqliteConnection connection(path);
        connection.wait_when_busy();
        SqliteStatement statement(connection, text.c_str());
        std::string rows;
        while (statement.step()) {
            rows += statement.bytes(0) + '\n';
        }
        return rows;
    }
    std::vector<double> reals(char const* text)
    {
        SqliteConnection connection(path);
        SqliteStatement statement(connection, text);
        std::vector<double> found;
        while (statement.step()) {
            found.push_back(
                sqlite3_column_double(sqlite3_next_stmt(connection.handle(), nullptr), 0));
        }
        return found;
    }
    std::string indexes()
    {
        return sql("SELECT name FROM sqlite_master WHERE type = 'index'"
                   " AND name GLOB 'janus_[0-9a-f][0-9a-f]??????_*' ORDER BY 1");
    }

    // Checks that a statement needs few steps. Reading 1,000 rows takes at least 3,000.
    struct Meter {
        explicit Meter(SqliteClient const& client) : connection(client.path)
        {
            auto const count = [](void* counter) { return ++*static_cast<int*>(counter) * 0; };
            sqlite3_progress_handler(connection.handle(), 1, count, &steps);
        }
        void check_report(std::string const& text) { check_steps(prepare(text), text); }
        void check_statement(ViewStatement const& query)
        {
            check_steps(
                prepare(query.sql).bind(1, std::string_view(query.values)).bind_blob(2, query.key),
                query.sql);
        }
        SqliteStatement& prepare(std::string const& text)
        {
            connection.run("SELECT 1 FROM grains LIMIT 1"); // notices a change of the schema
            return prepared.try_emplace(text, connection, text.c_str()).first->second;
        }
        void check_steps(SqliteStatement& statement, std::string const& text)
        {
            for (steps = 0; statement.step();) {
            }
            statement.reset();
            CAPTURE(text);
            CHECK(steps < 1'000);
        }

        int steps = 0;
        SqliteConnection connection;
        std::map<std::string, SqliteStatement> prepared;
    };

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
    std::vector<double> reals(char const* text)
    {
        connection.queue(text);
        Pipeline::Rows const rows = connection.run().back();
        std::vector<double> found;
        for (int row = 0; row < rows.count(); ++row) {
            found.push_back(std::bit_cast<double>(rows.number(0, row)));
        }
        return found;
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

    // Checks that a statement reads few rows and few blocks of indexes. A report has the server's
    // default settings, and a statement of the store has a session like the store's.
    struct Meter {
        explicit Meter(PostgresqlClient& client)
            : reporter(client.connection),
              shared(std::make_shared<SessionGroup>(client.server.url()))
        {}
        void check_report(std::string const& text)
        {
            check_reads(reporter, text,
                        [&] { reporter.queue_cached(text, [&] { return text; }, {}); });
        }
        void check_statement(ViewStatement const& query)
        {
            SharedSession::Loan const session = shared.borrow([] { return janus::seconds(60); });
            check_reads(session->server(), query.sql, [&] {
                session->server().queue_cached(query.sql, [&] { return query.sql; },
                                               {query.values, query.key});
            });
        }
        // The statement first runs unmeasured, because the planner reads indexes too.
        static void check_reads(Pipeline& server, std::string const& text,
                                std::function<void()> const& queue)
        {
            for (int pass = 0; pass < 2; ++pass) {
                queue();
                server.queue(R"(
                    SELECT sum(pg_stat_get_xact_tuples_returned(oid))::bigint,
                        sum(pg_stat_get_xact_blocks_fetched(oid))
                            FILTER (WHERE relkind = 'i')::bigint
                    FROM pg_class WHERE relname >= 'janus_' AND relname < 'janusa')");
            }
            std::vector<Pipeline::Rows> const results = server.run();
            CAPTURE(text);
            CHECK(results[3].number(0) - results[1].number(0) <= 12);
            CHECK(results[3].number(1) - results[1].number(1) <= 5);
        }

        Pipeline& reporter;
        SharedSession shared;
    };

    PostgresqlServer const server;
    Pipeline connection{server.url(), endpoints_of(server.url()).at(0), {janus::seconds(60)}};
};

std::string index_names(janus::GrainView const& view, SqlDialect const& dialect)
{
    std::set<std::string> names;
    for (SqlIndex const& index : ViewSql(view, dialect).indexes()) {
        names.insert(index.name + '\n');
    }
    return fmt::to_string(fmt::join(names, ""));
}

constexpr std::int64_t common_number = 5;

std::vector<std::pair<Column, ColumnValue>> fields_with(std::int64_t number)
{
    return {{city, fmt::format("c{}", number)},           {balance, number},
            {serial, static_cast<std::uint64_t>(number)}, {ratio, static_cast<double>(number) / 8},
            {is_open, number == common_number},           {since, number * 1'000'000}};
}

// Returns every form of the statements with which the store reads rows.
std::vector<ViewStatement> statements_of_store(SqlDialect const& dialect)
{
    ViewSql const sql(accounts, dialect);
    std::vector all{sql.find_incomplete({{}, 10}), sql.find_incomplete({"k1500", 10}),
                    sql.find_incomplete({"k1500", 10, true})};
    for (auto const& [column, value] : fields_with(common_number)) {
        std::size_t const index = index_by(column);
        all.push_back(sql.find_unready({index}));
        for (bool const descending : {false, true}) {
            SelectPage::Position const deep{value, descending ? "k1010" : "k1990"};
            for (SelectPage const& page :
                 {SelectPage{index, {}, {}, {}, descending, 10},
                  SelectPage{index, {}, {}, {}, descending, 10, deep},
                  SelectPage{index, value, {}, {}, descending, 10},
                  SelectPage{index, {}, value, value, descending, 10},
                  SelectPage{index, {}, value, value, descending, 10, deep},
                  SelectPage{index, ColumnValue(), {}, {}, descending, 10},
                  SelectPage{index, ColumnValue(), {}, {}, descending, 10, {{{}, "k1500"}}}}) {
                std::ranges::copy(sql.select(page), std::back_inserter(all));
            }
        }
    }
    return all;
}

// This is much faster than a commit for each row.
template <class Client>
void insert_rows(Client& client, janus::GrainView const& view,
                 std::vector<std::pair<std::string, janus::StoreColumns>> const& rows)
{
    std::vector<std::string> values;
    for (auto const& [key, columns] : rows) {
        values.push_back(
            fmt::format("('{}', CAST('{}' AS {}), 1, 1, 1, 1, 1, 1, {}, {})", view.type, key,
                        std::is_same_v<Client, SqliteClient> ? "blob" : "bytea",
                        quote_sql(columns.indexed, '\''), quote_sql(columns.plain, '\'')));
    }
    client.sql(fmt::format("INSERT INTO {} (type, key, etag, epoch, owner, write_id, revision,"
                           " stored_at, indexed_fields, plain_fields) VALUES {}",
                           ViewSql(view, client.dialect).table(), fmt::join(values, ", ")));
}

bool has(std::string const& text, std::string_view part)
{
    return text.find(part) != std::string::npos;
}

} // namespace

// The SQL view and the statements of the store are prepared while the table is empty. One half of
// the rows has the same values, and the other half has different ones.
TEMPLATE_TEST_CASE("queries and reports read only the rows that they need", "[store][query]",
                   SqliteClient, PostgresqlClient)
{
    TestType client;
    auto const store = client.open();
    keys_from(*store, all_by(balance)); // creates the table
    typename TestType::Meter meter(client);
    std::vector<ViewStatement> const statements = statements_of_store(client.dialect);
    auto const check_store = [&] {
        for (ViewStatement const& statement : statements) {
            meter.check_statement(statement);
        }
    };
    auto const check_reports = [&] {
        for (char const* const rest :
             {"WHERE owner = 'k2900'", "WHERE owner >= 'k2' ORDER BY owner LIMIT 10",
              "WHERE city = 'c2900'", "WHERE balance = 2900", "WHERE serial = '2900'",
              "WHERE ratio = 362.5", "WHERE ratio > 374", "ORDER BY ratio DESC LIMIT 10",
              "ORDER BY open DESC LIMIT 10", "WHERE since = '1970-01-01 00:48:20'",
              "WHERE since BETWEEN '1970-01-01 00:48:20' AND '1970-01-01 00:48:25'",
              "ORDER BY since DESC LIMIT 10"}) {
            meter.check_report(fmt::format("SELECT visits FROM accounts {}", rest));
        }
    };
    check_store(); // without the indexes
    update_schema(*store);
    check_store();
    check_reports();
    std::vector<std::pair<std::string, janus::StoreColumns>> rows;
    for (std::int64_t i = 1'000; i < 3'000; ++i) {
        std::string const key = fmt::format("k{}", i);
        rows.emplace_back(key, columns_with(key, fields_with(i < 2'000 ? common_number : i)));
    }
    insert_rows(client, accounts, rows);
    for (bool const has_statistics : {false, true}) {
        CAPTURE(has_statistics);
        check_store();
        check_reports();
        client.sql("ANALYZE");
    }
}

// One half of the rows has the same city, and only a few of all rows lack a field.
TEMPLATE_TEST_CASE("compound indexes serve queries, counts, checks and reports", "[store][query]",
                   SqliteClient, PostgresqlClient)
{
    TestType client;
    auto const store = client.open();
    update_schema(*store, compound);
    keys_from(*store, {compound, BuildUniqueIndex{unique_pair}});
    std::vector<std::pair<std::string, janus::StoreColumns>> rows;
    for (std::int64_t i = 1'000; i < 3'000; ++i) {
        std::string const key = fmt::format("k{}", i);
        auto fields = fields_with(i);
        fields[0].second = fmt::format("c{}", i < 2'000 ? common_number : i);
        rows.emplace_back(key, columns_with(key, fields, compound));
    }
    insert_rows(client, compound, rows);
    typename TestType::Meter meter(client);
    ViewSql const sql(compound, client.dialect);
    ColumnValues const common{std::string("c5")};
    ColumnValue const middle = std::int64_t{1'500'000'000};
    auto const check = check_of_pair(common[0], std::int64_t{1'500});
    for (bool const has_statistics : {false, true}) {
        CAPTURE(has_statistics);
        for (SelectPage const& page :
             {SelectPage{city_and_since, {}, {}, {}, true, 10, {}, common},
              {city_and_since, {}, {}, {}, false, 10, {{middle, "k1500"}}, common},
              {city_and_since, {}, {}, {}, true, 10, {{middle, "k1500"}}, common},
              {city_and_since, {}, {}, {}, false, 10, {}, {ColumnValue()}},
              {city_and_since,
               {},
               middle,
               middle,
               false,
               0,
               {},
               common,
               SelectPage::Purpose::count},
              {unique_pair, ColumnValue(), {}, {}, false, 10, {}, common},
              {unique_pair, {}, {}, {}, true, 10, {}, common},
              {owner_and_balance, {}, {}, {}, false, 10, {}, {std::string("k2900")}},
              {four_fields, {}, {}, {}, false, 10, {}, {middle, 187.5, std::uint64_t{1'500}}},
              std::get<SelectPage>(check.operation)}) {
            meter.check_statement(sql.find_unready(page));
            for (ViewStatement const& statement : sql.select(page)) {
                meter.check_statement(statement);
            }
        }
        for (char const* const rest : {"WHERE city = 'c5' ORDER BY since DESC LIMIT 2",
                                       "WHERE city = 'c5' AND balance BETWEEN 1500 AND 1505",
                                       "WHERE owner = 'k2900' AND balance > 0"}) {
            meter.check_report(fmt::format("SELECT visits FROM accounts {}", rest));
        }
        client.sql("ANALYZE");
    }
}

TEST_CASE("PostgreSQL drops what a failed build of a unique index has left", "[store][query]")
{
    using postgresql_clients::Person;
    PostgresqlClient client;
    auto const store = client.open();
    update_schema(*store, compound);
    Person person(client.server.url());
    Person observer(client.server.url());
    ColumnValues const pair{std::string("Oslo"), std::int64_t{1}};
    janus::StoreColumns const columns =
        columns_with("", {{city, pair[0]}, {balance, pair[1]}}, compound);
    put(*store, next_write(*store, "ann", columns));
    // The search for duplicates cannot see this row, for which the build then waits.
    person.begin(fmt::format("INSERT INTO janus_grains (type, key, owner, indexed_fields)"
                             " VALUES ('bank.Account', 'bob', 1, {})",
                             quote_sql(columns.indexed, '\'')));
    ViewRequest const build{compound, BuildUniqueIndex{unique_pair}};
    std::future<ViewResult> building = start_request(*store, build);
    observer.await("EXISTS (SELECT FROM pg_stat_activity WHERE query LIKE 'CREATE UNIQUE%'"
                   " AND wait_event_type = 'Lock')");
    person.sql("COMMIT");
    CHECK(store_calls::wait_for(std::move(building)).refusal == ViewResult::Refusal::duplicate);
    constexpr char const* invalid = "SELECT count(*) FROM pg_index WHERE NOT indisvalid";
    REQUIRE(observer.sql(invalid) == 1);
    ViewRequest const check = check_of_pair(pair[0], pair[1]);
    CHECK(try_request(*store, check).refusal == ViewResult::Refusal::not_ready);
    CHECK(try_request(*store, build).rows.size() == 2);
    CHECK(observer.sql(invalid) == 0);
    person.sql("DELETE FROM janus_grains WHERE key = 'bob'");
    keys_from(*store, build);
    CHECK(keys_from(*store, check) == "ann ");
}

TEST_CASE("PostgreSQL reads only the rows that it fills, even without statistics", "[store][query]")
{
    PostgresqlClient client;
    std::string const table = ViewSql(accounts, client.dialect).table();
    {
        auto const store = client.open();
        update_schema(*store);
        std::vector<std::pair<std::string, janus::StoreColumns>> rows;
        for (int i = 0; i < 1'000; ++i) {
            rows.emplace_back(std::to_string(i), columns_with("", {}, old_accounts));
        }
        insert_rows(client, accounts, rows);
        keys_from(*store, {accounts, FillColumns{{{"5", 1, 1, columns_with("5", {})},
                                                  {"6", 1, 1, columns_with("6", {})}}}});
    } // the sessions end, and report their statistics
    postgresql_clients::Person observer(client.server.url());
    std::string const from = fmt::format(" FROM pg_stat_user_tables WHERE relname = '{}'", table);
    observer.await("n_tup_upd = 2" + from);
    CHECK(observer.sql("SELECT seq_tup_read + idx_tup_fetch" + from) <= 4);
}

TEMPLATE_TEST_CASE("a report finds a grain by every kind of key", "[store][query]", SqliteClient,
                   PostgresqlClient)
{
    static constexpr std::array<janus::ViewColumn, 7> columns{
        {{"spot", ColumnType::opaque, ColumnRole::key},
         {"seller", ColumnType::text, ColumnRole::key},
         {"name", ColumnType::text, ColumnRole::key},
         {"serial", ColumnType::u64, ColumnRole::key},
         {"made", ColumnType::timestamp, ColumnRole::key},
         {"size", ColumnType::real, ColumnRole::key},
         {"stock", ColumnType::integer, ColumnRole::field}}};
    static constexpr janus::GrainView products{"shop.Product", "products", 1, columns};
    TestType client;
    auto const store = client.open();
    update_schema(*store, products);
    std::vector<std::pair<std::string, janus::StoreColumns>> rows;
    auto const add = [&](std::string const& seller, std::string const& name, std::int64_t number) {
        rows.emplace_back(
            std::to_string(rows.size()),
            encode_columns(products, {ColumnValue(), seller, name,
                                      static_cast<std::uint64_t>(number), number, 0.5, number}));
    };
    for (std::int64_t i = 0; i < 2'000; ++i) {
        add(i < 1'000 ? "large" : std::to_string(i), "tea", i);
    }
    std::string const longest = noise(max_indexed_key_text - 1, 1);
    add("a", longest, 1);
    add("b", longest + "x", 2);
    add("b", longest + noise(10'000, 2), 3);
    insert_rows(client, products, rows);

    typename TestType::Meter meter(client);
    auto const stock = [&](std::string const& condition) {
        std::string const report = "SELECT CAST(stock AS text) FROM products WHERE " + condition;
        meter.check_report(report);
        return client.sql(report + " ORDER BY stock");
    };
    CHECK(stock("seller = '1500'") == "1500\n");
    CHECK(stock("seller = 'large' AND name = 'tea' AND serial = '900'") == "900\n");
    CHECK(stock("seller = 'a' AND name = " + quote_sql(longest, '\'')) == "1\n");
    CHECK(stock("seller = 'b' AND name >= " + quote_sql(longest.substr(0, 256), '\'')) == "2\n3\n");
    CHECK(client.sql("SELECT CAST(count(DISTINCT name) AS text) FROM products") == "4\n");
    CHECK(decode_columns(products, rows.back().second)[2] ==
          ColumnValue(longest + noise(10'000, 2)));
}

TEMPLATE_TEST_CASE("a report gets exact floats and times", "[store][query]", SqliteClient,
                   PostgresqlClient)
{
    TestType client;
    auto const store = client.open();
    update_schema(*store);
    // There is a float with each exponent, and SQLite 3.45 would parse the first one wrongly.
    std::vector<double> reals{88.6764444228616, 0.0, std::numeric_limits<double>::denorm_min(),
                              std::numeric_limits<double>::lowest()};
    for (std::uint64_t exponent = 0; exponent < 2'047; ++exponent) {
        std::uint64_t const fraction = (exponent + 1) * 0x9E37'79B9'7F4A'7C15 >> 12;
        reals.push_back(std::bit_cast<double>(exponent % 2 << 63 | exponent << 52 | fraction));
    }
    std::vector<std::pair<std::int64_t, std::string>> const times{
        {INT64_MIN, "0001-01-01 00:00:00"},
        {min_shown_time + 1, "0001-01-01 00:00:00.000001"},
        {-52'695'014'400'000'000, "0300-03-01 00:00:00"},
        {-1, "1969-12-31 23:59:59.999999"},
        {951'782'400'250'000, "2000-02-29 00:00:00.250"},
        {978'307'200'000'000, "2001-01-01 00:00:00"},
        {max_shown_time - 1, "9999-12-31 23:59:59.999998"},
        {INT64_MAX, "9999-12-31 23:59:59.999999"}};
    std::vector<std::pair<std::string, janus::StoreColumns>> rows;
    for (std::size_t i = 0; i < reals.size(); ++i) {
        std::string const key = fmt::format("{:04}", i);
        ColumnValue const time = i < times.size() ? ColumnValue(times[i].first) : ColumnValue();
        rows.emplace_back(key, columns_with(key, {{ratio, reals[i]}, {since, time}}));
    }
    insert_rows(client, accounts, rows);
    CHECK((client.reals("SELECT ratio FROM accounts ORDER BY owner") == reals));
    for (std::size_t i = 0; i < times.size(); ++i) {
        CHECK(client.sql(fmt::format("SELECT owner FROM accounts WHERE since = '{}'",
                                     times[i].second)) == fmt::format("{:04}\n", i));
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
    put(*store, "bob", {{serial, std::uint64_t{0}}});
    janus::StoreWrite erasure = next_write(*store, "erased", columns_with("erased", {}));
    erasure.erase = true;
    put(*store, erasure);
    put(*store, next_write(*store, "hidden", {std::string(hidden_row)}));
    // Another grain type has a field of the same name and of another type.
    constexpr std::array<janus::ViewColumn, 1> other{
        {{"balance", ColumnType::text, ColumnRole::field}}};
    janus::StoreWrite write = store_calls::write_of(
        {"Other", "k"}, 0, store_calls::load(*store, {"Other", "k"}).row.epoch, "s");
    write.columns =
        encode_columns({"Other", "", 1, other, old_accounts.indexes}, {std::string("much")});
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

TEMPLATE_TEST_CASE("a view shows a plain column in the rows of a version that indexes it",
                   "[store][query]", SqliteClient, PostgresqlClient)
{
    static constexpr janus::GrainView unindexed{accounts.type, accounts.name, 1, account_columns};
    TestType client;
    auto const store = client.open();
    update_schema(*store, unindexed);
    auto fields = fields_with(common_number);
    fields[0].second = std::string(300, 'c'); // An index has only its beginning.
    put(*store, next_write(*store, "ann", columns_with("ann", fields, unindexed)));
    put(*store, "bob", fields);
    put(*store, "cy", {});
    for (char const* const condition :
         {"length(city) = 300", "balance = '5'", "serial = '5'", "ratio = '0.625'", "open",
          "since = '1970-01-01 00:00:05'"}) {
        CAPTURE(condition);
        CHECK(client.sql(fmt::format("SELECT owner FROM accounts WHERE {} ORDER BY owner",
                                     condition)) == "ann\nbob\n");
    }
    CHECK(client.sql("SELECT owner FROM accounts WHERE ratio IS NULL AND serial IS NULL") ==
          "cy\n");
}

// A tool writes no columns, and an older version writes only some.
TEMPLATE_TEST_CASE("a report fails instead of missing a row that has become unfilled",
                   "[store][query]", SqliteClient, PostgresqlClient)
{
    TestType client;
    auto const store = client.open();
    update_schema(*store);
    put(*store, "ann", fields_with(1));
    janus::StoreColumns const unfilled =
        GENERATE(janus::StoreColumns(), columns_with("bob", {}, old_accounts));
    put(*store, next_write(*store, "bob", unfilled));
    for (char const* const report :
         {"SELECT owner FROM accounts WHERE serial = '2'",
          "SELECT count(*) FROM accounts WHERE ratio > 1", "SELECT max(since) FROM accounts",
          "SELECT serial FROM accounts ORDER BY owner DESC LIMIT 1",
          "SELECT b.owner FROM accounts a JOIN accounts b ON b.ratio > a.balance",
          "SELECT b.owner FROM (SELECT 1 AS n) a LEFT JOIN accounts b ON b.ratio > n"}) {
        CAPTURE(report);
        CHECK_THROWS(client.sql(report));
    }
    put(*store, "bob", fields_with(2));
    CHECK(client.sql("SELECT owner FROM accounts WHERE serial = '2'") == "bob\n");
}

TEMPLATE_TEST_CASE("a report reads the columns that a row has while its backfill is pending",
                   "[store][query]", SqliteClient, PostgresqlClient)
{
    // This version has the balance as a plain column, which the next one indexes.
    static constexpr janus::GrainView unindexed{accounts.type, accounts.name, 1,
                                                old_accounts.columns};
    TestType client;
    auto const store = client.open();
    put(*store,
        next_write(*store, "ann", columns_with("ann", {{balance, std::int64_t{5}}}, unindexed)));
    update_schema(*store);
    CHECK(client.sql("SELECT CAST(sum(balance) AS text) FROM accounts") == "5\n");
    CHECK_THROWS(client.sql("SELECT serial FROM accounts"));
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
                                              old_accounts.columns, old_accounts.indexes};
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
        for (SqlIndex const& index : ViewSql(*view, client.dialect).indexes()) {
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
