#include "sim/sim_events.hpp"

namespace janus::detail {

void SimEvents::mix(std::uint64_t value) noexcept
{
    digest_ = (digest_ ^ value) * 0x9E3779B97F4A7C15U;
    digest_ ^= digest_ >> 29;
}

void SimEvents::mix(std::string_view text) noexcept
{
    mix(text.size());
    for (char const letter : text) {
        digest_ = (digest_ ^ static_cast<unsigned char>(letter)) * 0x100000001B3U;
    }
}

void SimEvents::turn(std::int64_t nanoseconds, std::size_t node, std::uint32_t actor,
                     std::string_view message_case) noexcept
{
    ++turns_;
    mix(static_cast<std::uint64_t>(nanoseconds));
    mix((std::uint64_t{node} << 32) + actor);
    mix(message_case);
}

} // namespace janus::detail
