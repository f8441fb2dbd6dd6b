#pragma once
// The store in a PostgreSQL server. <janus/store.hpp> declares how programs open it.

#include <janus/store.hpp>

namespace janus::detail {

/// Implements `StoreEngine::open_for_reading`.
std::unique_ptr<Store> open_postgresql_for_reading(std::string const& url);
/// Implements `StoreEngine::open_for_restore`.
std::unique_ptr<Store> open_postgresql_for_restore(std::string const& url);

} // namespace janus::detail
