#pragma once
// TimeSlice extends the turn of a loop that has yielded before. The iteration budget suits loops
// that do some work, so a very tight loop would yield before its data is in the cache. A turn that
// uses up its budget very quickly therefore gets one extension. Only the worker's thread may use
// it.

#include <cstdint>
#include <utility>

namespace janus::detail {

class TimeSlice {
public:
    static constexpr std::int64_t max_extensible_time = 8'000; // nanoseconds
    static constexpr std::uint16_t extra_iterations = 30'000;

    // Starts to time a turn. `pick` is the worker's turn counter, which starts at 1.
    void begin(std::uint64_t pick, std::int64_t nanoseconds) noexcept
    {
        pick_ = pick;
        begun_ = nanoseconds;
    }

    // Called when the budget is used up. Returns whether the turn gets `extra_iterations`.
    bool extend(std::uint64_t pick, std::int64_t nanoseconds) noexcept
    {
        return std::exchange(pick_, 0) == pick && nanoseconds - begun_ < max_extensible_time;
    }

private:
    std::uint64_t pick_ = 0;
    std::int64_t begun_ = 0;
};

} // namespace janus::detail
