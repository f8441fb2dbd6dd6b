#pragma once
// Checks the structure of an SQLite store. See docs/internals/damage.md.

#include "store/store_engine.hpp"

namespace janus::detail {

/// Implements `StoreEngine::find_damage`.
std::vector<StoreDamage> find_sqlite_damage(std::string const& address);

} // namespace janus::detail
