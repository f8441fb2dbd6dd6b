#include "grain/posts/injected_ask.hpp"

#include <janus/detail/message/timer.hpp>

#include "message/inbox_level.hpp"
#include "message/receiving.hpp"
#include "message/runtime.hpp"
#include "message/simulation_observer.hpp"

namespace janus::detail {

// The grain itself is the waiter, so that the reply is not held back for the commit. The deadline
// is never reached, so that the handler's own asks get their whole timeout.
InjectedAsk::InjectedAsk(Cell& cell, OwnedEnvelope message) : slot_(*new ReplySlotOf<void>)
{
    wait_with(slot_, cell);
    begin_sending(slot_, 2);
    slot_.is_asked = true;
    slot_.is_post = true;
    slot_.deadline = now_milliseconds(cell) + days(36'500).millis();

    Envelope* const envelope = message.release();
    envelope->slot = reinterpret_cast<std::uintptr_t>(&slot_) | 1;
    envelope->generation = cell.generation.load(std::memory_order_relaxed);
    envelope->ahead = nullptr;
    if (SimulationObserver* const sim_observer = cell.runtime->sim_observer()) {
        sim_observer->overtakes(*envelope);
    }
    count_in(cell, *envelope);
    count_taken(cell, level_of(*envelope));
    envelope->next = cell.queue;
    cell.queue = envelope;
    set_near_end(cell, nullptr);
}

Option<AskError> InjectedAsk::refusal() const
{
    if (slot_.has_reply() && slot_.result->is_error()) {
        return slot_.result->error();
    }
    return none;
}

} // namespace janus::detail
