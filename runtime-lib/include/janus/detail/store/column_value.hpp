#pragma once
// Converts between the fields of a grain and the values of its columns. Any thread may use it.

#include <concepts>
#include <cstdint>
#include <limits>
#include <string>
#include <tuple>
#include <type_traits>
#include <variant>
#include <vector>

#include <janus/detail/codec/enum_names.hpp>
#include <janus/option.hpp>
#include <janus/string.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

// The first alternative is null. A timestamp is a signed number of microseconds since 1970.
using ColumnValue =
    std::variant<std::monostate, bool, std::int64_t, std::uint64_t, double, std::string>;
// Holds one value for each column of a view, in the order of `GrainView::columns`.
using ColumnValues = std::vector<ColumnValue>;

template <class T>
using ColumnNumber = std::conditional_t<
    std::is_same_v<T, bool>, bool,
    std::conditional_t<
        std::is_floating_point_v<T>, double,
        std::conditional_t<std::is_unsigned_v<T> && sizeof(T) == 8, std::uint64_t, std::int64_t>>>;

// Returns null for a type that no column can hold, and for an enum's value that has no name.
template <class T> ColumnValue to_column([[maybe_unused]] T const& value)
{
    if constexpr (std::is_arithmetic_v<T> && sizeof(T) <= 8) {
        return static_cast<ColumnNumber<T>>(value);
    } else if constexpr (std::is_same_v<T, String>) {
        return value.to_std();
    } else if constexpr (std::is_same_v<T, Timestamp>) {
        return value.micros();
    } else {
        if constexpr (NamedEnum<T>) {
            for (std::size_t i = 0; i < std::size(type_info<T>::cases); ++i) {
                if (type_info<T>::cases[i].value == value) {
                    return std::string(case_key<T>(i));
                }
            }
        }
        return {};
    }
}

template <class T> ColumnValue to_column(Option<T> const& value)
{
    return value.is_some() ? to_column(*value) : ColumnValue();
}

// Returns false if `field` cannot hold the value, which another version of the program has then
// written. Null makes a float NaN, and leaves any other field as it is.
template <class T> bool from_column(ColumnValue const& value, T& field)
{
    if (std::holds_alternative<std::monostate>(value)) {
        if constexpr (std::is_floating_point_v<T>) {
            field = std::numeric_limits<T>::quiet_NaN();
        }
        return true;
    }
    if constexpr (std::is_arithmetic_v<T>) {
        field = static_cast<T>(std::get<ColumnNumber<T>>(value));
        return std::is_floating_point_v<T> || to_column(field) == value;
    } else if constexpr (std::is_same_v<T, String>) {
        field = String(std::get<std::string>(value));
        return true;
    } else if constexpr (std::is_same_v<T, Timestamp>) {
        field = Timestamp::from_microseconds(std::get<std::int64_t>(value));
        return true;
    } else {
        for (std::size_t i = 0; i < std::size(type_info<T>::cases); ++i) {
            if (case_key<T>(i) == std::get<std::string>(value)) {
                field = type_info<T>::cases[i].value;
                return true;
            }
        }
        return false;
    }
}

template <class T> bool from_column(ColumnValue const& value, Option<T>& field)
{
    if (std::holds_alternative<std::monostate>(value)) {
        field = none;
        return true;
    }
    field = T{};
    return from_column(value, *field);
}

// Appends the value of each element of a tuple.
template <class Tuple> void append_columns(ColumnValues& values, Tuple const& parts)
{
    std::apply([&](auto const&... part) { (values.push_back(to_column(part)), ...); }, parts);
}

} // namespace janus::detail
