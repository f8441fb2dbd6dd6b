#pragma once
// PeerTimer wakes a peer or a service once after a delay. Use it only in that cell's turn.

#include <cstddef>

#include <janus/detail/message/timer.hpp>
#include <janus/mailbox.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

class PeerTimer {
public:
    explicit PeerTimer(Cell& cell) : cell_(cell) {}

    /// Starts the timer, unless it is already running. It runs until `take_fired` returns true.
    void start(Duration delay)
    {
        if (!is_running_) {
            is_running_ = true;
            disarm(timer_);
            arm(timer_, cell_, due_after(cell_, delay));
        }
    }
    void stop()
    {
        is_running_ = false;
        disarm(timer_);
    }
    bool is_running() const noexcept { return is_running_; }
    bool has_fired() const noexcept
    {
        return is_running_ && timer_.fired.load(std::memory_order_acquire);
    }
    /// Returns whether the timer has fired, and in that case allows it to be started again.
    bool take_fired() noexcept
    {
        bool const is_due = has_fired();
        is_running_ = is_running_ && !is_due;
        return is_due;
    }

private:
    Cell& cell_;
    Timer timer_;
    bool is_running_ = false;
};

/// Returns how long to wait before scanning a table of `entries`. The delay grows with the table,
/// so that repeated scans take a small, constant share of the CPU instead of quadratic time.
constexpr Duration scan_delay(std::size_t entries)
{
    return milliseconds(5) + microseconds(static_cast<std::int64_t>(entries));
}

} // namespace janus::detail
