#pragma once
// ConditionWait suspends a coroutine of the runtime itself until a condition holds. The cell's turn
// evaluates the condition after each wake-up. It always suspends, so that the turn can yield.

#include <coroutine>

#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/mailbox.hpp>

namespace janus::detail {

template <class Ready> class ConditionWait : Waiter {
public:
    // `how` is a waiter such as `plain_wait` or `message_wait`. `is_ready` must not throw.
    ConditionWait(Cell& cell, Waiter how, Ready is_ready)
        : Waiter(how), cell_(cell), is_ready_(is_ready)
    {
        ready = [](Waiter const& self) noexcept {
            return static_cast<ConditionWait const&>(self).is_ready_();
        };
    }
    ConditionWait(ConditionWait const&) = delete;
    ConditionWait& operator=(ConditionWait const&) = delete;

    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> caller) noexcept
    {
        if (receives && cell_.request != 0) {
            complete_message(cell_);
        }
        suspend(cell_, caller, *this);
    }
    void await_resume() const noexcept {}

private:
    Cell& cell_;
    Ready is_ready_;
};

// Neither a message nor a cancellation ends this wait.
inline constexpr Waiter plain_wait{nullptr};
// A message wakes the cell, and a stop takes effect, during this wait. Like `Mailbox::receive`, it
// acknowledges the previous message, whose sender may send nothing more until then.
inline constexpr Waiter message_wait{.ready = nullptr, .receives = true};

} // namespace janus::detail
