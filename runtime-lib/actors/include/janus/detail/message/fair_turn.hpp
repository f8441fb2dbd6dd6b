#pragma once
// FairTurn lets a loop yield to other actors. The loop awaits it once per iteration. When the
// turn's iterations are used up, or the turn has lasted too long, the actor moves to the back of
// its run queue in the middle of its message. Generated code declares one in each function with
// such loops. Constructing it counts as an iteration, so that recursion ends a turn too.

#include <coroutine>
#include <cstdint>
#include <source_location>

#include <janus/detail/message/suspend.hpp>
#include <janus/detail/scheduler/current.hpp>

namespace janus {

namespace detail {

// Uses up one iteration of the turn's budget, and returns false if it was the last.
[[gnu::always_inline]] inline bool spend_iteration(Cell& cell) noexcept
{
    std::uint16_t const left = cell.iterations_left.load(std::memory_order_relaxed);
    if (left <= 1) [[unlikely]] {
        cell.iterations_left.store(0, std::memory_order_relaxed);
        return false;
    }
    cell.iterations_left.store(static_cast<std::uint16_t>(left - 1), std::memory_order_relaxed);
    return true;
}

// Saturates at 65,535, because a turn reaches its time limit before that many iterations.
constexpr std::uint16_t iterations_of(std::uint32_t reductions) noexcept
{
    return reductions > 0xffff ? 0xffff : static_cast<std::uint16_t>(reductions);
}

/// Describes a loop that has yielded, so that the runtime can report a handler that never ends.
struct Yield {
    std::source_location where;
    std::int64_t first_yield_ms = -1; ///< When the handler first yielded, or -1 if it did just now.
    std::int64_t reported_age_ms = 0; ///< The age of the handler at its last report.
};

/// The type of every `Waiter` that `yields` or `is_at_send`.
struct YieldWaiter : Waiter {
    explicit YieldWaiter(decltype(ready) is_ready) noexcept : Waiter{is_ready} { yields = true; }

    union {
        Yield last_yield; ///< Only a yield initialises it, so that other calls do not pay for it.
    };
};

} // namespace detail

/// Counts one iteration each time it is awaited, and yields when the turn has none left. Construct
/// it only in an actor, a task or `main`.
class FairTurn : detail::YieldWaiter {
public:
    FairTurn() : YieldWaiter(&FairTurn::is_ready), cell_(detail::current_cell())
    {
        detail::spend_iteration(cell_);
    }
    FairTurn(FairTurn const&) = delete;
    FairTurn& operator=(FairTurn const&) = delete;

    [[gnu::always_inline]] bool await_ready() const noexcept
    {
        return detail::spend_iteration(cell_);
    }
    void await_suspend(std::coroutine_handle<> caller,
                       std::source_location where = std::source_location::current()) noexcept
    {
        std::construct_at(&last_yield, detail::Yield{where});
        detail::suspend(cell_, caller, *this);
    }
    void await_resume() const noexcept {}

    detail::Cell& cell() const noexcept { return cell_; }

private:
    // The budget is refilled when the actor gets its next turn.
    static bool is_ready(Waiter const& waiter) noexcept
    {
        auto const& self = static_cast<FairTurn const&>(waiter);
        return self.cell_.iterations_left.load(std::memory_order_relaxed) > 0;
    }

    detail::Cell& cell_;
};

/// A FairTurn with its own iteration limit, which applies until the function returns
/// (`@reductions(limit: 500)`).
class LimitedTurn : public FairTurn {
public:
    explicit LimitedTurn(std::uint32_t reductions);
    ~LimitedTurn();

private:
    std::uint16_t outer_limit_;
    std::uint16_t outer_left_;
};

} // namespace janus
