#pragma once
// A Level measures how full a mailbox is. It packs the number of messages and their weight into one
// word, so that one addition and one atomic access update both. A unit of weight is 16 bytes.

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include <janus/detail/message/mailbox_options.hpp>

namespace janus::detail {

// The upper half counts messages and the lower half their weight. Levels can be added.
using Level = std::uint64_t;

inline constexpr Level one_message = Level{1} << 32;
// The top bit of each half. Real levels never reach these bits, so in a subtraction they keep a
// borrow within its half.
inline constexpr Level level_guards = Level{1} << 63 | Level{1} << 31;
inline constexpr std::size_t weight_unit = 16;

constexpr std::uint32_t messages_of(Level level) noexcept
{
    return static_cast<std::uint32_t>(level >> 32);
}

constexpr std::uint32_t weight_of(Level level) noexcept
{
    return static_cast<std::uint32_t>(level);
}

// Returns the weight of one message, capped so that a single message cannot overflow the lower
// half.
constexpr std::uint32_t weight_of_bytes(std::uint64_t bytes) noexcept
{
    return static_cast<std::uint32_t>(
        std::min<std::uint64_t>((bytes + weight_unit - 1) / weight_unit, 0xFFF'FFFF));
}

// Returns whether both halves of `level` are within `limit`, whose guard bits must be set.
constexpr bool is_within(Level level, Level limit) noexcept
{
    return ((limit - level) & level_guards) == level_guards;
}

// MailboxOptions in the form that is compared with levels.
struct MailboxLimits {
    std::uint32_t messages;
    std::uint32_t weight;
    Level ceiling; // both limits as a level, with the guards set
    Level slack;   // how far the level that senders see may lag behind, with the guards set
    MailboxPolicy policy;

    constexpr MailboxLimits() : MailboxLimits(MailboxOptions{}) {}
    constexpr explicit MailboxLimits(MailboxOptions options)
        : messages(std::max(options.capacity, 1U)),
          weight(static_cast<std::uint32_t>(
              std::min<std::uint64_t>(options.bytes / weight_unit, 0xFFFF'FFFF))),
          ceiling(0), slack(0), policy(options.policy)
    {
        if (policy == MailboxPolicy::unbounded) {
            messages = 0xFFFF'FFFF;
            weight = 0xFFFF'FFFF;
        }
        ceiling = Level{messages} << 32 | weight | level_guards;
        // The slack is 1/64 of the limits, so that a small mailbox is counted exactly.
        slack = Level{std::min(messages / 64, 31U)} << 32 | weight / 64 | level_guards;
    }

    // The fast check. True means that the level is allowed, but false is inconclusive.
    constexpr bool surely_allow(Level level) const noexcept { return is_within(level, ceiling); }
    // Returns whether the level exceeds the limits. A single message of any size is allowed.
    constexpr bool are_exceeded_by(Level level) const noexcept
    {
        return messages_of(level) > messages ||
               (weight_of(level) > weight && messages_of(level) > 1);
    }
};

} // namespace janus::detail
