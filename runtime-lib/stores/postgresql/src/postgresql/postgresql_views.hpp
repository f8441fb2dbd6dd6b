#pragma once
// The views of a PostgreSQL store: their dialect of SQL, and the requests that use them.

#include <atomic>
#include <memory>

#include "postgresql/connection/session.hpp"
#include "store/view/view_sql.hpp"
#include "store/view/view_threads.hpp"

namespace janus::detail {

/// Returns the dialect, which is never destroyed, because a store may still be open at exit.
SqlDialect const& postgresql_dialect();

/// Makes an engine that carries out view requests in a session that they share on the primary.
/// Requests fail while the server is on another timeline than `wanted_timeline`, unless that is 0.
/// The variable and `shared` must outlive the engine.
std::unique_ptr<ViewEngine> make_postgresql_views(
    std::shared_ptr<SessionGroup> group, SharedSession& shared,
    std::atomic<std::uint64_t> const& wanted_timeline);

} // namespace janus::detail
