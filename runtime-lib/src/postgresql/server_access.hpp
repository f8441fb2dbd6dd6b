#pragma once
// A rented server may hide its internals: it revokes a privilege, lacks a function, or lets the
// function fail. The store works without each of them, and tells the operator what that costs.

#include <optional>
#include <string>
#include <vector>

#include "postgresql/pipeline.hpp"

namespace janus::detail {

/// Runs one statement, and returns nothing if the server does not offer what the statement uses.
/// Throws PostgresError for any other error. No statement may be queued.
std::optional<Pipeline::Rows> run_if_offered(Pipeline& server, char const* sql);

/// Lists the internals that a session can use.
struct ServerAccess {
    bool sees_timeline = false;
    bool sees_standbys = false;
    bool sees_locks = false;
    bool can_end_sessions = false; ///< Implies `sees_locks`.

    /// Tries the internals other than the timeline. Throws PostgresError.
    static ServerAccess probe(Pipeline& server, bool has_seen_timeline);
    /// Returns a line for each missing internal, which names the guarantee that depends on it.
    std::vector<std::string> warnings() const;
};

} // namespace janus::detail
