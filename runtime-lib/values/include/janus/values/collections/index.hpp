#pragma once
// Checked positions in collections.

#include <cstddef>
#include <cstdint>
#include <source_location>

#include <janus/values/arithmetic/integer_types.hpp>
#include <janus/values/panic.hpp>

namespace janus {

/// A position together with the source location that uses it, so that `xs[i]` can report where it
/// went out of bounds. It converts implicitly from any integer.
struct Index {
    /// Records a position and the source location of the caller.
    template <Integer I>
    constexpr Index(I position, std::source_location at = std::source_location::current())
        : value(static_cast<std::int64_t>(position)), where(at)
    {}

    std::int64_t value;         ///< The position, counted from 0.
    std::source_location where; ///< Where the position is used.

    /// Returns the position as an offset. Panics with P001 unless `0 <= value < length`.
    constexpr std::size_t within(std::size_t length) const
    {
        if (static_cast<std::uint64_t>(value) >= length) [[unlikely]] {
            detail::panic_index(value, static_cast<long long>(length), where);
        }
        return static_cast<std::size_t>(value);
    }
    /// Returns the value as a size or a step for `method`. Panics with P001 if it is less than 1.
    constexpr std::int64_t at_least_one(char const* method) const
    {
        if (value < 1) [[unlikely]] {
            detail::panic_less_than_one(method, value, where);
        }
        return value;
    }
};

namespace detail {

/// Checks the half-open range [first, end) against a length; panics with P001.
constexpr void check_slice(std::int64_t first, std::int64_t end, std::size_t length,
                           std::source_location where)
{
    if (first < 0 || end < first || static_cast<std::uint64_t>(end) > length) [[unlikely]] {
        panic_slice(first, end, static_cast<long long>(length), where);
    }
}

} // namespace detail

} // namespace janus
