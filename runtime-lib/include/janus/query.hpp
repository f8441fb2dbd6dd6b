#pragma once
// Queries find grains by the value of an indexed field. They read only the store, and activate no
// grain. Call them from an actor or from `main`.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <janus/detail/store/column_value.hpp>
#include <janus/detail/values/components.hpp>
#include <janus/grain.hpp>
#include <janus/grain_view.hpp>

namespace janus {

/// The largest `limit` of a query.
inline constexpr std::int64_t max_query_limit = 10'000;

/// Selects one page of the grains whose indexed field, of type `V`, has certain values. If the
/// field is an `Option<X>`, then so is `V`. Without `equals`, the query never finds `none` or a
/// float that is not finite.
template <class V, class Row> struct Query {
    std::optional<V> equals = {}; ///< Finds only this value. It excludes `from` and `to`.
    std::optional<V> from = {};   ///< The smallest value to find, whatever the direction.
    std::optional<V> to = {};     ///< The largest value to find, whatever the direction.
    bool descending = false;      ///< Reverses the order of the rows.
    std::int64_t limit = 100;     ///< The largest number of rows to return.
    Option<Row> after = {};       ///< The last row of the previous page.
};

namespace detail {

// A row of a query's result, with its encoded key.
struct ViewRow {
    std::string key;
    ColumnValues values;
};

// Implements `grain_query` without the types of the key and the fields.
JANUS_NEEDS_GRAINS Task<Result<std::vector<ViewRow>, Error>> query_rows(
    GrainType const& type, std::size_t column, Query<ColumnValue, ViewRow> query);
// Returns the error for a row that another version of the program has written.
Error unreadable_row_error(GrainType const& type);

template <class Key, class Row> ViewRow to_view_row(Row row)
{
    auto const fields = row.janus_fields();
    ViewRow converted;
    append_columns(converted.values, fields);
    [&]<std::size_t... part>(std::index_sequence<part...>) {
        converted.key = encoded_key(encode_key(Key(std::get<part>(fields)...)));
    }(std::make_index_sequence<std::tuple_size_v<Key>>());
    return converted;
}

template <class Key, class Row> bool from_view_row(ViewRow const& found, Row& row)
{
    constexpr std::size_t parts = std::tuple_size_v<Key>;
    Option<Key> key = decode<Key>(found.key);
    auto const fields = row.janus_fields();
    auto const assign = [&]<std::size_t column>() {
        if constexpr (column < parts) {
            std::get<column>(fields) = std::move(std::get<column>(*key));
            return true;
        } else {
            return from_column(found.values[column], std::get<column>(fields));
        }
    };
    return key.is_some() && [&]<std::size_t... column>(std::index_sequence<column...>) {
        return (assign.template operator()<column>() && ...);
    }(std::make_index_sequence<std::tuple_size_v<decltype(fields)>>());
}

template <class Key, class Row>
Task<Result<List<Row>, Error>> query_as(GrainType const& type, std::size_t column,
                                        Query<ColumnValue, ViewRow> query)
{
    auto querying = query_rows(type, column, std::move(query));
    Result<std::vector<ViewRow>, Error> found = co_await querying;
    if (found.is_error()) {
        co_return std::move(found).failure();
    }
    List<Row> rows;
    for (ViewRow const& one : *found) {
        Row row{};
        if (!from_view_row<Key>(one, row)) {
            co_return unreadable_row_error(type);
        }
        rows.push(std::move(row));
    }
    co_return rows;
}

} // namespace detail

/// Implements `Account.by_city(…)`. Returns a task that yields one page of the grains of class `T`,
/// ordered by the value of `column` and then by their encoded keys. `column` is the position of an
/// indexed field in `actor_traits<T>::view.columns`. `Row::janus_fields()` must return a tuple of
/// references to one member for each of these columns.
///
/// The page reflects every write that was acknowledged before the call, and is shorter than `limit`
/// only at the end. A grain whose value changes between two pages may be missed or seen twice.
/// In text, each NUL is replaced by U+FFFD. A float that is not finite is returned as NaN, or as
/// `none` if the field is an option.
///
/// The task fails with one of these errors:
/// - `NotReady`: after three seconds, some stored grains have still not been indexed by this field.
/// - `InvalidQuery`: `limit` is negative or above `max_query_limit`, a float is not finite, a
///   bound is `none`, or `equals` has a bound too.
/// - `Overloaded`: too many queries of this node are waiting for the store.
/// - `Timeout`: the store has taken longer than five seconds for the page.
/// - `StorageFailed`: the store was unavailable for five seconds, or a row has a key or a value
///   that only another version of the program can read.
template <class T, class V, class Row>
Task<Result<List<Row>, Error>> grain_query(std::size_t column, Query<V, Row> const& query)
{
    using Key = typename detail::InterfaceOf<T>::key;
    auto const erased = [](std::optional<V> const& value) {
        return value ? std::optional(detail::to_column(*value)) : std::nullopt;
    };
    Query<detail::ColumnValue, detail::ViewRow> untyped{
        erased(query.equals), erased(query.from), erased(query.to), query.descending, query.limit};
    if (query.after.is_some()) {
        untyped.after = detail::to_view_row<Key>(*query.after);
    }
    return detail::query_as<Key, Row>(detail::grain_type<T>(), column, std::move(untyped));
}

/// Works like the overload above, for the column with this name. Panics if `T` has no such column.
template <class T, class V, class Row>
Task<Result<List<Row>, Error>> grain_query(std::string_view column, Query<V, Row> const& query)
{
    auto const* const exposed = detail::grain_type<T>().exposed;
    auto const columns = exposed ? exposed->view.columns : std::span<ViewColumn const>();
    for (std::size_t position = 0; position < columns.size(); ++position) {
        if (columns[position].name == column) {
            return janus::grain_query<T>(position, query);
        }
    }
    janus::panic("P001", "the grain has no column named " + std::string(column));
}

} // namespace janus
