#pragma once
// Carries out view requests in a session that they share on the primary.

#include <atomic>
#include <memory>

#include "postgresql/connection/shared_session.hpp"
#include "store/view/view_threads.hpp"

namespace janus::detail {

/// Requests fail while the server is on another timeline than `wanted_timeline`, unless that is 0.
/// The variable and `shared` must outlive the engine.
std::unique_ptr<ViewEngine> make_postgresql_views(
    std::shared_ptr<SessionGroup> group, SharedSession& shared,
    std::atomic<std::uint64_t> const& wanted_timeline);

} // namespace janus::detail
