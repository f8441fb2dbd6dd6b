#pragma once
// The order that Janus derives for `impl Ord for Type {}`. Any thread may use it.

#include <compare>

#include <janus/values/comparison/order.hpp>
#include <janus/values/memory/stack.hpp>
#include <janus/values/reflection/value_shape.hpp>

namespace janus {
namespace detail {

/// Compares one field in a total order, even if its own `<=>` is partial or missing.
template <class T> std::strong_ordering compare_field(T const& a, T const& b)
{
    if constexpr (BoxShape<T>) {
        return detail::compare_field(*a, *b);
    } else if constexpr (requires { std::strong_ordering{a <=> b}; }) {
        return a <=> b;
    } else {
        return int{detail::comes_before(b, a)} <=> int{detail::comes_before(a, b)};
    }
}

} // namespace detail

/// Compares two values by the first of these fields in which they differ. NaN comes after every
/// number, as it does in sorting. Panics with P008 if the values nest too deeply for the stack.
template <class T, class... Fields>
std::strong_ordering compare_fields([[maybe_unused]] T const& a, [[maybe_unused]] T const& b,
                                    Fields T::*... fields)
{
    detail::check_nesting_of<T>();
    std::strong_ordering order = std::strong_ordering::equal;
    static_cast<void>((std::is_eq(order = detail::compare_field(a.*fields, b.*fields)) && ...));
    return order;
}

} // namespace janus
