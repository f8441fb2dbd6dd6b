// Implements the functions of the `cluster` module that need only this node.

#include <janus/cluster.hpp>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/spawn.hpp>

#include "message/runtime.hpp"
#include "supervision/actor_tree.hpp"

namespace janus {

void Idling::await_suspend(std::coroutine_handle<> caller)
{
    cell_ = &detail::current_cell();
    before_ = cell_->idleness.exchange(detail::in_background, std::memory_order_relaxed);
    cell_->runtime->wait_for_idle(*cell_);
    detail::suspend(*cell_, caller, *this);
}

void Idling::await_resume()
{
    bool const reached = is_ready(*this);
    cell_->idleness.store(before_, std::memory_order_relaxed);
    if (!reached) {
        throw Cancelled(where_);
    }
}

bool Idling::is_ready(Waiter const& waiter) noexcept
{
    detail::Cell const& cell = *static_cast<Idling const&>(waiter).cell_;
    return (cell.idleness.load(std::memory_order_acquire) & detail::idle_reached) != 0;
}

void Running::await_suspend(std::coroutine_handle<> caller)
{
    cell_ = &detail::current_cell();
    before_ = cell_->idleness.exchange(detail::in_background, std::memory_order_relaxed);
    cell_->runtime->wait_for_end(*cell_);
    detail::suspend(*cell_, caller, *this);
}

void Running::await_resume() noexcept
{
    cell_->idleness.store(before_, std::memory_order_relaxed);
}

bool Running::is_ready(Waiter const& waiter) noexcept
{
    return static_cast<Running const&>(waiter).cell_->runtime->is_ending();
}

String cluster::tree()
{
    return String(detail::describe_actors(detail::current_runtime()));
}

} // namespace janus
