#pragma once
// Reads a whole store without opening it as a `Store`, which may create tables and rows.

#include "store/store_engine.hpp"

namespace janus::detail {

/// Implements `StoreEngine::export_rows`.
void export_sqlite_rows(std::string const& address, RowVisitor const& visit);

} // namespace janus::detail
