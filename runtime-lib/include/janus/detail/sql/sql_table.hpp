#pragma once
// The result of a statement, and how its rows become structs, tuples or single values.

#include <algorithm>
#include <optional>
#include <tuple>
#include <vector>

#include <janus/detail/sql/sql_value.hpp>

namespace janus::detail {

/// The rows that a statement has returned. It does not change, so any thread may read it.
class SqlTable {
public:
    virtual ~SqlTable() = default;
    virtual std::string_view column_name(std::size_t column) const = 0;
    virtual SqlValue at(std::size_t row, std::size_t column) const = 0;
    /// Returns the elements if the value is an array of the database.
    virtual std::optional<SqlValue::Elements> array_at(std::size_t, std::size_t) const
    {
        return std::nullopt;
    }
    /// Returns the value in the form that `shape` asks for. A part without that form is unchanged.
    SqlValue read(std::size_t row, std::size_t column, SqlShape shape) const;

    std::size_t column_count = 0;
    std::size_t row_count = 0;
    std::int64_t changed_rows = 0;
    bool is_in_utc = true; ///< Whether the session takes a time without an offset for UTC.
};

/// A table that holds its values itself.
struct SqlValueTable final : SqlTable {
    std::string_view column_name(std::size_t column) const override;
    SqlValue at(std::size_t row, std::size_t column) const override;

    std::vector<String> names;
    std::vector<SqlValue> values; // row by row
};

template <class T>
concept SqlStruct = Record<T> && HasTypeInfo<T> && !ListShape<T> && !std::is_same_v<T, Timestamp> &&
                    !std::is_same_v<T, JsonValue>;

/// Calls `visit(name, part)` for each part of a row. Only the fields of a struct have names.
template <class T, class Visit> void for_each_sql_column(T& row, Visit visit)
{
    if constexpr (SqlStruct<T>) {
        for_each_field(row, visit);
    } else if constexpr (TupleShape<T>) {
        std::apply([&](auto&... parts) { (visit(std::string_view(), parts), ...); }, row);
    } else {
        visit(std::string_view(), row);
    }
}

/// Returns whether a row has a time or a float, whose text depends on the settings of a session.
template <class T> bool has_formatted_sql_column()
{
    bool has_any = false;
    T row{};
    for_each_sql_column(row, [&]<class Part>(std::string_view, Part&) {
        constexpr SqlShape::Element element = sql_shape_of<Part>().element;
        has_any = has_any || element == SqlShape::time || element == SqlShape::real;
    });
    return has_any;
}

/// Reads the rows of a table as values of one type. Its methods throw `SqlError::Mismatch`, in an
/// SqlError that shows no value.
class SqlRowReader {
public:
    explicit SqlRowReader(SqlTable const& table) : table_(table) {}

    template <class T> T read(std::size_t row)
    {
        T made{};
        if (columns_.empty()) {
            find_columns(made);
        }
        std::size_t part = 0;
        for_each_sql_column(made, [&]<class Part>(std::string_view, Part& field) {
            std::size_t const column = columns_[part++];
            constexpr SqlShape shape = sql_shape_of<Part>();
            if (column != absent && !detail::try_read_sql(table_.read(row, column, shape), field)) {
                refuse_value(row, column, shape, detail::sql_type_name(field));
            }
        });
        return made;
    }

private:
    static constexpr std::size_t absent = SIZE_MAX;

    template <class T> void find_columns(T& row)
    {
        columns_.reserve(table_.column_count);
        for_each_sql_column(row, [&]([[maybe_unused]] std::string_view name, auto&) {
            if constexpr (!SqlStruct<T>) {
                columns_.push_back(columns_.size());
            } else if constexpr (requires { type_info<T>::defaults; }) {
                add_field(type_info<T>::name, name,
                          std::ranges::count(type_info<T>::defaults, name) != 0);
            } else {
                add_field(type_info<T>::name, name, false);
            }
        });
        if constexpr (!SqlStruct<T>) {
            require_all_columns();
        }
    }

    void add_field(std::string_view type, std::string_view name, bool has_default);
    void require_all_columns() const;
    [[noreturn]] void refuse_value(std::size_t row, std::size_t column, SqlShape shape,
                                   String const& type) const;

    SqlTable const& table_;
    std::vector<std::size_t> columns_; // the column of each part of a row, or `absent`
};

} // namespace janus::detail
