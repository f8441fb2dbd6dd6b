#pragma once
// ManualClock is a virtual clock that advances only when it is told to. It is not thread-safe.

#include <cstdint>

#include <janus/seams.hpp>

namespace janus::detail {

class ManualClock final : public Clock {
public:
    std::int64_t boot_nanoseconds() noexcept override { return now_; }
    std::int64_t wall_nanoseconds() noexcept override { return wall_start_ + now_; }
    void advance_to(std::int64_t nanoseconds) noexcept
    {
        now_ = nanoseconds > now_ ? nanoseconds : now_;
    }
    // Advances the clock by a time that does not pass for the cluster; see IdleSkipper.
    void skip(std::int64_t nanoseconds) noexcept
    {
        now_ += nanoseconds;
        skipped_ += nanoseconds;
    }
    // Returns the boot time without all skipped time.
    std::int64_t unskipped_nanoseconds() const noexcept { return now_ - skipped_; }

private:
    static constexpr std::int64_t wall_start_ = 1'700'000'000'000'000'000;
    std::int64_t now_ = 0;
    std::int64_t skipped_ = 0;
};

} // namespace janus::detail
