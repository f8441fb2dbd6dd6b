#pragma once
// An SQLite store has the table `janus_restore` only while its restore is unfinished. A change of
// the mark therefore changes the schema version, which running programs read in every transaction.

#include "sqlite/sqlite_connection.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

/// Call these two inside a transaction. They throw SqliteError.
RestoreMark read_sqlite_mark(SqliteConnection& connection);
void write_sqlite_mark(SqliteConnection& connection, RestoreMark mark);

/// Works on a connection of its own, because only the store's thread may use that of the store.
class SqliteMarking final : public RestoreMarking {
public:
    explicit SqliteMarking(std::string path) : path_(std::move(path)) {}

    RestoreMark read_restore_mark() override;
    RestoreMark replace_restore_mark(RestoreMark expected, RestoreMark wanted) override;

private:
    std::string const path_;
};

} // namespace janus::detail
