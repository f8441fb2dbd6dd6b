#pragma once
// The result of a statement, and how its rows become structs, tuples or single values.

#include <optional>
#include <tuple>
#include <vector>

#include <janus/detail/sql/sql_value.hpp>
#include <janus/values/language/placeholder.hpp>
#include <janus/values/light_utilities.hpp>

namespace janus::detail {

/// The rows that a statement has returned. It does not change, so any thread may read it.
class SqlTable {
public:
    virtual ~SqlTable() = default;
    virtual std::string_view column_name(std::size_t column) const = 0;
    /// Returns a value as the database has typed it. Rows and columns are counted from 0.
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

/// How a column is read into a part of a row.
struct SqlPartType {
    SqlShape shape;
    bool (*read)(SqlValue const& from, void* part);
    String (*name)(void const* part);
};

template <class T> bool read_sql_part(SqlValue const& from, void* part)
{
    return detail::try_read_sql(from, *static_cast<T*>(part));
}
template <class T> String name_of_sql_part(void const* part)
{
    return detail::sql_type_name(*static_cast<T const*>(part));
}
template <class T>
inline constexpr SqlPartType sql_part_type{sql_shape_of<T>(), &read_sql_part<T>,
                                           &name_of_sql_part<T>};

/// An archive that visits the parts of a row.
class SqlPartVisitor {
public:
    virtual void part(std::string_view name, void* value, SqlPartType const& type) = 0;

    template <class T> SqlPartVisitor& operator&(boost::serialization::nvp<T> const& field)
    {
        part(field.name(), &field.value(), sql_part_type<T>);
        return *this;
    }

    FieldDefault next_default = nullptr; ///< See `offer_default`. The visitor must reset it.

protected:
    ~SqlPartVisitor() = default;
};

/// Describes a type of rows to the runtime.
struct SqlRowType {
    void (*show)(void* row, SqlPartVisitor& visitor);
    bool is_struct = false;
    std::string_view name = {};                      ///< The name of the struct.
    std::span<std::string_view const> defaults = {}; ///< The fields that need no column.
};

template <class T> void show_sql_row(void* row, SqlPartVisitor& visitor)
{
    if constexpr (SqlStruct<T>) {
        static_cast<T*>(row)->serialize(visitor, 0u);
    } else {
        detail::for_each_sql_column(*static_cast<T*>(row),
                                    [&]<class Part>(std::string_view name, Part& part) {
                                        visitor.part(name, &part, sql_part_type<Part>);
                                    });
    }
}

template <class T> constexpr SqlRowType describe_sql_row()
{
    SqlRowType type{&show_sql_row<T>, SqlStruct<T>};
    if constexpr (SqlStruct<T>) {
        type.name = type_info<T>::name;
        if constexpr (requires { type_info<T>::defaults; }) {
            type.defaults = detail::span_of(type_info<T>::defaults);
        }
    }
    return type;
}

template <class T> inline constexpr SqlRowType sql_row_type = describe_sql_row<T>();

/// Returns whether a row has a time or a float, whose text depends on the settings of a session.
bool has_formatted_part(void* row, SqlRowType const& type);
template <class T> bool has_formatted_sql_column()
{
    T row = janus::placeholder<T>();
    return detail::has_formatted_part(&row, sql_row_type<T>);
}

/// Reads the rows of a table as values of one type. Its methods throw `SqlError::Mismatch`, in an
/// SqlError that shows no value.
class SqlRowReader {
public:
    explicit SqlRowReader(SqlTable const& table) : table_(table) {}

    /// Converts one row. All calls on one reader must use the same `T`.
    template <class T> T read(std::size_t row)
    {
        T made = detail::placeholder_to_decode<T>();
        read_into(&made, sql_row_type<T>, row);
        return made;
    }

private:
    static constexpr std::size_t absent = SIZE_MAX;

    void read_into(void* made, SqlRowType const& type, std::size_t row);
    void find_columns(void* made, SqlRowType const& type);
    void add_field(std::string_view type, std::string_view name, bool has_default);
    void require_all_columns() const;
    [[noreturn]] void refuse_value(std::size_t row, std::size_t column, SqlShape shape,
                                   String const& type) const;

    SqlTable const& table_;
    std::vector<std::size_t> columns_; // the column of each part of a row, or `absent`
};

} // namespace janus::detail
