#pragma once
// What all requests to the dashboard's API have in common: errors, access, parameters and cursors.

#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include <janus/http.hpp>
#include <janus/store.hpp>

#include "schema/schema.hpp"

namespace janus::detail {

// ApiError ends a request to the dashboard's API. Its message says what is wrong and what to do.
struct ApiError : std::runtime_error {
    enum Status : std::uint16_t {
        bad_request = 400,
        unauthorized = 401,
        forbidden = 403,
        not_found = 404,
        wrong_method = 405,
        conflict = 409,
        unavailable = 503
    };

    ApiError(Status http_status, std::string const& message)
        : std::runtime_error(message), status(http_status)
    {}

    Status status;
};

/// What a request may see and do.
enum class AccessLevel : std::uint8_t {
    counts,    ///< Only numbers by node and by type, like those of `/metrics`.
    everything ///< Also keys, state and crash reports, and all actions.
};

/// Returns the level that the request has, which is at least `needed`. If `token` is empty, no
/// request has the level `everything`. Throws ApiError for a request from another site, with a
/// wrong token, or without a token that it needs.
AccessLevel check_access(HttpRequest const& request, std::string const& token, AccessLevel needed);

class GrainHost;
struct GrainType;

// ApiParameters reads the parameters of a request from its query or its form. Its methods throw
// ApiError or schema::Problem for a parameter that is missing or invalid.
class ApiParameters {
public:
    explicit ApiParameters(HttpRequest const& request) : request_(request) {}

    bool has(char const* name) const { return !values(name).empty(); }
    /// Returns a parameter, which must be given exactly once.
    std::string text(char const* name) const;
    std::int64_t number(char const* name) const;
    /// Returns the grain type that `type` names.
    GrainType const& grain_type(GrainHost const& host) const;
    /// Returns the grain that `type` names together with either `id`, or one `key` for each part of
    /// the key. The program has the type of the result, and can read its key.
    StoreKey grain(GrainHost const& host) const;

private:
    std::vector<std::string> values(char const* name) const;

    HttpRequest const& request_;
};

// CursorTable numbers the positions at which requests continue. The positions stay on this node,
// because a key may be secret. Only the handlers of the admin port use it.
template <class Position> class CursorTable {
public:
    /// Returns the value of `cursor` in a response, which is null if there is no next position.
    schema::json::value remember(std::optional<Position> next)
    {
        if (!next) {
            return nullptr;
        }
        positions_.emplace(++last_cursor_, *std::move(next));
        if (positions_.size() > max_cursors) {
            positions_.erase(positions_.begin());
        }
        return last_cursor_;
    }

    /// Returns a position. Throws ApiError if newer ones have replaced it.
    Position at(std::int64_t cursor) const
    {
        if (!positions_.contains(cursor)) {
            throw ApiError(ApiError::not_found, "this search has expired; start it again");
        }
        return positions_.at(cursor);
    }

private:
    static constexpr std::size_t max_cursors = 256; // enough for several operators to page back

    std::map<std::int64_t, Position> positions_;
    std::int64_t last_cursor_ = 0;
};

} // namespace janus::detail
