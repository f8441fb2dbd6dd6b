#pragma once
// The store in an SQLite file. <janus/store.hpp> declares how programs open it.

#include <memory>
#include <string>

#include <janus/store.hpp>

namespace janus::detail {

/// Implements `StoreEngine::open_for_reading`.
std::unique_ptr<Store> open_sqlite_for_reading(std::string const& path);
/// Implements `StoreEngine::open_for_restore`.
std::unique_ptr<Store> open_sqlite_for_restore(std::string const& path);

} // namespace janus::detail
