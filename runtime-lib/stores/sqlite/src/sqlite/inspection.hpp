#pragma once
// Reads an SQLite store on a connection of its own, without opening it as a `Store`, which may
// create tables and rows.

#include <string>
#include <vector>

#include <janus/store.hpp>

#include "sqlite/store_file.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

// Lists the grain types in a store, and which of them belong to other programs. It opens its own
// connection, so any thread may call it.

// Also records in the store which types `user` knows. Throws SqliteError.
std::vector<StoredType> types_in(std::string const& path, StoreFile const& file,
                                 StoreUser const& user);

// Reads a whole store without opening it as a `Store`, which may create tables and rows.

/// Implements `StoreEngine::export_rows`.
void export_sqlite_rows(std::string const& address, RowVisitor const& visit);

// Checks the structure of an SQLite store. See docs/internals/damage.md.

/// Implements `StoreEngine::find_damage`.
std::vector<StoreDamage> find_sqlite_damage(std::string const& address);

} // namespace janus::detail
