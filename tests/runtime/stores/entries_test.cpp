// The part of the conformance suite for stores that covers tables, and how the engines add their
// SQL tables to an existing store. The checks of a test case share one store, because starting a
// server takes longer than all of them.

#include <catch2.hpp>

#include <csignal>
#include <random>
#include <ranges>

#include "entry_calls.hpp"
#include "file_size_limit.hpp"
#include "providers.hpp"
#include "sqlite/sqlite_connection.hpp"
#include "store/batching_store.hpp"
#include "store/memory_tables.hpp"
#include "store/store_engine.hpp"

namespace entries_test {

using namespace janus::detail;
using namespace entry_calls;
using namespace store_calls;
using Catch::Matchers::ContainsSubstring;
using janus::LoadResult;
using janus::Store;
using janus::StoreKey;
using janus::StoreRow;
using janus::StoreStatus;
using janus::StoreWrite;
using postgresql_clients::Person;
using postgresql_clients::start_commit;

bool is_database(Store& store)
{
    return dynamic_cast<BatchingStore*>(&store) != nullptr;
}

// Returns the write that the grain would make next.
StoreWrite next_write(Store& store, StoreKey const& grain, TableChanges changes = {})
{
    static std::uint64_t write_id = 0;
    LoadResult const found = load(store, grain);
    REQUIRE(found.status == StoreStatus::done);
    StoreWrite write = write_of(grain, found.row.etag, found.row.epoch, "state");
    write.write_id = ++write_id;
    if (!changes.empty()) {
        add_changes(write, std::move(changes));
    }
    return write;
}

void require_stored(Store& store, StoreWrite const& write)
{
    janus::CommitResult const result = commit(store, write);
    INFO(result.failure.text);
    REQUIRE(result.status == StoreStatus::done);
}

StoreStatus remove_row(Store& store, StoreKey const& grain, StoreRow const& row)
{
    return result_of_call<janus::CommitResult>([&](auto done) {
               store.features().purging->edit({RowEdit::Kind::remove, grain, row}, done);
           })
        .status;
}

// Makes the same random changes to a store and to MemoryTables, and compares their reads.
class Comparison {
public:
    explicit Comparison(Store& store) : store_(store) {}

    void run()
    {
        for (int round = 0; round < 24; ++round) {
            write_batch();
            if (round % 8 == 7) {
                remove_one_row();
            }
            for (StoreKey const& grain : grains_) {
                compare(grain);
            }
            purged_ += purge_entries(store_, 1 + below(4)).deleted;
        }
        CHECK(purged_ + purge_all_entries(store_, 3) == model_.purge(SIZE_MAX).deleted);
        CHECK(purged_ > 0);
        CHECK(!has_retired_tables(store_));
    }

private:
    std::size_t below(std::size_t bound) { return random_() % bound; }
    TableTag any_tag() { return below(2) == 0 ? 1 : UINT32_MAX; }

    std::string any_key()
    {
        constexpr std::string_view bytes("\0a\x80\xFE", 4);
        std::string key(below(3), 'x');
        std::ranges::generate(key, [&] { return bytes[below(bytes.size())]; });
        return key;
    }

    TableChanges any_changes()
    {
        TableChanges changes;
        for (std::size_t count = below(8); count-- > 0;) {
            TableChange& table = changes[any_tag()];
            table.clears |= below(20) == 0;
            table.entries[any_key()] =
                below(4) == 0 ? std::nullopt : std::optional(any_key() + any_key());
        }
        return changes;
    }

    StoreWrite any_write(StoreKey const& grain)
    {
        StoreWrite write = next_write(store_, grain, any_changes());
        if (below(3) == 0) {
            add_changes(write, any_changes());
        }
        write.retires_tables = below(15) == 0;
        write.appends = load(store_, grain).row.has_state && below(3) == 0;
        if (!write.appends && below(15) == 0) {
            write.erase = true;
            write.tables = nullptr;
        }
        write.epoch += below(6) == 0 ? 1U : 0U; // makes it conflict
        return write;
    }

