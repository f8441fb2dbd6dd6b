#include <janus/detail/message/answer_slot.hpp>

#include <algorithm>
#include <exception>

#include <janus/actor_ref.hpp>
#include <janus/detail/message/asking.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/external_request.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/values/panic.hpp>

#include "message/actor_life.hpp"
#include "message/dead_letter.hpp"
#include "message/effect_buffer.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

bool begin_answer(AnswerSlot& slot) noexcept
{
    std::uint32_t expected = AnswerSlot::open;
    return slot.state.compare_exchange_strong(expected, AnswerSlot::being_answered,
                                              std::memory_order_acq_rel, std::memory_order_relaxed);
}

void publish_answer(AnswerSlot& slot) noexcept
{
    EffectBuffer* const effects = this_thread().effects;
    // Nobody else sees the answer of an actor to itself.
    if (effects != nullptr && slot.waiter != this_thread().cell) [[unlikely]] {
        effects->hold_answer(slot);
        return;
    }
    publish_answer_now(slot);
}

void publish_answer_now(AnswerSlot& slot) noexcept
{
    // Once the state is stored the waiting end may free the slot; read first what is needed after.
    Cell* const waiter = slot.waiter;
    AnswerListener* const listener = slot.listener;
    if (listener != nullptr) [[unlikely]] {
        slot.state.store(AnswerSlot::answered, std::memory_order_release);
        listener->answered();
        return;
    }
    slot.state.store(AnswerSlot::answered, std::memory_order_release);
    if (waiter != nullptr) {
        wake(*waiter);
    }
}

void warn_of_second_answer(AnswerSlot const* slot) noexcept
{
    Cell const* const cell = this_thread().cell;
    if (cell != nullptr && (slot == nullptr || !slot->is_abandoned())) {
        cell->runtime->warn("a second answer to one request is ignored");
    }
}

namespace {

bool ends_as_told(Cell const* cell) noexcept
{
    return cell != nullptr && cell->runtime->life().is_told_to_stop(*cell);
}

} // namespace

void drop_sender(AnswerSlot& slot) noexcept
{
    bool const is_alone = slot.is_asked && slot.senders.load(std::memory_order_acquire) == 1;
    if (!is_alone && slot.senders.fetch_sub(1, std::memory_order_acq_rel) != 1) {
        return;
    }
    if (slot.state.load(std::memory_order_relaxed) == AnswerSlot::open) {
        AskError reason{AskError::NoReply{}};
        if (AskError const* const given = this_thread().drop_reason) {
            reason = *given;
        } else if (std::uncaught_exceptions() > 0) {
            reason = ends_as_told(this_thread().cell) ? AskError{AskError::Cancelled{}}
                                                      : AskError{AskError::ActorCrashed{}};
        }
        slot.operations->fail(slot, std::move(reason));
    }
    drop_owner(slot);
}

void drop_owner(AnswerSlot& slot) noexcept
{
    for (AnswerSlot* dropped = &slot; dropped != nullptr;) {
        if (dropped->owners.load(std::memory_order_acquire) != 1 &&
            dropped->owners.fetch_sub(1, std::memory_order_acq_rel) != 1) {
            return;
        }
        AnswerSlot* const parent = dropped->parent;
        dropped->operations->destroy(dropped);
        dropped = parent;
    }
}

void abandon(AnswerSlot& slot) noexcept
{
    slot.abandoned.store(true, std::memory_order_seq_cst);
    if (Cell* const handler = slot.handler.load(std::memory_order_seq_cst)) {
        is_elsewhere({handler}) ? handler->runtime->nodes->request_abandoned(*handler)
                                : wake(*handler);
    }
}

AnswerSlot* share_request(Cell const& cell) noexcept
{
    AnswerSlot* const slot = request_slot(cell.request);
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
    // An actor starts for everybody who will ask, not only for the first.
    if (cell.request == 0 || cell.phase.load(std::memory_order_relaxed) == Phase::starting) {
        return own;
    }
    return std::min(own, request_slot(cell.request)->deadline);
}

bool defer_timer(AnswerSlot const& slot, std::int64_t deadline) noexcept
{
    Cell& cell = *slot.waiter;
    Worker* const worker = this_thread().worker;
    if (worker == nullptr || (!slot.is_patient && deadline - cell.runtime->coarse_milliseconds() <
                                                      long_wait.millis() / 2)) {
        return false;
    }
    return worker->put_off_timer(cell);
}

void post_external_request(AnswerSlot& slot, Address to, Envelope* envelope, Duration timeout)
{
    if (to.cell == nullptr) {
        drop_undelivered(to, envelope, Delivery::dead);
        return;
    }
    slot.deadline = to.cell->runtime->elapsed_milliseconds() + timeout.millis();
    post_request(to, envelope, slot);
}

void wait_for_answer(AnswerSlot& slot, Address to, Envelope* envelope, Duration timeout)
{
    if (this_thread().worker != nullptr) {
        panic("", "ask_blocking would block a worker; use ask there");
    }
    if (to.cell == nullptr) {
        drop_undelivered(to, envelope, Delivery::dead);
        return;
    }
    Runtime& runtime = *to.cell->runtime;
    slot.listener = &runtime;
    post_external_request(slot, to, envelope, timeout);
    runtime.block_until([&] { return slot.is_answered(); }, slot.deadline);
    // Somebody may be answering right now; that answer is then complete in a moment.
    if (!slot.is_answered()) {
        abandon(slot);
        slot.operations->fail(slot, AskError{AskError::Timeout{}});
        runtime.block_until([&] { return slot.is_answered(); }, TimerWheel::never);
    }
}

} // namespace janus::detail
