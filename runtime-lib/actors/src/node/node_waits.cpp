// Implements the functions of the `cluster` module that need only this node.

#include <janus/cluster.hpp>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/spawn.hpp>

#include "message/runtime.hpp"
#include "node/node.hpp"
#include "supervision/supervision_tree.hpp"

namespace janus {

namespace {

// Waits until the program is asked to end, or the caller is cancelled.
class EndRequest : detail::Waiter {
public:
    EndRequest() : Waiter{&EndRequest::is_ready, false, true} {}
    EndRequest(EndRequest const&) = delete;
    EndRequest& operator=(EndRequest const&) = delete;

    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> caller)
    {
        before_ = cell_.idleness.exchange(detail::in_background, std::memory_order_relaxed);
        cell_.runtime->wait_for_end(cell_);
        detail::suspend(cell_, caller, *this);
    }
    void await_resume() noexcept { cell_.idleness.store(before_, std::memory_order_relaxed); }

private:
    static bool is_ready(Waiter const& waiter) noexcept
    {
        return static_cast<EndRequest const&>(waiter).cell_.runtime->is_ending();
    }

    detail::Cell& cell_ = detail::current_cell();
    std::uint8_t before_ = 0; // the cell's previous idleness flags, restored on resumption
};

} // namespace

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

Task<> cluster::run()
{
    auto& node = detail::current_runtime().get<detail::Node>();
    if (node.options().readiness != Readiness::declared) {
        node.begin_serving();
    }
    EndRequest request;
    co_await request;
    Task<> draining = node.drain_if_ending();
    co_await draining;
}

void cluster::ready()
{
    detail::current_runtime().get<detail::Node>().begin_serving();
}

String cluster::tree()
{
    return String(detail::describe_actors(detail::current_runtime()));
}

} // namespace janus
