#pragma once
// Concepts that let a container be copied the way its content is. They use compiler built-ins,
// because the standard traits instantiate several classes for each query.

namespace janus::detail {

template <class T>
concept Copyable = __is_constructible(T, T const&);

template <class T>
concept CopiedAsBytes = __is_trivially_copyable(T) && __is_trivially_assignable(T&, T const&);

} // namespace janus::detail
