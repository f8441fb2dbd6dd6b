#include <janus/detail/message/sending.hpp>

#include <janus/detail/scheduler/current.hpp>

#include "message/effect_buffer.hpp"
#include "message/mailbox/backpressure.hpp"

namespace janus {

void Sending::await_suspend(std::coroutine_handle<> caller, std::source_location where)
{
    detail::Cell& sender = detail::current_cell();
    Pause pause{detail::YieldWaiter(&Sending::is_ready), full_, &sender};
    std::construct_at(&pause.last_yield, detail::Yield{where});
    // A grain only yields, because a wait would commit the first part of its turn.
    if (!detail::is_buffer_of_grain(detail::current().effects)) {
        pause.yields = false;
        pause.cancellable = true;
        pause.is_at_send = sender.owner.load(std::memory_order_relaxed) != detail::Owner::function;
    }
    detail::suspend(sender, caller, late_, pause);
}

bool Sending::is_ready(detail::Waiter const& waiter) noexcept
{
    auto const& pause = static_cast<Pause const&>(waiter);
    if (pause.yields) {
        return pause.sender->iterations_left.load(std::memory_order_relaxed) > 0;
    }
    return pause.to.cell == nullptr || detail::capacity_or_wait(*pause.sender, pause.to);
}

} // namespace janus
