// Each step raises the format by one. A step spells its SQL out instead of calling the code that
// creates a new store, because that code changes with the next format.
#include "sqlite/format_migration.hpp"

#include <array>
#include <span>
#include <vector>

#include <boost/endian/conversion.hpp>
#include <fmt/format.h>

#include <janus/store.hpp>

#include "sqlite/process_lock.hpp"
#include "store/store_engine.hpp"
#include "store/view/view_sql.hpp"

namespace janus::detail {

namespace {

// Format 7 keeps `StorePurging::deleted_logical_time` as the fifth of six little-endian numbers in
// the first row of `progress`. Without that time, a grain whose row was purged could number its
// posts as before, and their receivers would drop them as repetitions.
void keep_deleted_logical_time(SqliteConnection& connection)
{
    SqliteStatement record(connection, "SELECT substr(value, 33, 8) FROM progress WHERE id = 1");
    std::string bytes = record.step() ? record.bytes(0) : std::string();
    bytes.resize(sizeof(std::int64_t));
    SqliteStatement(connection, "INSERT INTO janus_deletions VALUES (1, ?)")
        .bind(1, boost::endian::load_little_s64(reinterpret_cast<unsigned char*>(bytes.data())))
        .run();
}

// The result includes the empty tables from `janusc schema sql`, which `janus_types` does not list.
std::vector<std::string> tables_with_last_edit(SqliteConnection& connection)
{
    SqliteStatement found(connection, R"(
        SELECT name FROM sqlite_master
        WHERE type = 'table' AND name GLOB 'grains*' AND sql GLOB '*write_id*last_edit*')");
    std::vector<std::string> names;
    while (found.step()) {
        names.push_back(found.bytes(0));
    }
    return names;
}

// A process of format 7 that is just starting fails at its first write, which needs `progress`.
void migrate_file_from_7(SqliteConnection& connection)
{
    connection.run(R"(
        CREATE TABLE janus_deletions (id INTEGER PRIMARY KEY, logical_time INTEGER NOT NULL);
        ALTER TABLE processes ADD COLUMN counter INTEGER NOT NULL DEFAULT 0)");
    keep_deleted_logical_time(connection);
    connection.run("DROP TABLE progress; DROP TABLE stamp; DROP TABLE stored_keys");
    for (std::string const& table : tables_with_last_edit(connection)) {
        connection.run(
            fmt::format("ALTER TABLE {} DROP COLUMN last_edit", quote_sql(table, '"')).c_str());
    }
}

constexpr std::array file_migration_steps{&migrate_file_from_7};
static_assert(file_migration_steps.size() == store_format - oldest_store_format);

} // namespace

// A process takes its lock in a writing transaction, so none can do that during the migration.
void migrate_sqlite_store(SqliteConnection& connection, std::string const& path, std::int64_t from)
{
    if (ProcessLock(lock_path_of(path)).is_any_held()) {
        throw StoreError(older_process_text(path, from));
    }
    auto const finished_steps = static_cast<std::size_t>(from - oldest_store_format);
    for (auto const step : std::span(file_migration_steps).subspan(finished_steps)) {
        step(connection);
    }
    SqliteStatement(connection, "UPDATE janus_format SET version = ?").bind(1, store_format).run();
}

} // namespace janus::detail
