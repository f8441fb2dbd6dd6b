#pragma once
// The table of a cluster's members in a PostgreSQL store.

#include <memory>

#include "postgresql/connection/session.hpp"
#include "store/member_table.hpp"

namespace janus::detail {

/// Implements `Store::open_members`, with a session of its own, which takes precedence over the
/// sessions of `views`. Throws StoreError.
std::unique_ptr<MemberTable> open_postgresql_members(std::shared_ptr<SessionGroup> const& group,
                                                     std::shared_ptr<SharedSession> const& views);

} // namespace janus::detail
