#pragma once
// Generic functions on numbers and other values, and helpers for fixed-size arrays. Any thread may
// call them.

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <type_traits>

#include <janus/values/arithmetic/checked.hpp>
#include <janus/values/collections/index.hpp>
#include <janus/values/comparison/hash.hpp>
#include <janus/values/comparison/order.hpp>
#include <janus/values/language/placeholder.hpp>

namespace janus {

/// Returns the absolute value. Panics with P002 for the smallest value of a signed integer type.
template <Number T> constexpr T abs(T x, detail::Place where = detail::Place::current())
{
    if constexpr (std::floating_point<T>) {
        return x < 0 ? -x : x == 0 ? T{} : x;
    } else {
        // Test for overflow separately from the sign, because a branch on the sign predicts badly.
        if (detail::is_signed<T> && x == min_of<T>) [[unlikely]] {
            detail::panic_overflow("-", where);
        }
        return x < 0 ? static_cast<T>(-x) : x;
    }
}

/// Returns the smaller value, or `a` if they are equal. Here and in the next two functions, NaN
/// comes after all numbers, as in sorting.
template <class T> constexpr T min(T a, std::type_identity_t<T> b)
{
    return detail::comes_before(b, a) ? b : a;
}
/// Returns the larger value, or `a` if they are equal.
template <class T> constexpr T max(T a, std::type_identity_t<T> b)
{
    return detail::comes_before(a, b) ? b : a;
}

/// Returns -1 if `a < b`, 1 if `b < a`, and otherwise 0.
template <class T> constexpr std::int64_t compare(T const& a, std::type_identity_t<T> const& b)
{
    if constexpr (requires { operator<=>(a, b); }) { // An `impl Ord` must run only once.
        auto const order = operator<=>(a, b);
        if (order <= 0 || order > 0) {
            return order < 0 ? -1 : order > 0 ? 1 : 0;
        }
    }
    return detail::comes_before(a, b) ? -1 : detail::comes_before(b, a) ? 1 : 0;
}

/// Returns `hash_of(value)` as a signed integer.
template <class T> std::int64_t hash(T const& value)
{
    return static_cast<std::int64_t>(hash_of(value));
}

/// Returns an element of a fixed-size array. Panics with P001 if the position is out of bounds.
template <class T, std::size_t length>
constexpr T& element(std::array<T, length>& array, Index position)
{
    return array[position.within(length)];
}
template <class T, std::size_t length>
constexpr T const& element(std::array<T, length> const& array, Index position)
{
    return array[position.within(length)];
}

/// Returns a fixed-size array filled with `value`, Janus's `[v; n]`.
template <class Array> constexpr Array filled(typename Array::value_type const& value)
{
    auto made = janus::placeholder<Array>();
    made.fill(value);
    return made;
}

} // namespace janus
