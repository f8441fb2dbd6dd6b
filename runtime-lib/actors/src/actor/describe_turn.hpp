#pragma once
// Describes the turn on this thread into a buffer, for use in a signal handler.

#include <cstddef>

namespace janus::detail {

// Writes a string such as `Adder <3>` and returns its length. It does not allocate.
std::size_t describe_actor(char* buffer, std::size_t size) noexcept;
// Writes a string such as ` handling WorkMsg.Go`, or nothing, and returns its length. It may
// allocate.
std::size_t describe_message(char* buffer, std::size_t size) noexcept;

} // namespace janus::detail
