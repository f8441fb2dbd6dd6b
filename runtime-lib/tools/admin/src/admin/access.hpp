#pragma once
// Decides what a request to the dashboard's API may see and do.

#include <cstdint>
#include <string>

#include <janus/http.hpp>

namespace janus::detail {

enum class AccessLevel : std::uint8_t {
    counts,    ///< Only numbers by node and by type, like those of `/metrics`.
    everything ///< Also keys, state and crash reports, and all actions.
};

/// Returns the level that the request has, which is at least `needed`. If `token` is empty, no
/// request has the level `everything`. Throws ApiError for a request from another site, with a
/// wrong token, or without a token that it needs.
AccessLevel check_access(HttpRequest const& request, std::string const& token, AccessLevel needed);

} // namespace janus::detail
