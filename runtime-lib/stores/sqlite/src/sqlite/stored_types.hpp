#pragma once
// Lists the grain types in a store, and which of them belong to other programs. It opens its own
// connection, so any thread may call it.

#include <string>
#include <vector>

#include <janus/store.hpp>

#include "sqlite/store_file.hpp"

namespace janus::detail {

// Also records in the store which types `user` knows. Throws SqliteError.
std::vector<StoredType> types_in(std::string const& path, StoreFile const& file,
                                 StoreUser const& user);

} // namespace janus::detail
