#pragma once
// The entries of the grains' tables in an SQLite store; see docs/internals/store-engines.md.
// Everything here works inside the caller's transaction, and throws SqliteError.

#include "sqlite/grain_rows.hpp"
#include "store/batching_store.hpp"

namespace janus::detail {

/// Creates `janus_tables` and `janus_entries`.
void create_entry_tables(SqliteConnection& connection);
/// Returns whether the store has either of them. It lacks both until a writer has opened it.
bool has_entry_tables(SqliteConnection& connection);

/// Runs the requests of StoreTables, and the changes that writes make to tables.
class EntryRows {
public:
    EntryRows(StoreFile& file, RowTables& tables) : file_(file), tables_(tables) {}

    /// Applies what a successful write does to the tables of its own grain.
    void apply(StoreWrite const& write);
    /// Retires all tables of a grain.
    void retire(StoreKey const& grain);
    /// Fills `call.page`. Returns false if an entry is damaged.
    bool try_read(BatchingStore::TableCall& call);
    std::vector<TableTag> list(StoreKey const& grain);
    bool has_retired_tables() { return first_retired() != 0; }
    EntryPurge purge(std::size_t limit);

private:
    SqliteStatement& statement(char const* sql) { return tables_.statement({}, sql); }
    // Returns the statement with the key of the grain as its first two parameters.
    SqliteStatement& for_grain(StoreKey const& grain, char const* sql);
    void retire_tags(StoreKey const& grain, std::int64_t first, std::int64_t last);
    // These two return 0 if there is no such table.
    std::int64_t find_id(StoreKey const& grain, TableTag tag);
    std::int64_t first_retired();
    bool has_sql_tables();

    StoreFile& file_;
    RowTables& tables_;
    bool has_sql_tables_ = !file_.is_read_only();
};

} // namespace janus::detail
