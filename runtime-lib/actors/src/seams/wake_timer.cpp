#include "seams/wake_timer.hpp"

#include <unistd.h>

#include "platform/kernel_timer.hpp"

namespace janus::detail {

WakeTimer::WakeTimer() : kernel_timer_(platform::open_timer()) {}

WakeTimer::~WakeTimer()
{
    if (kernel_timer_) {
        ::close(*kernel_timer_);
    }
}

void WakeTimer::set(std::optional<Duration> delay) noexcept
{
    std::lock_guard const guard(mutex_);
    if (is_closed_) {
        return;
    }
    if (kernel_timer_) {
        platform::set_timer(*kernel_timer_, delay);
    } else if (delay) {
        due_ = std::chrono::steady_clock::now() + std::chrono::nanoseconds(delay->nanoseconds());
        changed_.notify_one();
    } else {
        due_.reset();
    }
}

bool WakeTimer::wait() noexcept
{
    std::unique_lock lock(mutex_);
    if (kernel_timer_ && !is_closed_) {
        lock.unlock();
        platform::wait_for_timer(*kernel_timer_);
        lock.lock();
        return !is_closed_;
    }
    while (!is_closed_ && (!due_ || std::chrono::steady_clock::now() < *due_)) {
        if (auto const due = due_) {
            changed_.wait_until(lock, *due);
        } else {
            changed_.wait(lock);
        }
    }
    due_.reset();
    return !is_closed_;
}

void WakeTimer::close() noexcept
{
    std::lock_guard const guard(mutex_);
    is_closed_ = true;
    if (kernel_timer_) {
        platform::set_timer(*kernel_timer_, Duration());
    }
    changed_.notify_one();
}

} // namespace janus::detail
