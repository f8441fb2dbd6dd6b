#include <janus/detail/message/sending.hpp>

#include <janus/detail/scheduler/current.hpp>

#include "message/backpressure.hpp"

namespace janus {

void Sending::await_suspend(std::coroutine_handle<> caller)
{
    detail::Cell& sender = detail::current_cell();
    // A grain only yields, because a wait would commit the first part of its turn.
    if (detail::current().effects != nullptr) {
        auto const has_new_turn = [](detail::Waiter const& waiter) noexcept {
            detail::Cell const& grain = *static_cast<Pause const&>(waiter).sender;
            return grain.iterations_left.load(std::memory_order_relaxed) > 0;
        };
        Pause pause{{has_new_turn}, {}, &sender};
        pause.yields = true;
        detail::suspend(sender, caller, late_, pause);
        return;
    }
    detail::suspend(sender, caller, late_, {{&Sending::is_ready, false, true}, full_, &sender});
}

bool Sending::is_ready(detail::Waiter const& waiter) noexcept
{
    auto const& pause = static_cast<Pause const&>(waiter);
    return pause.to.cell == nullptr || detail::capacity_or_wait(*pause.sender, pause.to);
}

} // namespace janus
