#pragma once
// GrainListing lists the stored grains of a type in the order of their encoded keys, one page for
// each request. Only the handlers of the admin port use it.

#include <janus/task.hpp>

#include "admin/cursor_table.hpp"
#include "admin/observed_node.hpp"

namespace janus::detail {

/// The largest number of grains in a response of `GET /api/grains`.
inline constexpr std::size_t grains_per_page = 50;

class GrainListing {
public:
    explicit GrainListing(ObservedNode node) : node_(node) {}

    /// Yields the response to `GET /api/grains` without an index. `cursor` is 0 for the first page.
    /// Throws ApiError and StoreError.
    Task<schema::json::value> list(GrainType const& type, std::int64_t cursor);

private:
    ObservedNode const node_;
    CursorTable<std::string> cursors_; // the first key of the next page
};

} // namespace janus::detail
