#pragma once
// The order in which the library sorts, searches and keeps values. Any thread may use it.

#include <compare>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <tuple>
#include <type_traits>

namespace janus::detail {

// Is `a < b`, except that NaN comes after every number, so that floats have a total order.
template <class T> bool comes_before(T const& a, T const& b)
{
    if constexpr (std::is_floating_point_v<T>) {
        return a < b || (__builtin_isnan(b) && !__builtin_isnan(a));
    } else {
        return a < b;
    }
}

template <std::size_t at = 0, class... Parts>
    requires std::same_as<std::compare_three_way_result_t<std::tuple<Parts...>>,
                          std::partial_ordering>
bool comes_before(std::tuple<Parts...> const& a, std::tuple<Parts...> const& b)
{
    if constexpr (at == sizeof...(Parts)) {
        return false;
    } else {
        return comes_before(std::get<at>(a), std::get<at>(b)) ||
               (!comes_before(std::get<at>(b), std::get<at>(a)) && comes_before<at + 1>(a, b));
    }
}

// Reads what a comparison of the program returned: `a < b`, or a number like `compare(a, b)`.
struct SaysLess {
    bool operator()(bool is_less) const { return is_less; }
    bool operator()(std::int64_t difference) const { return difference < 0; }
    bool operator()(int difference) const { return difference < 0; }
};

} // namespace janus::detail
