#pragma once
// The table of a cluster's members in an SQLite store.

#include <memory>
#include <string>

#include "store/member_table.hpp"

namespace janus::detail {

/// Implements `Store::open_members`, with a connection of its own. Throws SqliteError.
std::unique_ptr<MemberTable> open_sqlite_members(std::string const& path, bool only_reads);

} // namespace janus::detail
