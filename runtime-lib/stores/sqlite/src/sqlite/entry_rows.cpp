// Each statement names its index, because SQLite would scan a table that was small during ANALYZE.
#include "sqlite/entry_rows.hpp"

#include "store/hashes.hpp"

namespace janus::detail {

namespace {

// An entry counts once more towards the limit of a purge for each page that its value takes.
constexpr std::int64_t bytes_per_page = 4'096;

// Returns the first column of the first row, or 0 if there is no row.
std::int64_t first_number(SqliteStatement& select)
{
    std::int64_t const number = select.step() ? select.number(0) : 0;
    select.reset();
    return number;
}

} // namespace

// A retired table has the empty type and key, and its id as its tag. The entries have row ids,
// because a search in a table WITHOUT ROWID reads the whole of each large value that it passes.
void create_entry_tables(SqliteConnection& connection)
{
    connection.run(R"(
        CREATE TABLE janus_tables (
            id INTEGER PRIMARY KEY AUTOINCREMENT, type TEXT NOT NULL, key BLOB NOT NULL,
            tag INTEGER NOT NULL);
        CREATE UNIQUE INDEX janus_tables_tag ON janus_tables (type, key, tag);
        CREATE TABLE janus_entries (
            id INTEGER NOT NULL, key BLOB NOT NULL, checksum INTEGER NOT NULL, value BLOB NOT NULL);
        CREATE UNIQUE INDEX janus_entries_key ON janus_entries (id, key))");
}

bool has_entry_tables(SqliteConnection& connection)
{
    return connection.number("SELECT count(*) FROM sqlite_master"
                             " WHERE name IN ('janus_tables', 'janus_entries')") != 0;
}

bool EntryRows::has_sql_tables()
{
    has_sql_tables_ = has_sql_tables_ || has_entry_tables(file_.connection());
    return has_sql_tables_;
}

SqliteStatement& EntryRows::for_grain(StoreKey const& grain, char const* sql)
{
    return tables_.statement(grain.type, sql)
        .bind(1, std::string_view(grain.type))
        .bind_blob(2, grain.key);
}

std::int64_t EntryRows::find_id(StoreKey const& grain, TableTag tag)
{
    constexpr char const* sql = "SELECT id FROM janus_tables INDEXED BY janus_tables_tag"
                                " WHERE type = ?1 AND key = ?2 AND tag = ?3";
    return has_sql_tables() ? first_number(for_grain(grain, sql).bind(3, std::int64_t{tag})) : 0;
}

void EntryRows::retire_tags(StoreKey const& grain, std::int64_t first, std::int64_t last)
{
    constexpr char const* sql =
        "UPDATE OR FAIL janus_tables INDEXED BY janus_tables_tag SET type = '', key = x'', tag = id"
        " WHERE type = ?1 AND key = ?2 AND tag BETWEEN ?3 AND ?4";
    for_grain(grain, sql).bind(3, first).bind(4, last).run();
}

void EntryRows::retire(StoreKey const& grain)
{
    retire_tags(grain, 0, UINT32_MAX);
}

void EntryRows::apply(StoreWrite const& write)
{
    if (retires_all_tables(write)) {
        retire(write.key);
    }
    for (MergedTableChange const& change : table_changes_of(write)) {
        if (change.clears) {
            retire_tags(write.key, change.table, change.table);
        }
        std::int64_t id = find_id(write.key, change.table);
        if (id == 0) {
            for_grain(write.key, "INSERT INTO janus_tables (type, key, tag) VALUES (?1, ?2, ?3)")
                .bind(3, std::int64_t{change.table})
                .run();
            id = file_.connection().last_row_id();
        }
        SqliteStatement& set =
            statement("INSERT INTO janus_entries VALUES (?1, ?2, ?3, ?4)"
                      " ON CONFLICT (id, key) DO UPDATE SET checksum = ?3, value = ?4");
        SqliteStatement& remove = statement(
            "DELETE FROM janus_entries INDEXED BY janus_entries_key WHERE id = ?1 AND key = ?2");
        std::uint64_t const of_table = checksum_of_table(write.key, change.table);
        for (auto const* const entry : change.entries) {
            auto const& [key, value] = *entry;
            if (value) {
                set.bind(3, std::int64_t{checksum_of_entry(of_table, key, *value)})
                    .bind_blob(4, *value);
            }
            (value ? set : remove).bind(1, id).bind_blob(2, key).run();
        }
    }
}

bool EntryRows::try_read(BatchingStore::TableCall& call)
{
    constexpr char const* ascending =
        "SELECT key, value, checksum FROM janus_entries INDEXED BY janus_entries_key"
        " WHERE id = ?1 AND key >= ?2 AND key < ?3 ORDER BY key";
    static auto const& descending = *new std::string(std::string(ascending) + " DESC");
    EntryQuery const& query = call.query;
    call.page = {};
    call.page.write_id = static_cast<std::uint64_t>(first_number(
        for_grain(query.grain, "SELECT write_id FROM grains WHERE type = ?1 AND key = ?2")));
    std::int64_t const id = find_id(query.grain, query.table);
    if (id == 0) {
        return true;
    }
    SqliteStatement& select = statement(query.is_descending ? descending.c_str() : ascending);
    select.bind(1, id).bind_blob(2, query.keys.low).bind_blob(3, query.keys.high);
    bool is_whole = true;
    while (is_whole && !call.page.is_full && select.step()) {
        is_whole = call.try_add({select.bytes(0), select.bytes(1)},
                                static_cast<std::uint64_t>(select.number(2)));
    }
    select.reset();
    return is_whole;
}

std::vector<TableTag> EntryRows::list(StoreKey const& grain)
{
    std::vector<TableTag> tags;
    if (has_sql_tables()) {
        SqliteStatement& select =
            for_grain(grain, "SELECT tag FROM janus_tables INDEXED BY janus_tables_tag"
                             " WHERE type = ?1 AND key = ?2 ORDER BY tag");
        while (select.step()) {
            tags.push_back(static_cast<TableTag>(select.number(0)));
        }
        select.reset();
    }
    return tags;
}

std::int64_t EntryRows::first_retired()
{
    constexpr char const* sql =
        "SELECT id FROM janus_tables INDEXED BY janus_tables_tag WHERE type = '' LIMIT 1";
    return has_sql_tables() ? first_number(statement(sql)) : 0;
}

// For each table, this finds the first entry that the limit spares, and deletes those before it.
EntryPurge EntryRows::purge(std::size_t limit)
{
    EntryPurge result{StoreStatus::done};
    auto left = static_cast<std::int64_t>(limit);
    std::int64_t id = first_retired();
    for (; id != 0 && left > 0; id = first_retired()) {
        SqliteStatement& sizes =
            statement("SELECT key, length(value) FROM janus_entries INDEXED BY janus_entries_key"
                      " WHERE id = ?1 ORDER BY key");
        bool has_entry = sizes.bind(1, id).step();
        for (; has_entry && left > 0; has_entry = sizes.step()) {
            left -= 1 + sizes.number(1) / bytes_per_page;
        }
        std::string const spared = has_entry ? sizes.bytes(0) : KeyRange().high;
        sizes.reset();
        statement(
            "DELETE FROM janus_entries INDEXED BY janus_entries_key WHERE id = ?1 AND key < ?2")
            .bind(1, id)
            .bind_blob(2, spared)
            .run();
        result.deleted += static_cast<std::size_t>(file_.connection().changes());
        if (!has_entry) {
            statement("DELETE FROM janus_tables WHERE id = ?1").bind(1, id).run();
            --left;
        }
    }
    result.has_more = id != 0;
    return result;
}

} // namespace janus::detail
