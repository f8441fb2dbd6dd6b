// The life of a request: its deadline, its one reply or failure, and the release of its slot.

#include <janus/detail/message/reply_slot.hpp>

#include <algorithm>
#include <exception>

#include <janus/detail/message/asking.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "message/call_chain.hpp"
#include "message/effect_buffer.hpp"
#include "message/node_directory.hpp"
#include "message/observation/log.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

bool begin_reply(ReplySlot& slot) noexcept
{
    std::uint32_t expected = ReplySlot::open;
    return slot.state.compare_exchange_strong(expected, ReplySlot::being_completed,
                                              std::memory_order_acq_rel, std::memory_order_relaxed);
}

void prepare_failure(ReplySlot& slot, AskError& error)
{
    Cell* const cell = this_thread().cell;
    SimulationObserver* const sim_observer = this_thread().observer != nullptr && cell != nullptr
                                                 ? cell->runtime->sim_observer()
                                                 : nullptr;
    if (slot.maybe_executed.load(std::memory_order_relaxed) &&
        !(sim_observer != nullptr && cell->runtime->should_inject(bugs::denies_execution))) {
        error.set_maybe_executed();
    }
    if (error.maybe_executed()) {
        // A failed commit replaces a held error, and its own error must not deny the effect.
        slot.maybe_executed.store(true, std::memory_order_relaxed);
    } else if (sim_observer != nullptr) {
        sim_observer->denies_execution(*cell, slot);
    }
    trace_failure(slot, error);
}

// A post is excluded because an earlier attempt at it may have run, which leaves no record.
void declare_not_executed(ReplySlot* slot) noexcept
{
    Cell const* const cell = this_thread().cell;
    if (slot != nullptr && cell != nullptr && slot == request_slot(cell->request) &&
        !slot->is_post) {
        slot->maybe_executed.store(false, std::memory_order_relaxed);
    }
}

void publish_reply(ReplySlot& slot) noexcept
{
    EffectBuffer* const effects = this_thread().effects;
    // An actor's reply to itself is invisible to others, so it need not wait for the commit.
    // The reply of a task to its own grain is invisible too.
    if (effects != nullptr && slot.waiter != this_thread().cell &&
        (effects->task == nullptr || slot.waiter != &effects->task->grain())) [[unlikely]] {
        effects->hold_reply(slot);
        return;
    }
    publish_reply_now(slot);
}

void publish_reply_now(ReplySlot& slot) noexcept
{
    if (slot.trace != nullptr) [[unlikely]] {
        end_ask_span(slot);
    }
    // Read these fields first, because the waiting end may free the slot once the state is stored.
    Cell* const waiter = slot.waiter;
    ReplyListener* const listener = slot.listener;
    if (listener != nullptr) [[unlikely]] {
        slot.state.store(ReplySlot::answered, std::memory_order_release);
        listener->answered();
        return;
    }
    slot.state.store(ReplySlot::answered, std::memory_order_release);
    if (waiter != nullptr) {
        wake(*waiter);
    }
}

void warn_of_second_reply(ReplySlot const* slot) noexcept
{
    Cell const* const cell = this_thread().cell;
    if (cell != nullptr && (slot == nullptr || !slot->is_abandoned())) {
        cell->runtime->warn("a second reply to the same request was ignored in " +
                            name_for_log(address_of(*cell)));
    }
}

void drop_sender(ReplySlot& slot) noexcept
{
    bool const is_alone = slot.is_asked && slot.senders.load(std::memory_order_acquire) == 1;
    if (!is_alone && slot.senders.fetch_sub(1, std::memory_order_acq_rel) != 1) {
        return;
    }
    if (slot.state.load(std::memory_order_relaxed) == ReplySlot::open) {
        AskError reason{AskError::NoReply{}};
        if (AskError const* const given = this_thread().drop_reason) {
            reason = *given;
        } else if (std::uncaught_exceptions() > 0) {
            Cell const* const cell = this_thread().cell;
            reason = cell != nullptr && cell->runtime->life().is_told_to_stop(*cell)
                         ? AskError{AskError::Cancelled{}}
                         : AskError{AskError::ActorCrashed{}};
        }
        slot.was_dropped_without_reply = true;
        slot.operations->fail(slot, std::move(reason));
    }
    drop_owner(slot);
}

void drop_owner(ReplySlot& slot) noexcept
{
    for (ReplySlot* dropped = &slot; dropped != nullptr;) {
        if (dropped->owners.load(std::memory_order_acquire) != 1 &&
            dropped->owners.fetch_sub(1, std::memory_order_acq_rel) != 1) {
            return;
        }
        ReplySlot* const parent = dropped->parent;
        dropped->operations->destroy(dropped);
        dropped = parent;
    }
}

void abandon(ReplySlot& slot) noexcept
{
    if (slot.trace != nullptr) {
        end_abandoned_ask_span(slot);
    }
    report_crossing_asks(slot); // first, so that one of two crossing requests still sees the other
    slot.abandoned.store(true, std::memory_order_seq_cst);
    if (Cell* const handler = slot.handler.load(std::memory_order_seq_cst)) {
        if (is_elsewhere({handler})) {
            handler->runtime->remote_actors->request_abandoned(*handler);
        } else {
            wake(*handler);
        }
    }
}

ReplySlot* share_request(Cell const& cell) noexcept
{
    ReplySlot* const slot = request_slot(cell.request);
    slot->owners.fetch_add(1, std::memory_order_relaxed);
    return slot;
}

bool has_passed(Cell const& cell, std::int64_t deadline) noexcept
{
    return cell.runtime->elapsed_milliseconds() >= deadline;
}

std::int64_t request_deadline(Cell const& cell, Duration timeout) noexcept
{
    std::int64_t const own = cell.runtime->instant_after(timeout);
    // A starting actor serves all future callers, so the first caller's deadline does not apply.
    if (cell.request == 0 || cell.current_phase() == Phase::starting) {
        return own;
    }
    ReplySlot const* const outer = served_request(cell);
    bool const has_replied = outer != nullptr && has_reply(*outer);
    return has_replied ? own : std::min(own, request_slot(cell.request)->deadline);
}

bool defer_timer(ReplySlot const& slot, std::int64_t deadline) noexcept
{
    Cell& cell = *slot.waiter;
    Worker* const worker = this_thread().worker;
    if (worker == nullptr ||
        (!slot.has_distant_deadline &&
         deadline - cell.runtime->coarse_milliseconds() < long_wait.millis() / 2)) {
        return false;
    }
    return worker->defer_wake_up(cell);
}

} // namespace janus::detail