    // The writes reach a database store in one batch, and the last ones may form a group.
    void write_batch()
    {
        std::vector<StoreWrite> writes;
        std::ranges::shuffle(grains_, random_);
        for (StoreKey const& grain : grains_) {
            writes.push_back(any_write(grain));
        }
        if (store_.has_one_database() && below(2) == 0) {
            writes[0].guests = std::make_shared<std::vector<janus::GuestWrite>>();
            for (int guest = 0; guest < 2; ++guest) {
                writes[0].guests->push_back({writes.back(), store_.owner()});
                writes.pop_back();
            }
        }
        std::promise<void> gate;
        if (is_database(store_)) {
            store_.read({}, [opened = gate.get_future().share()](auto const&) { opened.wait(); });
        }
        std::vector<std::future<janus::CommitResult>> results;
        for (StoreWrite const& write : writes) {
            results.push_back(start_commit(store_, write));
        }
        gate.set_value();
        for (std::size_t at = 0; at < writes.size(); ++at) {
            janus::CommitResult const result = wait_for(std::move(results[at]));
            INFO(result.failure.text);
            REQUIRE((result.status == StoreStatus::done || result.status == StoreStatus::conflict));
            if (result.status == StoreStatus::done) {
                model_.apply(writes[at]);
                std::ranges::for_each(guests_of(writes[at]),
                                      [&](auto const& guest) { model_.apply(guest.write); });
            }
        }
    }

    void remove_one_row()
    {
        StoreRow row = load(store_, grains_[0]).row;
        ++row.epoch;
        CHECK(remove_row(store_, grains_[0], row) == StoreStatus::conflict);
        compare(grains_[0]);
        --row.epoch;
        REQUIRE(remove_row(store_, grains_[0], row) == StoreStatus::done);
        model_.retire(grains_[0]);
    }

    void compare(StoreKey const& grain)
    {
        CHECK(list_tables(store_, grain) == model_.list(grain).tables);
        std::uint64_t const write_id =
            result_of<LoadResult>(store_, &Store::read, grain).row.write_id;
        EntryQuery const part{grain,         any_tag(),    {any_key(), any_key()},
                              below(2) == 0, 1 + below(5), 1 + below(16)};
        for (EntryQuery const& query : {part, {grain, any_tag(), {}, below(2) == 0, 100}}) {
            EntryPage const found = read_entries(store_, query);
            EntryPage const expected = model_.read(query, write_id);
            REQUIRE((found.entries == expected.entries));
            CHECK((found.write_id == write_id && found.is_full == expected.is_full));
        }
    }

