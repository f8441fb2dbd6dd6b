#pragma once
// Describes the fields that a grain type exposes to queries and to SQL (`@index`, `@unique`,
// `@column` and `@view`). Generated code declares a `GrainView` as `actor_traits<T>::view`.

#include <cstdint>
#include <iterator>
#include <span>
#include <string_view>

#include <janus/values/abi_check.hpp>
namespace janus {

/// Selects how a column is stored, compared and shown in SQL. An option has the type of its value.
enum class ColumnType : std::uint8_t {
    boolean,   ///< `bool`.
    integer,   ///< Every integer type that fits into `i64`.
    u64,       ///< An unsigned integer of 64 bits.
    real,      ///< `f32` or `f64`. A value that is not finite is stored as null.
    text,      ///< A string, or the stored name of an enum's case. It is ordered by its bytes.
    timestamp, ///< `Timestamp`.
    opaque     ///< A part of the key that has none of these types. The SQL view omits it.
};

/// Says where the value of a column comes from.
enum class ColumnRole : std::uint8_t {
    key,  ///< A parameter of the grain.
    field ///< A stored field.
};

/// Describes one column of a view.
struct ViewColumn {
    std::string_view name; ///< The name of the parameter or field, which must be an identifier.
    ColumnType type;       ///< The type of its values.
    ColumnRole role;       ///< Whether it is a part of the key.
    /// The revision since which no schema migration changes the values, or 0 for the view's own.
    std::uint32_t since = 0;
    /// A hash of the field's initial value and of the schema migrations up to `since`. A version
    /// uses a value that a backfill has computed only if that had the same origin.
    std::uint32_t origin = 0;
    /// A hash of the field's stored name, or 0 if that is `name`.
    std::uint32_t stored_as = 0;
};

/// The largest number of fields in one index.
inline constexpr std::size_t max_index_fields = 4;

/// Describes one index of a view, as in `{.fields = {"author", "slug"}, .is_unique = true}`.
struct ViewIndex {
    /// The names of columns that are not opaque. The last one that is not empty orders the rows.
    std::string_view fields[max_index_fields];
    /// At most one stored grain may have the same values, unless one of them is null.
    bool is_unique = false;
};

/// Views an array or a vector. It compiles faster than a conversion to `std::span`.
template <class T> struct ViewList : std::span<T const> {
    ViewList() = default;
    /// Views `count` elements from `first` on.
    constexpr ViewList(T const* first, std::size_t count) : std::span<T const>(first, count) {}
    /// Views `all`, which must outlive this object.
    template <class Elements>
    constexpr ViewList(Elements const& all) : ViewList(std::data(all), std::size(all))
    {}
};

/// Describes the exposed fields of one grain type.
struct GrainView {
    std::string_view type;  ///< The stored name of the grain type.
    std::string_view name;  ///< The name of the SQL view, or empty if the type has only queries.
    std::uint32_t revision; ///< The `@revision` of the grain type.
    /// Lists all parts of the key in their order, and then the exposed fields.
    ViewList<ViewColumn> columns;
    /// Lists the indexes. No two of them may have the same fields in the same order.
    ViewList<ViewIndex> indexes = {};

    /// Returns whether some index has `is_unique`.
    constexpr bool has_unique_index() const
    {
        for (ViewIndex const& index : indexes) {
            if (index.is_unique) {
                return true;
            }
        }
        return false;
    }
};

} // namespace janus
