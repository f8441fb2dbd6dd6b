#pragma once
// Finds what is wrong with one PostgreSQL server, for `janusc cluster doctor`.

#include <memory>
#include <string>
#include <vector>

#include <janus/store.hpp>

#include "postgresql/connection/session.hpp"

namespace janus::detail {

/// Adds a sentence if all standbys of the server are asynchronous. Throws PostgresError.
void check_standbys(Session& session, std::vector<std::string>& problems);

/// Returns a sentence for each lasting lock and old snapshot, for approaching wraparound, for
/// asynchronous standbys, and for whatever the role may not check. It opens its own session, and
/// blocks for up to two seconds to see what lasts. Throws PostgresError.
StoreDiagnosis::Findings find_server_problems(std::shared_ptr<SessionGroup> group);

} // namespace janus::detail
