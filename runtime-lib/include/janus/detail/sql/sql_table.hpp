#pragma once
// The result of a statement, and how its rows become structs, tuples or single values.

#include <algorithm>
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

    std::size_t column_count = 0;
    std::size_t row_count = 0;
    std::int64_t changed_rows = 0;
};

/// A table that holds its values itself.
struct SqlValueTable final : SqlTable {
    std::string_view column_name(std::size_t column) const override;
    SqlValue at(std::size_t row, std::size_t column) const override;

    std::vector<String> names;
    std::vector<SqlValue> values; // row by row
};

template <class T>
concept SqlStruct = Record<T> && HasTypeInfo<T> && !std::is_same_v<T, Timestamp>;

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
        for_each_sql_column(made, [&](std::string_view, auto& field) {
            std::size_t const column = columns_[part++];
            if (column != absent && !detail::try_read_sql(table_.at(row, column), field)) {
                refuse_value(row, column, detail::sql_type_name(field));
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
    [[noreturn]] void refuse_value(std::size_t row, std::size_t column, String const& type) const;

    SqlTable const& table_;
    std::vector<std::size_t> columns_; // the column of each part of a row, or `absent`
};

} // namespace janus::detail
