#pragma once
// A timer for which one thread waits, and which other threads can set without waking that thread.
// Linux provides it with timerfd. POSIX has nothing of the kind, so the fallback never opens one.

#include <optional>

#include <janus/values/time_values.hpp>

namespace janus::detail::platform {

/// Returns a descriptor that its owner must close, or nothing if the system has no such timers or
/// the process has no descriptors left.
std::optional<int> open_timer() noexcept;
/// Makes the timer expire after `delay`, or never if there is none. An earlier expiry for which no
/// thread has waited is forgotten.
void set_timer(int timer, std::optional<Duration> delay) noexcept;
/// Waits until the timer has expired. May return early.
void wait_for_timer(int timer) noexcept;

} // namespace janus::detail::platform
