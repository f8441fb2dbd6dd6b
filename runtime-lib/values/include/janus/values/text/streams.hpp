#pragma once
// Writes strings and errors to the streams of the standard library.

#include <concepts>
#include <iosfwd>

#include <janus/error.hpp>

namespace janus {

/// Writes a string or an error as `println` would. For any other value, write `to_text(value)`.
template <class Traits, class T>
    requires std::same_as<T, String> || std::same_as<T, Error> || ErrorType<T>
std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& out, T const& value)
{
    return out << janus::to_text(value).view();
}

} // namespace janus

// Argument-dependent lookup does not find the operator for the error types of a module.
using janus::operator<<;
