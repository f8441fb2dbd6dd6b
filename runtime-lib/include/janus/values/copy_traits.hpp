#pragma once
// How a type is copied, for the containers that do as their content does. Compile-time only. These
// ask g++ and clang directly: the standard traits instantiate several classes for each answer.

namespace janus::detail {

template <class T>
concept Copyable = __is_constructible(T, T const&);

template <class T>
concept CopiedAsBytes = __is_trivially_copyable(T) && __is_trivially_assignable(T&, T const&);

} // namespace janus::detail
