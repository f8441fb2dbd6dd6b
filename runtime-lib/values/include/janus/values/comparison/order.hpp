#pragma once
// The order in which the library sorts, searches and keeps values. Any thread may use it.

#include <compare>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <tuple>
#include <type_traits>

#include <janus/values/forward.hpp>

namespace janus::detail {

/// A type that holds floats, so that `<` leaves some of its values unordered.
template <class T>
concept PartlyOrdered = std::same_as<std::compare_three_way_result_t<T>, std::partial_ordering>;

/// Returns `a < b`, except that NaN comes after every number, so that floats have a total order.
template <class T> constexpr bool comes_before(T const& a, T const& b)
{
    if constexpr (std::is_floating_point_v<T>) {
        return a < b || (__builtin_isnan(b) && !__builtin_isnan(a));
    } else {
        return a < b;
    }
}

/// These overloads give floats inside other values the same order, and call each other.
template <PartlyOrdered T> bool comes_before(Option<T> const& a, Option<T> const& b);
template <PartlyOrdered T> bool comes_before(List<T> const& a, List<T> const& b);
template <class T, class Tag>
    requires PartlyOrdered<Unique<T, Tag>>
bool comes_before(Unique<T, Tag> const& a, Unique<T, Tag> const& b);

template <std::size_t at = 0, class... Parts>
    requires PartlyOrdered<std::tuple<Parts...>>
bool comes_before(std::tuple<Parts...> const& a, std::tuple<Parts...> const& b)
{
    if constexpr (at == sizeof...(Parts)) {
        return false;
    } else {
        return comes_before(std::get<at>(a), std::get<at>(b)) ||
               (!comes_before(std::get<at>(b), std::get<at>(a)) && comes_before<at + 1>(a, b));
    }
}

template <PartlyOrdered T> bool comes_before(Option<T> const& a, Option<T> const& b)
{
    return b.is_some() && (a.is_none() || comes_before(*a, *b));
}

template <PartlyOrdered T> bool comes_before(List<T> const& a, List<T> const& b)
{
    for (std::int64_t i = 0; i < a.len() && i < b.len(); ++i) {
        if (comes_before(a.begin()[i], b.begin()[i])) {
            return true;
        }
        if (comes_before(b.begin()[i], a.begin()[i])) {
            return false;
        }
    }
    return a.len() < b.len();
}

template <class T, class Tag>
    requires PartlyOrdered<Unique<T, Tag>>
bool comes_before(Unique<T, Tag> const& a, Unique<T, Tag> const& b)
{
    return comes_before(a.value(), b.value());
}

/// Interprets the result of a program's comparison: `a < b`, or a number like `compare(a, b)`.
struct MeansLess {
    bool operator()(bool is_less) const { return is_less; }
    bool operator()(std::int64_t difference) const { return difference < 0; }
    bool operator()(int difference) const { return difference < 0; }
};

} // namespace janus::detail
