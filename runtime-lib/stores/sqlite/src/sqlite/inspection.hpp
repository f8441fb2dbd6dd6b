#pragma once
// Examines a whole SQLite store for the tools: it exports the rows, and finds damage. It does not
// open the store as a `Store`, which may create tables and rows.

#include <string>
#include <vector>

#include <janus/store.hpp>

#include "store/store_engine.hpp"

namespace janus::detail {

/// Implements `StoreEngine::export_rows`.
void export_sqlite_rows(std::string const& address, RowVisitor const& visit);
/// Implements `StoreEngine::export_in_order`.
void export_sqlite_in_order(std::string const& address, OrderedExport const& wanted);

/// Implements `StoreEngine::find_damage`; see docs/internals/damage.md.
std::vector<StoreDamage> find_sqlite_damage(std::string const& address, DamageCheck check);

} // namespace janus::detail
