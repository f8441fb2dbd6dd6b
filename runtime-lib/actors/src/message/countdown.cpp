#include "message/countdown.hpp"

#include <utility>

#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// Rounds up, because part of the current millisecond has passed.
std::int64_t end_of_countdown(Runtime& runtime, Duration time)
{
    return (nanoseconds(runtime.elapsed_nanoseconds() + 999'999) + time).millis();
}

} // namespace

Countdown::Countdown(Cell& owner, Duration time)
{
    arm(*this, owner, end_of_countdown(*owner.runtime, time));
}

Countdown::Countdown(Runtime& runtime, Duration time, std::function<void()> notify)
    : notify_(std::move(notify))
{
    action = &Countdown::notify_owner;
    runtime.arm(*this, end_of_countdown(runtime, time));
}

// A timer that has fired still points to its wheel, which may be gone.
Countdown::~Countdown()
{
    if (!has_ended()) {
        disarm(*this);
    }
}

void Countdown::notify_owner(WheelEntry& entry) noexcept
{
    auto& self = static_cast<Countdown&>(entry);
    if (self.wheel == nullptr) {
        return; // the runtime is shutting down
    }
    // The owner may destroy the countdown as soon as it sees the flag.
    std::function<void()> const notify = std::exchange(self.notify_, nullptr);
    self.fired.store(true, std::memory_order_release);
    notify();
}

} // namespace janus::detail