    Store& store_;
    std::minstd_rand random_{121};
    std::vector<StoreKey> grains_{{"t", "a"},
                                  {"t", "b"},
                                  {"t", ""},
                                  {"u", "a"},
                                  {"u", std::string(5'000, 'k') + "1"},
                                  {"u", std::string(5'000, 'k') + "2"}};
    MemoryTables model_;
    std::size_t purged_ = 0;
};

void a_repeated_write_changes_nothing(Store& store)
{
    StoreKey const grain{"t", "repeated"};
    StoreWrite const first = next_write(store, grain, {{1, {true, {{"a", "1"}, {"b", "1"}}}}});
    require_stored(store, first);
    CHECK(commit(store, first).status == StoreStatus::conflict);
    require_stored(store, next_write(store, grain, {{1, {false, {{"a", "2"}}}}}));
    CHECK(commit(store, first).status == StoreStatus::conflict);
    CHECK((read_entries(store, {grain, 1, {}, false, 9}).entries ==
           std::vector<StoredEntry>{{"a", "2"}, {"b", "1"}}));
    CHECK((!has_retired_tables(store) || !store.has_one_database()));
    purge_all_entries(store, 9);
}

void large_entries_and_writes_are_stored(Store& store)
{
    StoreKey const grain{"t", "large"};
    std::minstd_rand random;
    std::string key(2'200, 'k'), value(4 << 20, 'v');
    for (std::string* const noise : {&key, &value}) { // a server must not be able to compress them
        std::ranges::generate(*noise, [&] { return static_cast<char>(random() % 255); });
    }
    constexpr std::size_t count = 20'000; // needs several statements
    TableChange many = numbered_entries(count, std::string(100, 'v'));
    require_stored(store, next_write(store, grain,
                                     {{1, {true, {{key, value}, {key + "2", value}}}}, {2, many}}));
    EntryPage const page = read_entries(store, {grain, 1, {}, false, 10'000});
    CHECK((page.is_full && page.entries == std::vector<StoredEntry>{{key, value}}));
    CHECK(read_entries(store, {grain, 2, {}, true, count + 1, SIZE_MAX}).entries.size() == count);

    std::ranges::fill(std::views::values(many.entries), std::nullopt);
    many.entries.erase("000007");
    require_stored(store, next_write(store, grain, {{1, {true}}, {2, many}}));
    CHECK(read_entries(store, {grain, 2, {}, false, 9}).entries.size() == 1);
    CHECK(has_retired_tables(store));
    if (is_database(store)) { // deleting a large value takes as long as deleting many small ones
        CHECK(purge_entries(store, 100).deleted == 1);
    }
    CHECK(purge_all_entries(store, 100) == (is_database(store) ? 1 : 2));
}

TEMPLATE_TEST_CASE("a store keeps the entries of tables", "[store]", MemoryProvider, ModelProvider,
                   DURABLE_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    store->features().tables->allow_tables();
    Comparison(*store).run();
    a_repeated_write_changes_nothing(*store);
    large_entries_and_writes_are_stored(*store);
}

// -- the engines with SQL

// Gives a test the address of a provider's store, and runs SQL on it.
struct Database {
    explicit Database(SqliteProvider const& provider)
        : address(provider.folder.file("store.db")), sql([this](std::string const& text) {
              SqliteConnection connection(address);
              connection.wait_when_busy();
              return static_cast<std::uint64_t>(connection.number(text.c_str()));
          })
    {}
    explicit Database(auto const& provider)
        : address(provider.url()),
          sql([this](std::string const& text) { return Person(address).sql(text); })
    {}

    StoreEngine const& engine() const { return parse_store_address(address).engine; }
    std::unique_ptr<Store> open_for_reading() const { return engine().open_for_reading(address); }
    std::uint64_t format() const { return sql("SELECT version FROM janus_format"); }
    // These two leave the store as release 0.2.0 creates it.
    void lower_format() const
    {
        sql("UPDATE janus_format SET version = 8");
        if (engine().name == "sqlite") {
            sql("PRAGMA user_version = 8");
        }
    }
    void drop_entry_tables() const
    {
        sql("DROP TABLE janus_tables");
        sql("DROP TABLE janus_entries");
        // Unlike Citus, its stand-in does not notice a dropped table.
        if (engine().name == "postgresql" && std::getenv("JANUS_TEST_CITUS") == nullptr &&
            sql("SELECT to_regproc('citus_version') IS NOT NULL")) {
            sql("DELETE FROM pg_dist_partition WHERE logicalrelid::text !~ '^janus'");
        }
    }

    std::string const address;
    std::function<std::uint64_t(std::string const&)> const sql;
};

void writers_add_the_sql_tables(Database const& database, StoreKey const& grain)
{
    CHECK(janus::open_store(database.address, "test")->features().tables->may_have_tables());
    CHECK(database.format() == 9);
    database.lower_format();
    auto const running = janus::open_store(database.address, "test");
    StoreWrite const write = next_write(*running, grain);
    require_stored(*running, write);
    database.drop_entry_tables();
    auto const reader = database.open_for_reading();
    EntryPage const page = read_entries(*reader, {grain, 1});
    CHECK((page.entries.empty() && page.write_id == write.write_id));
    CHECK((list_tables(*reader, grain).empty() && !has_retired_tables(*reader)));

    std::vector<std::future<void>> starts;
    for (int count = 0; count < 3; ++count) {
        starts.push_back(
            std::async(std::launch::async, [&] { janus::open_store(database.address, "test"); }));
    }
    std::ranges::for_each(starts, &std::future<void>::get);
    CHECK((database.format() == 8 && !running->features().tables->may_have_tables()));

    running->features().tables->allow_tables();
    CHECK((database.format() == 9 && running->features().tables->may_have_tables()));
    require_stored(*running, next_write(*running, grain, {{1, numbered_entries(3, "old")}}));
    CHECK(read_entries(*reader, {grain, 1}).entries.size() == 1);
    if (reader->has_one_database()) { // the stand-in for Citus cannot pause its workers
        std::vector<std::string> values;
        auto const overwrite = [&](StoreKey const&, janus::StoreRow const&) {
            require_stored(*running,
                           next_write(*running, grain, {{1, numbered_entries(3, "new")}}));
        };
        database.engine().export_in_order(database.address,
                                          {overwrite, [&](auto, auto, std::string_view value,
                                                          auto) { values.emplace_back(value); }});
        CHECK(values == std::vector<std::string>(3, "old"));
    }
}

void damage_is_found(Database const& database, Store& store, StoreKey const& grain)
{
    require_stored(store, next_write(store, grain, {{2, numbered_entries(1, "moved")}}));
    CHECK(database.engine().find_damage(database.address, DamageCheck::for_lookups).empty());
    database.sql("UPDATE janus_entries SET value = key WHERE key = (SELECT key FROM janus_entries"
                 " ORDER BY key DESC LIMIT 1)");
    database.sql("UPDATE janus_tables SET tag = 3 WHERE tag = 2");
    CHECK(read_entries(store, {grain, 1, {}, false, 2}).entries.size() == 2);
    for (TableTag const table : {1U, 3U}) {
        auto const page = result_of_call<EntryPage>([&](auto done) {
            store.features().tables->read_entries({grain, table, {}, false, 9}, done);
        });
        CHECK((page.status != StoreStatus::done && page.failure.is_row_specific));
        CHECK_THAT(page.failure.text, ContainsSubstring("checksum is wrong"));
    }
    database.sql("DELETE FROM janus_tables WHERE tag = 3");
    CHECK(database.engine().find_damage(database.address, DamageCheck::for_export).at(0).text ==
          lost_table_text);
}

TEMPLATE_TEST_CASE("a database store gains tables while it is in use, and notices their damage",
                   "[store]", DURABLE_PROVIDERS)
{
    TestType provider;
    Database const database(provider);
    StoreKey const grain{"t", "grain"};
    writers_add_the_sql_tables(database, grain);
    auto store = provider.open();
    CHECK((database.format() == 9 && store->features().tables->may_have_tables()));
    damage_is_found(database, *store, grain);

    store.reset();
    database.drop_entry_tables();
    CHECK_THROWS_WITH(provider.open(),
                      ContainsSubstring("janus_tables") || ContainsSubstring("janus_entries"));
}

TEST_CASE("the SQL tables for entries get the owner and the grants of the store", "[store]")
{
    PostgresqlServer const server;
    Database const database(server);
    janus::open_store(postgresql_clients::url_of_plain_role(server), "test");
    database.lower_format();
    database.drop_entry_tables();
    server.tell("sql", "CREATE ROLE writer LOGIN; CREATE ROLE guest;"
                       " GRANT CREATE ON SCHEMA public TO writer;"
                       " GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public"
                       " TO writer; ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO guest");
    std::string const as_writer = server.url() + "&user=writer";
    CHECK_THROWS_WITH(janus::open_store(as_writer, "test"),
                      ContainsSubstring("with the role that owns the tables"));
    server.open();
    CHECK(database.sql(R"(
        SELECT count(*) FROM pg_class own, pg_class model
        WHERE own.relname IN ('janus_tables', 'janus_entries') AND model.relname = 'janus_grains'
            AND own.relowner = model.relowner
            AND own.relacl @> model.relacl AND own.relacl <@ model.relacl)") == 2);
    auto const store = janus::open_store(as_writer, "test");
    store->features().tables->allow_tables();
    require_stored(*store, next_write(*store, {"t", "grain"}, {{1, numbered_entries(1, "v")}}));
}

TEST_CASE("PostgreSQL reads entries without a commit, and purges beside another process", "[store]")
{
    PostgresqlServer const server;
    auto const store = server.open();
    StoreKey const grain{"t", "grain"};
    TableChange three = numbered_entries(3, "v");
    three.clears = true;
    for (int count = 0; count < 3; ++count) {
        require_stored(*store, next_write(*store, grain, {{1, three}}));
    }
    Person person(server.url());
    char const* const next_id = "SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint";
    person.reload("autovacuum", "off");
    std::uint64_t const before = person.sql(next_id);
    CHECK(read_entries(*store, {grain, 1, {}, false, 9}).entries.size() == 3);
    CHECK(person.sql(next_id) == before);

    person.begin("SELECT 1 FROM janus_tables WHERE type = '' LIMIT 1 FOR UPDATE");
    CHECK(purge_all_entries(*store, 2) == 3);
    person.sql("COMMIT");
    CHECK(purge_all_entries(*store, 2) == 3);
    CHECK(person.sql("SELECT count(*) FROM janus_entries") == 3);
}

TEST_CASE("SQLite reads entries on a full disk, and stores none of a failed write", "[store]")
{
    SqliteProvider provider;
    auto const store = provider.open();
    StoreKey const grain{"t", "grain"};
    require_stored(*store, next_write(*store, grain, {{1, numbered_entries(3, "old")}}));
    StoreWrite const write = next_write(*store, grain, {{1, numbered_entries(4, "new")}});
    std::optional<FileSizeLimit> limit(0);
    auto const former_handler = std::signal(SIGXFSZ, SIG_IGN);
    janus::CommitResult const result = commit(*store, write);
    auto const page = result_of_call<EntryPage>(
        [&](auto done) { store->features().tables->read_entries({grain, 1, {}, true, 9}, done); });
    limit.reset();
    std::signal(SIGXFSZ, former_handler);
    CHECK(result.status != StoreStatus::done);
    CHECK((page.entries.size() == 3 && page.entries[0].value == "old"));
}

} // namespace entries_test
