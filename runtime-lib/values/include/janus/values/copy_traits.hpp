#pragma once
// Concepts that let a container be copied the way its content is. They use compiler built-ins,
// because the standard traits instantiate several classes for each query.

namespace janus::detail {

/// Holds if a `T` can be copy-constructed.
template <class T>
concept Copyable = __is_constructible(T, T const&);

/// Holds if a `T` can be copied and assigned with `memcpy`.
template <class T>
concept CopiedAsBytes = __is_trivially_copyable(T) && __is_trivially_assignable(T&, T const&);

} // namespace janus::detail
