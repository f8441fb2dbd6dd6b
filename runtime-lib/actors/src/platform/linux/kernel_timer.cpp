// A timer on Linux, which is a timerfd.

#include "platform/kernel_timer.hpp"

#include <algorithm>
#include <cstdint>

#include <fcntl.h>
#include <sys/timerfd.h>
#include <unistd.h>

namespace janus::detail::platform {

// If the process was started without a standard stream, the timer must not take its place.
std::optional<int> open_timer() noexcept
{
    int timer = ::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
    if (int const first = timer; first >= 0 && first <= STDERR_FILENO) {
        timer = ::fcntl(first, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
        ::close(first);
    }
    return timer >= 0 ? std::optional(timer) : std::nullopt;
}

void set_timer(int timer, std::optional<Duration> delay) noexcept
{
    itimerspec setting{}; // a time of zero stops the timer
    if (delay) {
        Duration const time = std::max(*delay, nanoseconds(1));
        setting.it_value = {time.seconds(), time.nanoseconds() % 1'000'000'000};
    }
    ::timerfd_settime(timer, 0, &setting, nullptr);
}

void wait_for_timer(int timer) noexcept
{
    std::uint64_t expiries = 0;
    [[maybe_unused]] auto const size = ::read(timer, &expiries, sizeof expiries);
}

} // namespace janus::detail::platform
