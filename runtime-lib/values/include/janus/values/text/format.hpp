#pragma once
// Format specifications in interpolated strings.

#include <string_view>
#include <type_traits>

#include <janus/string.hpp>
#include <janus/values/arithmetic/integer_types.hpp>
#include <janus/values/text/text.hpp>

namespace janus {

namespace detail {

/// These implement `format_text` for the three kinds of values.
String format_integer(bool negative, u128 magnitude, std::string_view spec);
String format_float(double value, std::string_view spec);
String format_string(std::string_view text, std::string_view spec);

} // namespace detail

/// Formats the piece `{value:spec}` of an interpolated string. The specification has the form
/// `[fill][<|>|^][0][width][.digits][f|e|x|X|b|o]`, and an invalid one panics with P004. Any thread
/// may call it.
template <class T> String format_text(T const& value, std::string_view spec)
{
    if constexpr (Integer<T>) {
        bool const negative = value < 0;
        auto const bits = static_cast<u128>(value);
        return detail::format_integer(negative, negative ? -bits : bits, spec);
    } else if constexpr (std::is_floating_point_v<T>) {
        return detail::format_float(static_cast<double>(value), spec);
    } else {
        return detail::format_string(to_text(value), spec);
    }
}

} // namespace janus
