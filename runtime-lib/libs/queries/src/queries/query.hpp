#pragma once
// Runs the queries of a grain type's exposed fields. See docs/internals/queries.md.

#include <janus/detail/store/column_value.hpp>
#include <janus/query.hpp>

namespace janus::detail {

/// A row of a query's result, with its encoded key.
struct ViewRow {
    std::string key;
    ColumnValues values;
    bool is_complete = true; ///< If it is false, some nulls stand for values that are unknown.
};

/// Runs a query without the types of the key and the fields. `index` is the position in
/// `GrainView::indexes` of an index with one field. Fails as `grain_query` does.
Task<Result<std::vector<ViewRow>, Error>> query_rows(GrainType const& type, std::size_t index,
                                                     Query<ColumnValue, ViewRow> query);

} // namespace janus::detail
