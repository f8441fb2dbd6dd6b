#include "actor/interleaved.hpp"

#include <memory>
#include <utility>

#include <janus/detail/actor/activation.hpp>
#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/message/answer_slot.hpp>
#include <janus/detail/message/envelope.hpp>

#include "actor/extras.hpp"
#include "message/dead_letter.hpp"
#include "message/delivery.hpp"
#include "message/inbox_level.hpp"
#include "message/receiving.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "message/witness.hpp"

namespace janus::detail {

namespace {

bool is_running(Cell const& cell) noexcept
{
    Phase const phase = cell.phase.load(std::memory_order_relaxed);
    return phase == Phase::running || phase == Phase::draining;
}

// For others, in the middle of a message.
bool waits_for_outcome(Cell const& cell) noexcept
{
    return cell.waiter != nullptr && (cell.waiter->asks || cell.waiter->joins) && is_running(cell);
}

} // namespace

Turn begin_interleaved(Cell& cell, Envelope* envelope)
{
    envelope->slot &= ~interleaves;
    if (Witness* const witness = cell.runtime->witness()) {
        witness->overtakes(*envelope);
    }
    if (request_slot(envelope->slot)->is_abandoned()) {
        drop_silently(envelope, AskError{AskError::Timeout{}});
        return Turn::goes_on;
    }
    Extras& extras = extras_of(cell);
    if (!waits_for_outcome(cell)) {
        extras.called_back.push_back(envelope);
        return Turn::goes_on;
    }
    Extras::Interrupted outer;
    outer.root = cell.root;
    outer.waiter = cell.waiter;
    outer.next = cell.next;
    outer.request = std::exchange(cell.request, 0);
    outer.handled = cell.handled.load(std::memory_order_relaxed);
    outer.by_message = true;
    if (extras.grain != nullptr) {
        outer.untouched = extras.grain->begin_interleaved();
    }
    extras.interrupted.push_back(outer);
    count_in(cell, *envelope);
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
    return Turn::goes_on;
}

bool take_call_back(Cell& cell, Extras& extras, Turn& outcome)
{
    if (!cell.waiter->receives && !(waits_for_outcome(cell) && !cell.waiter->ready(*cell.waiter))) {
        return false;
    }
    Envelope* const envelope = extras.called_back.front();
    extras.called_back.erase(extras.called_back.begin());
    if (cell.waiter->receives) {
        // It has given up waiting, so there is no circle any more.
        post_unlimited(address_of(cell), envelope);
        outcome = Turn::goes_on;
    } else {
        outcome = begin_interleaved(cell, envelope);
    }
    return true;
}

bool is_between_interleaved(Cell const& cell, Extras const& extras) noexcept
{
    return is_interleaved(extras) && cell.waiter->receives &&
           cell.next.address() == cell.root.address();
}

Turn step_interleaved(Cell& cell, Extras& extras)
{
    Extras::Interrupted& outer = extras.interrupted.back();
    if (!std::exchange(outer.begun, true)) {
        cell.waiter = nullptr;
        return Turn::goes_on;
    }
    return resume_interrupted(cell);
}

Turn resume_interrupted(Cell& cell)
{
    Extras& extras = *cell.extras;
    Extras::Interrupted const outer = extras.interrupted.back();
    extras.interrupted.pop_back();
    std::exchange(cell.root, {}).destroy();
    if (outer.by_message) {
        cell.body->end_interleaved();
        if (extras.grain != nullptr) {
            extras.grain->end_interleaved(outer.untouched);
        }
    }
    cell.root = outer.root;
    cell.waiter = outer.waiter;
    cell.next = outer.next;
    cell.request = outer.request;
    cell.handled.store(outer.handled, std::memory_order_relaxed);
    return Turn::goes_on;
}

} // namespace janus::detail
