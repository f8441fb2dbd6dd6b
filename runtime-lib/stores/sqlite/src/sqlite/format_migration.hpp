#pragma once
// Migrates an SQLite store from an earlier format to the present one, in place.

#include <cstdint>
#include <string>

#include "sqlite/sqlite_connection.hpp"

namespace janus::detail {

/// Migrates the store at `path`, which has the format `from`. Call it in a writing transaction,
/// and roll that back if it throws. Throws StoreError while another process has the store open for
/// writing, SqliteError if a statement fails, and std::system_error if the lock file is unusable.
void migrate_sqlite_store(SqliteConnection& connection, std::string const& path, std::int64_t from);

} // namespace janus::detail
