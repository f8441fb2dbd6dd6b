#pragma once
// Helpers with which an actor or a task waits for the network without blocking a worker.

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/net.hpp>

#include "message/backpressure.hpp"
#include "message/runtime.hpp"
#include "values/error_text.hpp"

namespace janus::detail {

// A point in time, in milliseconds of the runtime's clock.
using Deadline = std::int64_t;
inline constexpr Deadline no_deadline = TimerWheel::never;

// Converts any number of milliseconds without overflow. The upper limit is about 35 years.
inline Duration clamped_milliseconds(std::int64_t count)
{
    return milliseconds(std::clamp<std::int64_t>(count, 0, 1LL << 40));
}

inline Deadline deadline_in(std::int64_t time_ms)
{
    return current_cell().runtime->instant_after(clamped_milliseconds(time_ms));
}

// Waits until `holds` returns true. Yields false at the deadline, and throws Cancelled if the
// waiter is cancelled. The code that makes the condition true must wake the cell.
template <class F> class [[nodiscard]] WaitUntil : Waiter {
public:
    WaitUntil(Deadline deadline, F holds)
        : Waiter{.ready = &WaitUntil::is_ready, .cancellable = true, .waits_for = WaitsFor::others},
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
        auto const& self = static_cast<WaitUntil const&>(waiter);
        return (self.has_held_ = self.holds_()) || self.timer_.fired;
    }

    Cell& cell_ = current_cell();
    Deadline const deadline_;
    F holds_;
    mutable bool has_held_ = false;
    Timer timer_;
};

// Waits until an overfilled receiver has capacity again. Yields false at the deadline.
inline auto until_capacity(Address full, Deadline deadline)
{
    return WaitUntil(deadline,
                     [&sender = current_cell(), full] { return capacity_or_wait(sender, full); });
}

// A scope guard. Its deleter also runs when a suspended coroutine is destroyed.
using AtExit = std::shared_ptr<void>;

// Thrown when a network operation fails. Public functions convert it with `as_result`.
struct NetFailure {
    NetError error;
};

template <class Case> [[noreturn]] void fail_with(Case error)
{
    throw NetFailure{{std::move(error)}};
}

[[noreturn]] inline void fail_because(std::string const& why)
{
    fail_with(NetError::Failed{String(why)});
}

template <class T> NetTask<T> as_result(Task<T> step)
{
    try {
        if constexpr (std::is_void_v<T>) {
            co_await step;
            co_return ok;
        } else {
            T value = co_await step;
            co_return value;
        }
    } catch (NetFailure const& failure) {
        co_return failure.error;
    } catch (Cancelled const&) {
        throw;
    } catch (EscapedError const& escaped) { // An accept function has failed.
        co_return NetError{NetError::Failed{error_with_details(escaped.error())}};
    } catch (ClusterError const& error) { // An address or a certificate is unusable.
        co_return NetError{NetError::Failed{String(error.what()).replace("\n", ". ")}};
    }
}

} // namespace janus::detail
