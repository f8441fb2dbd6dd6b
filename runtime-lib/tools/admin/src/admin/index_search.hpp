#pragma once
// IndexSearch finds grains by an indexed field, with the same query as the program's `by_FIELD`.
// No secret can be in its results, because a secret cannot be a column. Only the handlers of the
// admin port use it.

#include "admin/api_parameters.hpp"
#include "admin/cursor_table.hpp"
#include "admin/observed_node.hpp"
#include "queries/query_rows.hpp"

namespace janus::detail {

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

} // namespace janus::detail
