#pragma once
// Functions with which an awaitable hands its coroutine back to the turn. The actor is parked only
// after all nested resumes have returned, so no other thread can run it too early.

#include <coroutine>
#include <memory>

#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/own_awaiter.hpp>

namespace janus::detail {

// Arranges for `caller` to resume once `waiter` is ready. Call it only from `await_suspend`.
inline void suspend(Cell& cell, std::coroutine_handle<> caller, Waiter& waiter) noexcept
{
    cell.next = caller;
    cell.waiter = &waiter;
}

// Storage for a waiter that is constructed only if the coroutine suspends, which is rare.
template <class W> union LazyWaiter {
    LazyWaiter() noexcept {}
    W waiter;
};

template <class W>
void suspend(Cell& cell, std::coroutine_handle<> caller, LazyWaiter<W>& late, W waiter) noexcept
{
    suspend(cell, caller, *std::construct_at(&late.waiter, waiter));
}

} // namespace janus::detail
