#pragma once
// TimeSlice: the turn of a loop that has given way before. A turn's rounds are sized for ones that
// do some work; with the briefest it would be over before their data is in the cache. So if they
// were used up in no time, the turn gets more, once. Only the worker's thread.

#include <cstdint>
#include <utility>

namespace janus::detail {

class TimeSlice {
public:
    static constexpr std::int64_t max_extensible_time = 8'000; // nanoseconds
    static constexpr std::uint16_t extra_iterations = 30'000;

    // A turn is known by the number of its pick, from 1.
    void begin(std::uint64_t pick, std::int64_t nanoseconds) noexcept
    {
        pick_ = pick;
        begun_ = nanoseconds;
    }

    // The turn's rounds are used up. True: it gets `extra_iterations`.
    bool extend(std::uint64_t pick, std::int64_t nanoseconds) noexcept
    {
        return std::exchange(pick_, 0) == pick && nanoseconds - begun_ < max_extensible_time;
    }

private:
    std::uint64_t pick_ = 0;
    std::int64_t begun_ = 0;
};

} // namespace janus::detail
