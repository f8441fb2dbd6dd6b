#pragma once
// Queries find grains by the values of indexed fields. They read only the store, and activate no
// grain. Call them from an actor or from `main`.

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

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
    std::optional<V> equals = {};    ///< Finds only this value. It excludes `from` and `to`.
    std::optional<V> from = {};      ///< The smallest value to find, whatever the direction.
    std::optional<V> to = {};        ///< The largest value to find, whatever the direction.
    bool descending = false;         ///< Reverses the order of the rows.
    Option<std::int64_t> limit = {}; ///< The largest number of rows, or none for all.
    Option<Row> after = {};          ///< The last row of the previous page.
};

/// Selects the grains to count. Its members mean the same as those of `Query`.
template <class V> struct CountQuery {
    std::optional<V> equals = {}; ///< Counts only this value. It excludes `from` and `to`.
    std::optional<V> from = {};   ///< The smallest value to count.
    std::optional<V> to = {};     ///< The largest value to count.
};

namespace detail {

// A field of a row that holds a part of the grain's key.
struct KeyField {
    void* value;
    WireType const* type;
};

// Converts between the first fields of a row and the encoded key of a grain.
struct RowKey {
    std::size_t parts;
    std::string (*encode)(KeyField const* fields);
    bool (*decode)(std::string const& key, KeyField const* fields);
};

template <class Key, class = std::make_index_sequence<std::tuple_size_v<Key>>> struct RowKeyOf;
template <class... Parts, std::size_t... at>
struct RowKeyOf<std::tuple<Parts...>, std::index_sequence<at...>> {
    template <class Part> static Part& part(KeyField const& field)
    {
        if (field.type != &wire_type<Part>) {
            janus::panic("P004", "the first fields of a row must have the types of the key");
        }
        return *static_cast<Part*>(field.value);
    }
    static std::string encode([[maybe_unused]] KeyField const* fields)
    {
        return encoded_key(detail::encode_key(std::tuple<Parts...>(part<Parts>(fields[at])...)));
    }
    static bool decode(std::string const& bytes, [[maybe_unused]] KeyField const* fields)
    {
        Option<std::tuple<Parts...>> key = janus::decode<std::tuple<Parts...>>(bytes);
        if (key.is_some()) {
            ((part<Parts>(fields[at]) = std::move(std::get<at>(*key))), ...);
        }
        return key.is_some();
    }

    static constexpr RowKey table{sizeof...(Parts), &encode, &decode};
};

// The value of a field before the last one of an index.
struct LeadingValue {
    void const* value;
    WireType const& type;
};

// A `Query` or a `CountQuery` without its types. The members that it lacks are null.
struct QueryArguments {
    std::string_view index;
    std::initializer_list<LeadingValue> leading;
    WireType const& value_type;
    void const* equals;
    void const* from;
    void const* to;
    bool descending = false;
    Option<std::int64_t> limit = {};
    void const* after = nullptr;
    WireType const* rows_type = nullptr; // `List<Row>`
    RowKey const* key = nullptr;
};

template <class V> void const* address_or_null(std::optional<V> const& value)
{
    return value ? &*value : nullptr;
}

struct PreparedQuery;
using QueryHandle = std::shared_ptr<PreparedQuery>;

// These two copy their arguments, and panic if the type has no index that fits them.
JANUS_NEEDS_GRAINS QueryHandle prepare_query(GrainType const& type,
                                             QueryArguments const& arguments);
JANUS_NEEDS_GRAINS Task<Result<std::int64_t, Error>> count_grains(GrainType const& type,
                                                                  QueryArguments const& arguments);
// Appends the rows to a `List<Row>`.
JANUS_NEEDS_GRAINS Task<Result<Unit, Error>> run_query(QueryHandle query, void* rows);

template <class Row> Task<Result<List<Row>, Error>> query_as(QueryHandle query)
{
    List<Row> rows;
    Task<Result<Unit, Error>> running = detail::run_query(std::move(query), &rows);
    Result<Unit, Error> outcome = co_await running;
    if (outcome.is_error()) {
        co_return std::move(outcome).failure();
    }
    co_return std::move(rows);
}

} // namespace detail

/// Implements `Account.by_city(…)`. Returns a task that yields one page of the grains of class `T`,
/// ordered by the last field of an index and then by their encoded keys. `index` has the fields of
/// one of `actor_traits<T>::view.indexes`, as in "city" or "author_and_created". `query` selects by
/// the last field, and `leading` has one value for each other field, of exactly that field's type.
/// `Row::serialize` must pass one member for each column of the view, in their order. Panics if `T`
/// has no such index.
///
/// The page reflects every write that was acknowledged before the call, and is shorter than `limit`
/// only at the end. A grain whose value changes between two pages may be missed or seen twice.
/// In text, each NUL is replaced by U+FFFD. A float that is not finite is returned as NaN, or as
/// `none` if the field is an option.
///
/// The task fails with one of these errors:
/// - `NotReady`: after three seconds, some stored grains have still not been added to this index.
/// - `InvalidQuery`: `limit` is negative or above `max_query_limit`, a float is not finite, a
///   bound is `none`, or `equals` has a bound too.
/// - `Overloaded`: too many queries of this node are waiting for the store.
/// - `Timeout`: the store has taken longer than five seconds for the page.
/// - `StorageFailed`: the store was unavailable for five seconds, or a row has a key or a value
///   that only another version of the program can read.
template <class T, class V, class Row, class... Leading>
Task<Result<List<Row>, Error>> grain_query(std::string_view index, Query<V, Row> const& query,
                                           Leading const&... leading)
{
    return detail::query_as<Row>(detail::prepare_query(
        detail::grain_type<T>(), {index,
                                  {detail::LeadingValue{&leading, detail::wire_type<Leading>}...},
                                  detail::wire_type<V>,
                                  detail::address_or_null(query.equals),
                                  detail::address_or_null(query.from),
                                  detail::address_or_null(query.to),
                                  query.descending,
                                  query.limit,
                                  query.after ? &*query.after : nullptr,
                                  &detail::wire_type<List<Row>>,
                                  &detail::RowKeyOf<typename detail::InterfaceOf<T>::key>::table}));
}

/// Implements `Account.count_by_city(…)`. Returns a task that yields how many grains `grain_query`
/// would find in all its pages. The store reads every match. It fails like `grain_query`, and with
/// `InvalidQuery` if a text is longer than 252 bytes.
template <class T, class V, class... Leading>
Task<Result<std::int64_t, Error>> grain_count(std::string_view index, CountQuery<V> const& query,
                                              Leading const&... leading)
{
    return detail::count_grains(detail::grain_type<T>(),
                                {index,
                                 {detail::LeadingValue{&leading, detail::wire_type<Leading>}...},
                                 detail::wire_type<V>,
                                 detail::address_or_null(query.equals),
                                 detail::address_or_null(query.from),
                                 detail::address_or_null(query.to)});
}

} // namespace janus
