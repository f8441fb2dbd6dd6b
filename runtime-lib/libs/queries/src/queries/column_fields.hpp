#pragma once
// Converts between the fields of a grain and the values of its columns, and adds those values to
// each commit. Any thread may call these functions.

#include <janus/detail/store/column_value.hpp>
#include <janus/detail/wire/wire_type.hpp>

namespace janus::detail {

/// Returns the value of a field as a column. It is null for a type that no column can hold, and for
/// an enum's value that has no name.
ColumnValue to_column(void const* field, WireType const& type);
/// Sets a field from a column. Returns false if `field` cannot hold the value, which another
/// version of the program has then written. Null makes a float NaN and empties an option, and no
/// other field can hold it.
bool from_column(ColumnValue const& value, void* field, WireType const& type);

template <class T> ColumnValue to_column(T const& field)
{
    return to_column(&field, wire_type<T>);
}
template <class T> bool from_column(ColumnValue const& value, T& field)
{
    return from_column(value, &field, wire_type<T>);
}

} // namespace janus::detail
