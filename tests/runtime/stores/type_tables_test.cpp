// Tests the tables in which the databases keep the rows of single grain types.

#include <fmt/format.h>

#include "postgresql/postgresql_buckets.hpp"
#include "postgresql/schema.hpp"
#include "sqlite/sqlite_connection.hpp"
#include "store/store_engine.hpp"
#include "views/sample_view.hpp"

namespace type_tables_test {

using Catch::Matchers::ContainsSubstring;
using janus::CommitResult;
using janus::ListResult;
using janus::LoadResult;
using janus::Store;
using janus::StoreKey;
using janus::StoreStatus;
using janus::detail::table_of_type;
using namespace postgresql_clients;
using namespace store_calls;

LoadResult read_row(Store& store, StoreKey const& key)
{
    return result_of<LoadResult>(store, &Store::read, key);
}

void write_row(Store& store, StoreKey const& key, std::int64_t due = 0)
{
    LoadResult const loaded = load(store, key);
    INFO(loaded.failure.text);
    REQUIRE(loaded.status == StoreStatus::done);
    janus::StoreWrite write = write_of(key, loaded.row.etag, loaded.row.epoch, "a");
    write.next_reminder = write.purge_at = janus::RowTime(due);
    REQUIRE(commit(store, write).status == StoreStatus::done);
}

std::string keys_in(ListResult const& listing)
{
    std::string keys;
    for (StoreKey const& key : listing.keys) {
        keys += key.key;
    }
    return keys;
}

TEST_CASE("the name of a type's table never changes", "[store]")
{
    CHECK(janus::detail::table_name_of("bank.Account") == "grains_bank_account_fce59698");
    CHECK(janus::detail::table_name_of(std::string(99, '\'')).size() == 40);
}

// A statement cannot open an index without locking its table.
TEMPLATE_TEST_CASE("the statements of a type touch nothing that belongs to another type", "[store]",
                   PostgresqlServer, PostgresqlBuckets)
{
    TestType provider;
    auto const store = provider.open();
    janus::GrainView const other{"Other", "", 1, sample_view::old_accounts.columns,
                                 sample_view::old_accounts.indexes};
    sample_view::update_schema(*store, other);
    sample_view::update_schema(*store, sample_view::old_accounts);
    Person person(provider.url());
    CHECK(person.sql(fmt::format("SELECT count(*) FROM pg_index WHERE indrelid = '{}'::regclass"
                                 " AND pg_get_indexdef(indexrelid) ~ 'Other'",
                                 table_of_type(sample_view::accounts.type))) == 0);
    person.begin("LOCK " + table_of_type(other.type));

    constexpr int rows = 40; // enough for the statements that take arrays
    std::vector<std::future<CommitResult>> writes;
    for (int number = 0; number < rows; ++number) {
        write_row(*store, sample_view::row_key(std::to_string(number)), 5);
    }
    for (int number = 0; number < rows; ++number) {
        janus::StoreWrite write = write_of(sample_view::row_key(std::to_string(number)), 1, 1, "b");
        write.appends = number % 2 == 0;
        write.columns = sample_view::columns_with("k", {}, sample_view::old_accounts);
        writes.push_back(start_commit(*store, write));
    }
    for (std::future<CommitResult>& write : writes) {
        CHECK(wait_for(std::move(write)).status == StoreStatus::done);
    }
    janus::detail::SelectPage const page{
        index_by(sample_view::city), janus::detail::ColumnValue(), {}, {}, false, 1};
    CHECK(sample_view::keys_from(*store, {sample_view::old_accounts, page}) == "0 ");
}

void only_a_claim_creates_a_table(PostgresqlServer const& server, Person& admin)
{
    auto const store = server.open();
    CHECK(read_row(*store, {"named by a caller", "k"}).status == StoreStatus::done);
    CHECK(commit(*store, write_of({"unclaimed", "k"}, 0, 1, "a")).status == StoreStatus::conflict);
    CHECK(load(*store, {"not \xFF UTF-8", "k"}).failure.is_row_specific);
    CHECK(admin.sql("SELECT count(*) FROM janus_types") == 0);
    write_row(*server.open(), {"named by a caller", "k"});
    CHECK(read_row(*store, {"named by a caller", "k"}).row.bytes == "a");
}

void new_type_needs_no_right_to_create_tables(PostgresqlServer const& server, Person& admin)
{
    server.tell("sql", "CREATE ROLE writer LOGIN; CREATE ROLE reader LOGIN;"
                       " GRANT SELECT ON ALL TABLES IN SCHEMA public TO writer, reader;"
                       " GRANT INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO writer");
    admin.sql("ALTER DEFAULT PRIVILEGES GRANT SELECT, DELETE ON TABLES TO reader");
    StoreKey const key{R"(it's "new\)", "k"};
    auto const reader = janus::open_store(server.url() + "&user=reader", "test");
    CHECK_THAT(load(*reader, key).failure.text, ContainsSubstring("permission denied"));
    write_row(*janus::open_store(server.url() + "&user=writer", "test"), key);
    CHECK(read_row(*reader, key).row.bytes == "a");
    CHECK(admin.sql(fmt::format("SELECT has_table_privilege('reader', '{}', 'DELETE')",
                                table_of_type(key.type))) == 0);
    CHECK(admin.sql("SELECT has_function_privilege('writer', 'janus_create_type_table()',"
                    " 'EXECUTE')") == 0);

    // A table that the role may not write fails no other request of the batch.
    auto const writer = janus::open_store(server.url() + "&user=writer", "test");
    write_row(*writer, {"other", "k"});
    admin.sql(fmt::format("REVOKE ALL ON {} FROM writer", table_of_type(key.type)));
    std::promise<CommitResult> denied, allowed;
    writer->read({}, [&](LoadResult const&) {
        writer->prove({key.type, "proof"}, [&](auto result) { denied.set_value(result); });
        writer->prove({"other", "proof"}, [&](auto result) { allowed.set_value(result); });
    });
    CHECK_THAT(wait_for(denied.get_future()).failure.text, ContainsSubstring("permission denied"));
    CHECK(wait_for(allowed.get_future()).status == StoreStatus::done);
}

// A restore without grants lets every role use the function.
void trigger_lends_no_rights(PostgresqlServer const& server, Person& admin)
{
    admin.sql("GRANT EXECUTE ON FUNCTION janus_create_type_table() TO PUBLIC");
    Person other(server.url() + "&user=reader");
    other.sql("CREATE TEMP TABLE janus_grains (LIKE public.janus_grains) PARTITION BY LIST (type)");
    other.sql("CREATE TEMP TABLE janus_types (type text, name text)");
    other.sql("CREATE TRIGGER borrowed AFTER INSERT ON pg_temp.janus_types FOR EACH ROW"
              " EXECUTE FUNCTION janus_create_type_table()");
    CHECK_THROWS_WITH(other.sql("INSERT INTO pg_temp.janus_types VALUES ('t', 't')"),
                      ContainsSubstring("same owner"));
}

void creation_waits_alone(PostgresqlServer const& server, Person& admin)
{
    auto const store = server.open();
    admin.begin(janus::detail::create_type_table_sql("slow"));
    write_row(*store, {"named by a caller", "beside"});
    std::promise<LoadResult> loaded;
    store->load(StoreKey{"slow", "k"},
                [&](LoadResult result) { loaded.set_value(std::move(result)); });
    auto written = start_commit(*store, write_of({"slow", "k"}, 0, 1, "a"));
    write_row(*store, {"named by a caller", "beside"});
    CHECK(is_pending(written));
    admin.sql("COMMIT");
    CHECK(wait_for(loaded.get_future()).status == StoreStatus::done);
    CHECK(wait_for(std::move(written)).status == StoreStatus::done);
}

void missing_table_is_not_taken_for_an_empty_one(PostgresqlServer const& server, Person& admin)
{
    auto const store = server.open();
    StoreKey const key{"dropped", "k"};
    write_row(*store, key);
    admin.sql("DROP TABLE " + table_of_type(key.type));
    CHECK(load(*store, key).status == StoreStatus::unavailable);
    CHECK_THAT(load(*store, key).failure.text, ContainsSubstring("is missing"));
    CHECK_THAT(read_row(*store, key).failure.text, ContainsSubstring("is missing"));
    write_row(*store, {"named by a caller", "k"});
    CHECK_THROWS_WITH(server.open(), ContainsSubstring("grains of dropped is missing"));
}

TEST_CASE("PostgreSQL gets a table for a type when a grain needs it", "[store]")
{
    PostgresqlServer const server;
    Person admin(server.url());
    only_a_claim_creates_a_table(server, admin);
    new_type_needs_no_right_to_create_tables(server, admin);
    trigger_lends_no_rights(server, admin);
    creation_waits_alone(server, admin);
    missing_table_is_not_taken_for_an_empty_one(server, admin);
}

TEST_CASE("SQLite moves a type that exposes fields away from the others", "[store]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    auto const store = janus::open_store(path, "test");
    write_row(*store, {"a.First", "1"}, 30);
    write_row(*store, sample_view::row_key("2"), 10);
    write_row(*store, {"z.Last", "4"}, 20);
    janus::detail::SqliteConnection person(path);
    constexpr char const* shared_indexes = "SELECT count(*) FROM pragma_index_list('grains')";
    std::int64_t const before = person.number(shared_indexes);

    sample_view::update_schema(*janus::open_store(path, "other"));
    CHECK(person.number(shared_indexes) == before);
    CHECK(read_row(*store, sample_view::row_key("2")).row.bytes == "a");
    write_row(*store, sample_view::row_key("2"), 10);
    write_row(*store, sample_view::row_key("3"), 40);
    CHECK(person.number("SELECT count(*) FROM grains") == 2);
    CHECK(keys_in(result_of<ListResult>(*store, &Store::list, StoreKey{}, 9U)) == "1234");
    CHECK(keys_in(result_of<ListResult>(*store, &Store::list, sample_view::row_key("3"), 1U)) ==
          "3");
    CHECK(keys_in(result_of<ListResult>(*store, &Store::due, 1, 99, 3U)) == "241");
    std::promise<janus::detail::CandidatePage> candidates;
    store->features().purging->list_candidates(
        {{}, janus::RowTime(99), 9}, [&](auto page) { candidates.set_value(std::move(page)); });
    CHECK(wait_for(candidates.get_future()).rows.size() == 4);

    person.run(("DROP TABLE " + janus::detail::table_name_of(sample_view::accounts.type)).c_str());
    CHECK(load(*store, sample_view::row_key("2")).status == StoreStatus::unavailable);
}

} // namespace type_tables_test
