#pragma once
// The table of members in a PostgreSQL server. The end of a session does not prove that a node is
// dead, because its process may only have lost the connection.

#include <memory>

#include "postgresql/connection/session.hpp"
#include "store/member_table.hpp"

namespace janus::detail {

// Creates the tables if they are missing. Throws StoreError.
std::unique_ptr<MemberTable> open_postgresql_members(std::shared_ptr<SessionGroup> const& group);

} // namespace janus::detail
