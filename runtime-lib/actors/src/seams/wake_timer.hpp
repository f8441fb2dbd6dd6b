#pragma once
// WakeTimer lets one thread sleep until an instant that any thread may change. Where the platform
// allows, a change does not wake the sleeper, which would cost several times as much.

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <optional>

#include <janus/values/time_values.hpp>

namespace janus::detail {

class WakeTimer {
public:
    WakeTimer();
    ~WakeTimer();
    WakeTimer(WakeTimer const&) = delete;
    WakeTimer& operator=(WakeTimer const&) = delete;

    /// Makes the timer expire after `delay`, or never if there is none. An earlier expiry that has
    /// not ended a `wait` is forgotten.
    void set(std::optional<Duration> delay) noexcept;
    /// Waits until the timer has expired, and may return early. Returns false after `close`.
    bool wait() noexcept;
    /// Ends the current `wait` and all later ones.
    void close() noexcept;

private:
    std::optional<int> const kernel_timer_;
    std::mutex mutex_;
    bool is_closed_ = false;
    // These two are used only if there is no timer of the kernel.
    std::condition_variable changed_;
    std::optional<std::chrono::steady_clock::time_point> due_;
};

} // namespace janus::detail
