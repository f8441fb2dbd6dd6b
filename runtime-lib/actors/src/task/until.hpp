#pragma once
// `until(condition, deadline)` waits for a condition, and yields false if the deadline comes first.
// A timer ends the wait, but the code that makes the condition true must wake the waiting party.
// There is one overload for each kind of coroutine.

#include <algorithm>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "message/runtime.hpp"
#include "message/timer.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

// -- In a PolledTask

template <class F> class [[nodiscard]] PolledUntil final : public PollCondition {
public:
    PolledUntil(F holds, Countdown const& deadline) : holds_(holds), deadline_(deadline) {}

    bool poll() override { return (has_held_ = holds_()) || deadline_.has_ended(); }
    bool await_resume() const noexcept { return has_held_; }

private:
    F holds_;
    Countdown const& deadline_;
    bool has_held_ = false;
};

/// Suspends a PolledTask until `holds()` returns true or the countdown has ended, and yields
/// whether the condition holds. Capture by reference, as for `until(predicate)`.
template <class F> PolledUntil<F> until(F holds, Countdown const& deadline)
{
    static_assert(std::is_trivially_destructible_v<F>);
    return PolledUntil<F>(holds, deadline);
}

/// Suspends a PolledTask until the countdown has ended.
inline auto until_end_of(Countdown const& pause)
{
    return until([&pause] { return pause.has_ended(); });
}

// -- In an actor, a task or `main`

/// A point in time, in milliseconds of the runtime's clock.
using Deadline = std::int64_t;
inline constexpr Deadline no_deadline = TimerWheel::never;

/// Returns the deadline that is `time_ms` from now on the calling actor's node.
inline Deadline deadline_in(std::int64_t time_ms)
{
    return current_cell().runtime->instant_after(clamped_milliseconds(time_ms));
}

template <class F> class [[nodiscard]] ActorUntil : Waiter {
public:
    ActorUntil(F holds, Deadline deadline, WaitsFor what)
        : Waiter{.ready = &ActorUntil::is_ready, .cancellable = true, .waits_for = what},
          deadline_(deadline), holds_(std::move(holds))
    {}

    bool await_ready() const { return may_continue(cell_) && (has_held_ = holds_()); }
    void await_suspend(std::coroutine_handle<> caller) noexcept
    {
        if (deadline_ != no_deadline) {
            arm(timer_, cell_, deadline_);
        }
        suspend(cell_, caller, *this);
    }
    bool await_resume() const
    {
        if (must_cancel(cell_) || (!has_held_ && !timer_.fired)) {
            throw Cancelled();
        }
        return has_held_;
    }

private:
    static bool is_ready(Waiter const& waiter) noexcept
    {
        auto const& self = static_cast<ActorUntil const&>(waiter);
        return (self.has_held_ = self.holds_()) || self.timer_.fired;
    }

    Cell& cell_ = current_cell();
    Deadline const deadline_;
    F holds_;
    mutable bool has_held_ = false;
    Timer timer_;
};

/// Suspends the calling actor until `holds()` returns true or the deadline has passed, and yields
/// whether the condition holds. Throws Cancelled if the caller is cancelled, or if it is stopped
/// during a wait that a stop cuts short; see WaitsFor. Keep the result in a variable and await
/// that.
template <class F> ActorUntil<F> until(F holds, Deadline deadline, WaitsFor what = WaitsFor::others)
{
    return ActorUntil<F>(std::move(holds), deadline, what);
}

} // namespace janus::detail
