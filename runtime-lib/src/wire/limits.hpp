#pragma once
// Size limits for messages and replies. The sender enforces the same limits as the receiver, so
// that it never sends what would be refused.

#include <cstddef>

namespace janus::detail {

inline constexpr std::size_t max_message_bytes = std::size_t{64} << 20;
// The number of calls is limited because each gets its own reply, even if the message is refused.
inline constexpr std::size_t max_message_calls = std::size_t{1} << 16;

} // namespace janus::detail
