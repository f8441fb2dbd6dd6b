#pragma once
// Size limits for messages and replies. The sender enforces the same limits as the receiver, so
// that it never sends what would be refused.

#include <algorithm>
#include <cstddef>
#include <string_view>

#include <janus/detail/wire/wire_type.hpp>

namespace janus::detail {

inline constexpr std::size_t max_message_bytes = std::size_t{64} << 20;
inline constexpr std::string_view too_large = "is larger than 64 MiB";

// The number of calls is limited because each gets its own reply, even if the message is refused.
inline constexpr std::size_t max_message_calls = std::size_t{1} << 16;
inline constexpr std::string_view too_many_calls = "holds more than 65,536 replies";

// The codec is recursive, so the depth of a message must be limited to protect the stack.
inline constexpr std::size_t max_message_depth = 1'024;
inline constexpr std::string_view too_deep = "nests deeper than 1,024 levels";

// Returns how many levels a value adds to the depth. A large value counts for more, because the
// reader constructs it on the stack. The cap lets one huge array sit inside a few records.
constexpr std::size_t levels_of(WireType const& type)
{
    return std::min<std::size_t>(1 + type.size / 1'024, 64);
}

// A list of nulls is much larger in memory than on the wire. To keep a few hostile bytes from
// exhausting its memory, a receiver allocates only in proportion to the size of a message.
constexpr std::size_t memory_allowed_for(std::size_t message_bytes)
{
    return (std::size_t{1} << 20) + 64 * message_bytes;
}

// Returns the size to which a sender pads a message whose collections and boxes use `memory` bytes.
// The sender uses only half of the allowance, because the receiver may run another version of the
// program, whose types are larger.
constexpr std::size_t bytes_needed_for(std::size_t memory)
{
    constexpr std::size_t free = memory_allowed_for(0) / 2;
    constexpr std::size_t per_byte = (memory_allowed_for(1) - memory_allowed_for(0)) / 2;
    return memory <= free ? 0 : (memory - free) / per_byte;
}
inline constexpr std::string_view too_much_memory = "needs more than 2 GiB of memory";

} // namespace janus::detail
