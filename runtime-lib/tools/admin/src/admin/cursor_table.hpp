#pragma once
// CursorTable numbers the positions at which requests continue. The positions stay on this node,
// because a key may be secret. Only the handlers of the admin port use it.

#include <map>
#include <optional>

#include "admin/api_error.hpp"
#include "schema/schema.hpp"

namespace janus::detail {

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
