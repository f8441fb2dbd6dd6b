#pragma once
// DeadLetterSearch looks for dead letters in the rows of the grains that post. The store has no
// index of them, so an operator starts the search, and each request continues it for a short time.
// Only the handlers of the admin port use it.

#include <janus/http.hpp>
#include <janus/store.hpp>

#include "admin/cursor_table.hpp"

namespace janus::detail {

class GrainHost;

class DeadLetterSearch {
public:
    explicit DeadLetterSearch(GrainHost& host) : host_(host) {}

    /// Yields the response to `GET /api/dead-letters`. `cursor` is 0 for a new search. Throws
    /// ApiError and StoreError.
    Task<schema::json::value> search(std::int64_t cursor);

private:
    // Returns the first key from `from` on whose type posts, or nothing if there is none.
    std::optional<StoreKey> skip_to_sender(StoreKey const& from) const;

    GrainHost& host_;
    CursorTable<StoreKey> cursors_;
};

} // namespace janus::detail
