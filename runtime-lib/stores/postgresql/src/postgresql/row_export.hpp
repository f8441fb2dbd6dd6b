#pragma once
// Reads a whole store without opening it as a `Store`, which may create tables and rows.

#include "store/store_engine.hpp"

namespace janus::detail {

/// Implements `StoreEngine::export_rows`.
void export_postgresql_rows(std::string const& address, RowVisitor const& visit);
/// Implements `StoreEngine::find_damage`.
std::vector<StoreDamage> find_postgresql_damage(std::string const& address);

} // namespace janus::detail
