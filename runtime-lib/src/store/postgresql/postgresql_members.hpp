#pragma once
// The table of members in a PostgreSQL server. A session that has ended proves nothing there: its
// process may only have lost the connection.

#include <memory>

#include "store/member_table.hpp"

namespace janus::detail {

// Makes its tables if they are missing. Throws StoreError.
std::unique_ptr<MemberTable> open_postgresql_members(std::string const& url);

} // namespace janus::detail
