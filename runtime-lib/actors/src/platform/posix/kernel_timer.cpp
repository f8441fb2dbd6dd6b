// POSIX has no timer that a thread can wait for without a signal, so none is ever opened and the
// other functions are never called.

#include "platform/kernel_timer.hpp"

namespace janus::detail::platform {

std::optional<int> open_timer() noexcept
{
    return std::nullopt;
}

void set_timer(int, std::optional<Duration>) noexcept {}

void wait_for_timer(int) noexcept {}

} // namespace janus::detail::platform
