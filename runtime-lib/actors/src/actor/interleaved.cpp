#include "actor/interleaved.hpp"
#include "actor/activation.hpp"

#include <memory>
#include <utility>

#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>

#include "actor/cold_state.hpp"
#include "message/dead_letter.hpp"
#include "message/delivery.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"

namespace janus::detail {

namespace {

bool is_running(Cell const& cell) noexcept
{
    Phase const phase = cell.phase.load(std::memory_order_relaxed);
    return phase == Phase::running || phase == Phase::draining;
}

// Returns whether the actor is suspended in a handler, waiting for a reply or a task.
bool waits_for_outcome(Cell const& cell) noexcept
{
    return cell.waiter != nullptr && (cell.waiter->asks || cell.waiter->joins) && is_running(cell);
}

} // namespace

Turn begin_interleaved(Cell& cell, Envelope* envelope)
{
    envelope->slot &= ~interleaves;
    if (SimulationObserver* const sim_observer = cell.runtime->sim_observer()) {
        sim_observer->overtakes(*envelope);
    }
    if (request_slot(envelope->slot)->is_abandoned()) {
        drop_silently(envelope, AskError{AskError::Timeout{}});
        return Turn::continues;
    }
    ColdState& cold_state = cold_state_of(cell);
    if (!waits_for_outcome(cell)) {
        cold_state.pending_callbacks.push_back(envelope);
        return Turn::continues;
    }
    ColdState::Interrupted outer;
    outer.root = cell.root;
    outer.waiter = cell.waiter;
    outer.next = cell.next;
    outer.request = std::exchange(cell.request, 0);
    outer.handled = cell.handled.load(std::memory_order_relaxed);
    outer.by_message = true;
    if (cold_state.grain != nullptr) {
        outer.untouched = cold_state.grain->begin_interleaved();
    }
    cold_state.interrupted.push_back(outer);
    count_taken(cell, level_of(*envelope));
    envelope->next = cell.queue;
    cell.queue = envelope;
    set_near_end(cell, nullptr);
    end_turn_soon(cell); // so that the run stops at its first receive
    try {
        cell.root = cell.body->run_interleaved().release();
    } catch (...) {
        return crash(cell, std::current_exception());
    }
    cell.next = cell.root;
    cell.waiter = nullptr;
    return Turn::continues;
}

bool try_pending_callback(Cell& cell, ColdState& cold_state, Turn& outcome)
{
    if (!cell.waiter->receives && !(waits_for_outcome(cell) && !cell.waiter->ready(*cell.waiter))) {
        return false;
    }
    Envelope* const envelope = cold_state.pending_callbacks.front();
    cold_state.pending_callbacks.erase(cold_state.pending_callbacks.begin());
    if (cell.waiter->receives) {
        // The outer handler has finished, so there is no cycle and the request can be queued.
        post_unlimited(address_of(cell), envelope);
        outcome = Turn::continues;
    } else {
        outcome = begin_interleaved(cell, envelope);
    }
    return true;
}

bool is_between_interleaved(Cell const& cell, ColdState const& cold_state) noexcept
{
    return is_interleaved(cold_state) && cell.waiter->receives &&
           cell.next.address() == cell.root.address();
}

Turn step_interleaved(Cell& cell, ColdState& cold_state)
{
    ColdState::Interrupted& outer = cold_state.interrupted.back();
    if (!std::exchange(outer.begun, true)) {
        cell.waiter = nullptr;
        return Turn::continues;
    }
    return resume_interrupted(cell);
}

Turn resume_interrupted(Cell& cell)
{
    ColdState& cold_state = *cell.cold_state;
    ColdState::Interrupted const outer = cold_state.interrupted.back();
    cold_state.interrupted.pop_back();
    std::exchange(cell.root, {}).destroy();
    if (outer.by_message) {
        cell.body->end_interleaved();
        if (cold_state.grain != nullptr) {
            cold_state.grain->end_interleaved(outer.untouched);
        }
    }
    cell.root = outer.root;
    cell.waiter = outer.waiter;
    cell.next = outer.next;
    cell.request = outer.request;
    cell.handled.store(outer.handled, std::memory_order_relaxed);
    return Turn::continues;
}

} // namespace janus::detail
