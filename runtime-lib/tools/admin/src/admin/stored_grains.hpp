#pragma once
// The requests of the dashboard's API that read the store: lists of grains, searches by an index,
// entries of tables, dead letters and pending posts. They own no row. Their tasks throw ApiError if
// the store fails or is slow, and StoreError if it cannot be opened.

#include <vector>

#include <janus/http.hpp>
#include <janus/store.hpp>
#include <janus/task.hpp>

#include "admin/api_request.hpp"
#include "admin/node_reporter.hpp"
#include "delivery/stored_posts.hpp"
#include "queries/query.hpp"
#include "schema/schema.hpp"

namespace janus::detail {

class GrainHost;

/// A row as the store has returned it.
struct FoundRow {
    StoreKey key;
    StoreRow row; ///< Its changes are folded into one snapshot.
    bool is_damaged;

    /// Decodes the row's posts. The result is empty if the row has no state or is damaged.
    StoredPosts posts() const;
};

/// Visits the row of each key, in the same order.
Task<> visit_stored_rows(GrainHost& host, std::vector<StoreKey> keys,
                         std::function<void(FoundRow&)> visit);

// GrainListing lists the stored grains of a type in the order of their encoded keys, one page for
// each request. Only the handlers of the admin port use it.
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

// IndexSearch finds grains by an indexed field, with the same query as the program's `by_FIELD`.
// No secret can be in its results, because a secret cannot be a column. Only the handlers of the
// admin port use it.
class IndexSearch {
public:
    explicit IndexSearch(ObservedNode node) : node_(node) {}

    /// Yields the response to `GET /api/grains` with an `index`. Throws ApiError.
    Task<schema::json::value> search(GrainType const& type, ApiParameters parameters);

private:
    struct Position {
        GrainType const* type;
        ViewRow last_row;
    };

    Query<ColumnValue, ViewRow> query_of(GrainType const& type, ViewColumn const& column,
                                         ApiParameters const& parameters) const;

    ObservedNode const node_;
    CursorTable<Position> cursors_;
};

/// Returns the names of the type's tables, except those that are secret.
schema::json::array table_names(GrainType const& type);
/// Yields the response to `GET /api/grain/entries`. Also throws schema::Problem.
Task<schema::json::value> read_table_page(GrainHost& host, ApiParameters parameters);

// DeadLetterSearch looks for dead letters in the rows of the grains that post. The store has no
// index of them, so an operator starts the search, and each request continues it for a short time.
// Only the handlers of the admin port use it.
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

/// Limits the posts in one response.
inline constexpr std::size_t max_shown_posts = 100;

/// Returns up to `limit` posts of one outbox, the oldest first. A post has only the name of its
/// message, because the fields may be secret. Any thread may call it.
schema::json::array pending_posts_json(GrainHost const& host, StoreKey const& sender,
                                       StoredPosts const& posts, std::size_t limit);

/// Yields the response to `GET /api/posts`. Throws ApiError and StoreError.
Task<schema::json::value> find_pending_posts(GrainHost& host);

} // namespace janus::detail
