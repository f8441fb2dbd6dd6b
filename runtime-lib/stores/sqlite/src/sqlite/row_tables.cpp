#include "sqlite/row_tables.hpp"

#include <set>

#include <fmt/format.h>
#include <sqlite3.h>

#include <janus/string.hpp>

#include "store/store_engine.hpp"
#include "store/view/view_sql.hpp"

namespace janus::detail {

namespace {

// A listing has one part for each table, and SQLite allows 500 parts.
constexpr std::int64_t max_own_tables = 490;

std::string for_table(std::string_view sql, std::string_view table)
{
    return String(sql).replace("grains", String(table)).to_std();
}

// The index for the purge uses no column that a plain write assigns.
void create_row_indexes(SqliteConnection& connection, std::string_view table)
{
    constexpr char const* sql = R"(
        CREATE INDEX janus_grains_due ON grains (next_reminder) WHERE next_reminder > 0;
        CREATE INDEX janus_grains_purge ON grains (purge_at, type, key)
            WHERE purge_at > 0 OR indexed_fields = '{}')";
    connection.run(for_table(sql, table).c_str());
}

// The list reveals a table that was dropped, and the indexes reveal a table that a damaged list
// lacks.
std::set<std::string> own_table_names(SqliteConnection& connection)
{
    std::set<std::string> names;
    SqliteStatement indexed(connection, "SELECT tbl_name FROM sqlite_master WHERE tbl_name <> "
                                        "'grains' AND name = 'janus_' || tbl_name || '_purge'");
    while (indexed.step()) {
        names.insert(indexed.bytes(0));
    }
    try {
        for (SqliteStatement types(connection, "SELECT type FROM janus_types"); types.step();) {
            names.insert(table_name_of(types.bytes(0)));
        }
    } catch (SqliteError const& error) {
        if (error.code() != SQLITE_CORRUPT && error.code() != SQLITE_ERROR) {
            throw;
        }
    }
    return names;
}

} // namespace

std::string create_row_table_sql(std::string_view table)
{
    return for_table(R"(CREATE TABLE IF NOT EXISTS grains (
    type TEXT NOT NULL, key BLOB NOT NULL, etag INTEGER NOT NULL, epoch INTEGER NOT NULL,
    owner INTEGER NOT NULL, write_id INTEGER NOT NULL, revision INTEGER NOT NULL,
    stored_at INTEGER NOT NULL, bytes BLOB, checksum INTEGER NOT NULL DEFAULT 0,
    next_reminder INTEGER NOT NULL DEFAULT 0, indexed_fields TEXT, plain_fields TEXT,
    purge_at INTEGER NOT NULL DEFAULT 0, PRIMARY KEY (type, key)))",
                     table);
}

void create_shared_table(SqliteConnection& connection)
{
    connection.run(create_row_table_sql("grains").c_str());
    create_row_indexes(connection, "grains");
    connection.run(
        "CREATE TABLE janus_types (type TEXT PRIMARY KEY, name TEXT NOT NULL) WITHOUT ROWID");
}

bool has_own_table(SqliteConnection& connection, std::string_view type)
{
    return own_table_names(connection).contains(table_name_of(type));
}

bool has_more_shared_rows(SqliteConnection& connection, std::string_view type, std::int64_t count)
{
    return SqliteStatement(connection, "SELECT 1 FROM grains WHERE type = ? LIMIT 1 OFFSET ?")
        .bind(1, type)
        .bind(2, count)
        .step();
}

// `janusc schema sql` may have created the empty table already. Creating its indexes always changes
// the schema version, by which other connections notice the move.
void move_to_own_table(SqliteConnection& connection, std::string_view type)
{
    constexpr char const* move = R"(
        INSERT INTO janus_types VALUES ({0}, '{1}');
        INSERT INTO {1} SELECT type, key, etag, epoch, owner, write_id, revision, stored_at, bytes,
            checksum, next_reminder, indexed_fields, plain_fields, purge_at
            FROM grains WHERE type = {0};
        DELETE FROM grains WHERE type = {0})";
    connection.run("BEGIN IMMEDIATE");
    if (!has_own_table(connection, type)) {
        if (connection.number("SELECT count(*) FROM janus_types") >= max_own_tables) {
            throw SqliteError(SQLITE_ERROR,
                              fmt::format("at most {} types can expose fields", max_own_tables));
        }
        std::string const table = table_name_of(type);
        connection.run(create_row_table_sql(table).c_str());
        connection.run(fmt::format(move, quote_sql(type, '\''), table).c_str());
        create_row_indexes(connection, table);
    }
    connection.run("COMMIT");
}

RowTables::RowTables(SqliteConnection& connection)
    : connection_(connection), read_schema_version_(connection, "PRAGMA schema_version")
{}

void RowTables::refresh()
{
    read_schema_version_.step();
    std::int64_t const version = read_schema_version_.number(0);
    read_schema_version_.reset();
    if (version == schema_version_) {
        return;
    }
    std::map<std::string, Table, std::less<>> listed;
    for (std::string const& name : own_table_names(connection_)) {
        listed[name].name = name;
    }
    by_type_.clear();
    own_.swap(listed);
    unions_.clear();
    schema_version_ = version;
}

SqliteStatement& RowTables::statement(std::string_view type, char const* sql)
{
    auto known = by_type_.find(type);
    if (known == by_type_.end()) {
        auto const own = own_.find(table_name_of(type));
        known = by_type_.emplace(type, own != own_.end() ? &own->second : &shared_).first;
    }
    Table& table = *known->second;
    auto found = table.statements.find(sql);
    if (found == table.statements.end()) {
        std::string const text = for_table(sql, table.name);
        found = table.statements.try_emplace(sql, connection_, text.c_str()).first;
    }
    return found->second;
}

SqliteStatement& RowTables::union_of(char const* select, std::string_view ending)
{
    auto found = unions_.find(select);
    if (found == unions_.end()) {
        std::string text = select;
        for (auto const& [name, table] : own_) {
            text += " UNION ALL " + for_table(select, table.name);
        }
        text.append(" ").append(ending);
        found = unions_.try_emplace(select, connection_, text.c_str()).first;
    }
    return found->second;
}

void RowTables::reset() noexcept
{
    auto const reset_all = [](Statements& statements) {
        for (auto& [sql, statement] : statements) {
            statement.reset();
        }
    };
    read_schema_version_.reset();
    reset_all(shared_.statements);
    for (auto& [name, table] : own_) {
        reset_all(table.statements);
    }
    reset_all(unions_);
}

} // namespace janus::detail
