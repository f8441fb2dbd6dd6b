// Runs a turn. A worker's loop is `run_turns`, and one turn is `run_turn`. Plain messages take the
// fast path `take_messages`, which resumes the actor's coroutine with each of them. Everything else
// is a `step`: signals, waits, the commits of a grain, and the start and end of an incarnation.

#include "actor/turn.hpp"

#include <algorithm>
#include <utility>

#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/mailbox.hpp>
#include <janus/task.hpp>

#include "actor/activation.hpp"
#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "actor/signals.hpp"
#include "actor/stuck_handlers.hpp"
#include "actor/turn_sampler.hpp"
#include "message/call_chain.hpp"
#include "message/dead_letter.hpp"
#include "message/delivery.hpp"
#include "message/effect_buffer.hpp"
#include "message/mailbox/backpressure.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/observation/observer.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

// -- parking

namespace {

void requeue(Cell& cell) noexcept
{
    if (cell.in_place != nullptr) {
        absorb(cell);
    } else if (cell.backlog.load(std::memory_order_relaxed) >= long_inbox) {
        absorb_early(cell);
    }
    settle_consumed(cell);
    Worker* const worker = this_thread().worker;
    if (worker != nullptr) [[likely]] {
        worker->push_back(cell);
    } else {
        cell.runtime->ready(cell);
    }
}

// The fast path of `park`, for an inbox that holds only the in-place message. Returns false, and
// changes nothing, if anything has arrived since.
[[gnu::always_inline]] inline bool park_after_in_place(Cell& cell, InboxTag how) noexcept
{
    Envelope* const in_place = std::exchange(cell.in_place, nullptr);
    std::uintptr_t const state = std::exchange(in_place->slot, 0);
    auto word = reinterpret_cast<std::uintptr_t>(in_place);
    if (!cell.inbox.compare_exchange_strong(word, how, std::memory_order_seq_cst,
                                            std::memory_order_relaxed)) [[unlikely]] {
        in_place->slot = state;
        cell.in_place = in_place;
        return false;
    }
    publish_inbox_change();
    if (state == is_spent) {
        free_envelope(in_place);
    }
    release_waiting(cell);
    return true;
}

// Returns true if the cell was parked. It may then already be running on another thread.
bool park(Cell& cell, InboxTag how) noexcept
{
    settle_consumed(cell);
    if (cell.in_place != nullptr) {
        if ((how == waiting || cell.queue == nullptr) && park_after_in_place(cell, how)) {
            return true;
        }
        absorb(cell);
    }
    if (how == receiving && cell.queue != nullptr) {
        return false;
    }
    // A wake-up that has arrived meanwhile, or a message for a receiving cell, prevents the
    // parking.
    std::uintptr_t word = cell.inbox.load(std::memory_order_relaxed);
    for (;;) {
        if ((word & notified) != 0) {
            if (cell.inbox.compare_exchange_weak(word, word & ~std::uintptr_t{notified},
                                                 std::memory_order_acq_rel,
                                                 std::memory_order_relaxed)) {
                return false;
            }
        } else if (how == receiving && word > inbox_tags) {
            return false;
        } else if (cell.inbox.compare_exchange_weak(word, word | how, std::memory_order_seq_cst,
                                                    std::memory_order_relaxed)) {
            release_waiting(cell);
            return true;
        }
    }
}

// The senders of a flooded `drop_oldest` mailbox post the next `trim` signal while the last one is
// being handled. Such a signal must therefore not starve the actor's messages, nor prolong its
// turn forever. The signal has no order with respect to messages, so it can wait for one step.
bool has_only_trim_signal(Cell const& cell) noexcept
{
    Signal const* const newest = cell.signal_list.load(std::memory_order_acquire);
    return newest != nullptr && newest->kind == Signal::Kind::trim && newest->next == nullptr;
}

// Returns whether a signal must be handled before the next message.
bool has_urgent_signal(Cell const& cell) noexcept
{
    return cell.signal_list.load(std::memory_order_relaxed) != nullptr &&
           !has_only_trim_signal(cell);
}

Turn park_or_continue(Cell& cell, InboxTag how) noexcept
{
    if (park(cell, how)) {
        return Turn::over;
    }
    if (how == waiting && has_only_trim_signal(cell)) [[unlikely]] {
        requeue(cell);
        return Turn::over;
    }
    return Turn::continues;
}

// -- the steps of a turn

Turn resume(Cell& cell)
{
    std::exchange(cell.next, {}).resume();
    if (!cell.next && cell.root.done()) [[unlikely]] {
        return root_ended(cell);
    }
    return Turn::continues;
}

// Returns whether the actor is suspended in a handler, waiting for a reply or a task.
bool waits_for_outcome(Cell const& cell) noexcept
{
    Phase const phase = cell.current_phase();
    return cell.waiter != nullptr && (cell.waiter->asks || cell.waiter->joins) &&
           (phase == Phase::running || phase == Phase::draining);
}

// Handles the oldest request that arrived before the actor began to wait for its outcome. Returns
// nothing if the actor is still not waiting.
std::optional<Turn> handle_pending_callback(Cell& cell, ColdState& cold_state)
{
    if (!cell.waiter->receives && !(waits_for_outcome(cell) && !cell.waiter->ready(*cell.waiter))) {
        return std::nullopt;
    }
    Envelope* const envelope = cold_state.pending_callbacks.front();
    cold_state.pending_callbacks.erase(cold_state.pending_callbacks.begin());
    if (cell.waiter->receives) {
        // The outer handler has finished, so there is no cycle and the request can be queued.
        post_unlimited(address_of(cell), envelope);
        return Turn::continues;
    }
    return begin_interleaved(cell, envelope);
}

// Returns whether an interleaved run is suspended at its top-level receive, and not in a handler.
bool is_between_interleaved(Cell const& cell, ColdState const& cold_state) noexcept
{
    return is_interleaved(cold_state) && cell.waiter->receives &&
           cell.next.address() == cell.root.address();
}

// Called at the receive of an interleaved run. The first call lets the run take its message, and
// the second ends the run.
Turn step_interleaved(Cell& cell, ColdState& cold_state)
{
    ColdState::Interrupted& outer = cold_state.interrupted.back();
    if (!std::exchange(outer.begun, true)) {
        cell.waiter = nullptr;
        return Turn::continues;
    }
    return resume_interrupted(cell);
}

Turn begin_turn_of_grain(Cell& cell, Activation& grain)
{
    if (Behaviour hook = grain.begin_turn()) {
        run_between_messages(cell, std::move(hook));
        return Turn::continues;
    }
    cell.waiter = nullptr;
    return resume(cell);
}

Activation::Wait kind_of_wait(Waiter const& waiter) noexcept
{
    if (waiter.receives) {
        return Activation::Wait::message;
    }
    return waiter.waits_for == WaitsFor::work || waiter.waits_for == WaitsFor::others
               ? Activation::Wait::other
               : Activation::Wait::independent;
}

// Consults a grain's activation before each wait. Returns nothing if the wait may proceed.
std::optional<Turn> settle_grain(Cell& cell, ColdState& cold_state)
{
    using Wait = Activation::Wait;
    bool const interleaved = is_between_interleaved(cell, cold_state);
    if (interleaved && !cold_state.interrupted.back().begun) {
        return std::nullopt;
    }
    Wait const wait = interleaved ? Wait::interleaved : kind_of_wait(*cell.waiter);
    switch (cold_state.grain->before_wait(wait)) {
    case Activation::Step::proceed:
        break;
    case Activation::Step::wait:
        return park_or_continue(cell, waiting);
    case Activation::Step::wait_for_message:
        return park_or_continue(cell, receiving);
    case Activation::Step::failed:
        return crash(cell, cold_state.grain->failure());
    case Activation::Step::begin_turn:
        return begin_turn_of_grain(cell, *cold_state.grain);
    case Activation::Step::yield:
        requeue(cell);
        return Turn::over;
    case Activation::Step::hibernate:
        return cold_state.grain->hibernate() ? Turn::over : Turn::continues;
    case Activation::Step::sleep:
        if (!cold_state.stop_requested) { // a stop has a reason of its own
            cold_state.exit_reason = cold_state.grain->exit_reason();
        }
        return begin_stop(cell);
    case Activation::Step::discard:
        return end_incarnation(cell, ExitReason{ExitReason::idle{}});
    }
    return std::nullopt;
}

// Returns whether `@reductions` applies, in which case a turn is never extended.
bool has_own_limit(Cell const& cell) noexcept
{
    return cell.actor_kind().has_own_iteration_limit ||
           (cell.cold_state != nullptr && cell.cold_state->iterations != 0);
}

// Yields in the middle of a message. This does not count as a wait, so nothing is committed or
// released, and no task on the actor's strand runs meanwhile.
Turn yield_turn(Cell& cell)
{
    Current& now = this_thread();
    if (now.effects != nullptr && now.effects->is_overfull()) [[unlikely]] {
        return crash_for_held_messages(cell);
    }
    bool const is_sliced = now.worker != nullptr && !has_own_limit(cell);
    // The waiter is ready in the first turn after the yield. Otherwise the iterations have just run
    // out, and the turn ends unless the worker extends it.
    if (cell.waiter->ready(*cell.waiter)) {
        if (is_sliced) {
            now.worker->begin_slice();
        }
    } else if (!is_sliced || !now.worker->extend_slice(cell)) {
        if (now.strand != nullptr) [[unlikely]] {
            Strand* const strand = std::exchange(now.strand, nullptr);
            strand->reserve_for(cell);
            strand->drop();
        }
        if (now.worker != nullptr) {
            now.worker->preempt();
        }
        requeue(cell);
        return Turn::over;
    }
    Phase const phase = cell.current_phase();
    if (cell.cold_state != nullptr && (phase == Phase::draining || phase == Phase::stopping) &&
        cell.cold_state->stop_limit.fired.load(std::memory_order_acquire)) [[unlikely]] {
        report_unfinished_stop(cell);
        return end_incarnation(cell, cell.cold_state->exit_reason);
    }
    if (now.worker != nullptr) { // no time passes in a simulated turn
        return resume_after_yield(cell);
    }
    cell.waiter = nullptr;
    return Turn::continues;
}

[[gnu::always_inline]] inline Turn resume_if_ready(Cell& cell, Waiter const& waiter, Phase phase)
{
    if (!(waiter.ready == nullptr ? has_message(cell) : waiter.ready(waiter))) {
        if (waiter.receives && phase == Phase::draining) {
            return begin_stop(cell);
        }
        return park_or_continue(cell, waiter.receives ? receiving : waiting);
    }
    if (waiter.receives && has_urgent_signal(cell)) [[unlikely]] {
        return Turn::continues; // checking for a message may have posted a signal
    }
    if (cell.messages_left.load(std::memory_order_relaxed) == 0) {
        requeue(cell);
        return Turn::over;
    }
    if (waiter.receives && cell.cold_state != nullptr && cell.cold_state->grain != nullptr) {
        cell.cold_state->grain->begin_message();
    }
    if (waiter.is_at_send && this_thread().worker != nullptr) [[unlikely]] {
        return resume_after_yield(cell);
    }
    // Resume at once, because handling a signal first could drop the message that was found.
    cell.waiter = nullptr;
    return resume(cell);
}

// Checking for a message drops the end markers ahead of it, and each of them posts a signal.
// Returns whether a signal must now be handled.

bool drop_end_markers(Cell& cell) noexcept
{
    has_message(cell);
    return has_urgent_signal(cell);
}

// Returns whether the caller of the request being handled has abandoned it, before the reply. Also
// arranges for the cell to be woken if the caller does so later.

bool listen_for_abandonment(Cell& cell) noexcept
{
    if ((cell.cold_state != nullptr && cell.cold_state->shields > 0) ||
        cell.phase.load(std::memory_order_relaxed) == Phase::starting) {
        return false;
    }
    ReplySlot* const slot = served_request(cell);
    if (slot == nullptr || has_reply(*slot)) {
        return false;
    }
    // The caller sets `abandoned` and then reads `handler`. Using the opposite order here ensures
    // that at least one side sees the other's write.
    slot->handler.exchange(&cell, std::memory_order_seq_cst);
    return slot->is_abandoned();
}

// Lets the behaviour continue although its condition is not met.
Turn interrupt_wait(Cell& cell)
{
    cell.waiter = nullptr;
    return Turn::continues;
}

bool enter_strand(Cell& cell, Strand* strand, Current& now) noexcept;

// A grain that reads a table keeps its strand, so that its tasks cannot run in the middle of what
// the program sees as one expression.
Turn wait_for_entries(Cell& cell, ColdState& cold_state)
{
    Activation::Step const step = cold_state.grain->before_wait(Activation::Wait::entries);
    if (step == Activation::Step::failed) {
        return crash(cell, cold_state.grain->failure());
    }
    if (step == Activation::Step::proceed && cell.waiter->ready(*cell.waiter)) {
        cell.waiter = nullptr;
        return resume(cell);
    }
    if (Phase const phase = cell.current_phase();
        cold_state.stop_limit.fired && phase != Phase::running && phase != Phase::halting) {
        report_unfinished_stop(cell);
        return end_incarnation(cell, cold_state.exit_reason);
    }
    Strand* const strand = std::exchange(this_thread().strand, nullptr);
    if (strand != nullptr) {
        strand->reserve_for(cell);
        strand->drop();
    }
    Turn const turn = park_or_continue(cell, waiting);
    if (turn == Turn::continues) {
        enter_strand(cell, strand, this_thread());
    }
    return turn;
}

// Handles a suspended behaviour, and resumes it if its condition is met.
Turn wait_step(Cell& cell)
{
    Waiter const& waiter = *cell.waiter;
    if (waiter.yields) [[unlikely]] {
        return yield_turn(cell);
    }
    Phase const phase = cell.current_phase();
    if (waiter.asks && cell.request != 0 && listen_for_abandonment(cell)) [[unlikely]] {
        return interrupt_wait(cell);
    }
    if (cell.cold_state != nullptr) [[unlikely]] {
        ColdState& cold_state = *cell.cold_state;
        if (waiter.waits_for == WaitsFor::entries) {
            return wait_for_entries(cell, cold_state);
        }
        if (waiter.cancellable && must_cancel(cell)) {
            return interrupt_wait(cell);
        }
        if (cold_state.stop_grace != nullptr && poll_stop_grace(cell, cold_state)) {
            return interrupt_wait(cell);
        }
        if (waiter.receives && !cold_state.awaiting_marker.empty() && drop_end_markers(cell)) {
            return Turn::continues;
        }
        if (cold_state.task_effects != nullptr &&
            cold_state.task_effects->pause_if_queue_is_full(cell)) {
            return park_or_continue(cell, waiting);
        }
        if (cold_state.grain != nullptr) {
            if (std::optional<Turn> const outcome = settle_grain(cell, cold_state)) {
                return *outcome;
            }
        }
        if (is_between_interleaved(cell, cold_state)) {
            return step_interleaved(cell, cold_state);
        }
        if (!cold_state.pending_callbacks.empty()) {
            if (std::optional<Turn> const outcome = handle_pending_callback(cell, cold_state)) {
                return *outcome;
            }
        }
        // A stop takes effect between two messages. Once its time is over, it also ends a handler
        // or a hook.
        bool const late = cold_state.stop_limit.fired.load(std::memory_order_acquire);
        if (waiter.receives && (phase == Phase::halting || (phase == Phase::draining && late))) {
            return begin_stop(cell);
        }
        if (late && phase != Phase::running && phase != Phase::halting) {
            report_unfinished_stop(cell);
            return end_incarnation(cell, cold_state.exit_reason);
        }
        // The next message waits for notifications, and for a receiver that the actor has
        // overfilled.
        if (waiter.receives && phase == Phase::running && !cold_state.postponed.empty()) {
            return deliver_down(cell);
        }
        if (waiter.receives && cold_state.full_target.cell != nullptr) {
            if (!capacity_or_wait(cell, cold_state.full_target)) {
                return park_or_continue(cell, waiting);
            }
            cold_state.full_target = {};
        }
    }
    return resume_if_ready(cell, waiter, phase);
}

Turn step_inactive(Cell& cell, Activation& grain)
{
    switch (grain.try_activate()) {
    case Activation::Step::proceed:
        return Turn::continues;
    case Activation::Step::wait:
        return park_or_continue(cell, waiting);
    default:
        return grain.try_release() ? Turn::over : park_or_continue(cell, receiving);
    }
}

// Performs one step of any kind. Plain messages take the faster `take_messages` instead.
// `has_handled_signals` describes the previous step, and is updated for the next one.
[[gnu::noinline]] Turn step(Cell& cell, bool& has_handled_signals)
{
    if (cell.signal_list.load(std::memory_order_acquire) != nullptr) [[unlikely]] {
        if (!std::exchange(has_handled_signals, true) || !has_only_trim_signal(cell)) {
            return handle_signals(cell);
        }
        // Trimming takes long in a large mailbox, so the turn ends after one more message.
        if (cell.messages_left.load(std::memory_order_relaxed) > 1) {
            cell.messages_left.store(1, std::memory_order_relaxed);
        }
    }
    has_handled_signals = false;
    if (cell.waiter != nullptr) {
        return wait_step(cell);
    }
    if (cell.next) {
        return resume(cell);
    }
    Phase const phase = cell.current_phase();
    if (phase == Phase::starting) {
        return start_incarnation(cell);
    }
    if (phase == Phase::inactive) [[unlikely]] {
        return step_inactive(cell, *cell.cold_state->grain);
    }
    if (SignalBody* const body = signal_body_of(cell)) {
        return body->has_work() ? body->work() : park_or_continue(cell, waiting);
    }
    return park_or_continue(cell, waiting);
}

// -- the turn

// The fast path of a turn, for an actor without cold state that only receives messages. Returns
// `over` if the turn has ended, and `continues` if `step` must run next.
[[gnu::always_inline]] inline Turn take_messages(Cell& cell)
{
    while (cell.cold_state == nullptr && cell.waiter != nullptr && cell.waiter->ready == nullptr &&
           cell.signal_list.load(std::memory_order_acquire) == nullptr &&
           cell.current_phase() == Phase::running) {
        auto& waiter = static_cast<MessageWaiter&>(*cell.waiter);
        Envelope* taken = nullptr;
        if (cell.queue == nullptr) {
            Envelope* const in_place = cell.in_place;
            Envelope* const sent = newest(cell.inbox.load(std::memory_order_acquire));
            // Park if no new message has arrived.
            if (sent == in_place) {
                if (in_place != nullptr && this_thread().consumed.level == 0 &&
                    park_after_in_place(cell, receiving)) {
                    return Turn::over;
                }
                if (park(cell, receiving)) {
                    return Turn::over;
                }
                continue;
            }
            taken = waiter.keeps ? take_in_place(cell, in_place, sent) : nullptr;
        }
        // The message could not be handled in place, so it comes from the private queue.
        if (taken == nullptr) {
            if (cell.messages_left.load(std::memory_order_relaxed) == 0) {
                requeue(cell);
                return Turn::over;
            }
            if (!has_message(cell)) {
                continue;
            }
            taken = take_envelope(cell);
        }
        waiter.taken = taken;
        cell.waiter = nullptr;
        if (resume(cell) == Turn::over) [[unlikely]] {
            return Turn::over;
        }
    }
    return Turn::continues;
}

// Returns false if another turn is in the strand. The cell is then scheduled again after that turn.
bool enter_strand(Cell& cell, Strand* strand, Current& now) noexcept
{
    if (strand == nullptr) {
        return true;
    }
    // Hold a reference for this turn, because the cell may end and release its own.
    strand->keep();
    if (!strand->enter(cell)) {
        strand->drop();
        return false;
    }
    now.strand = strand;
    return true;
}

} // namespace

void leave_strand(Current& now) noexcept
{
    Strand* const strand = std::exchange(now.strand, nullptr);
    strand->leave();
    strand->drop();
}

Strand& own_strand(Cell& cell)
{
    ColdState& cold_state = cold_state_of(cell);
    if (!cold_state.strand) {
        cold_state.strand = StrandRef(new Strand(*cell.runtime));
        enter_strand(cell, cold_state.strand.get(), this_thread());
    }
    return *cold_state.strand.get();
}

void continue_with(std::coroutine_handle<> caller) noexcept
{
    this_thread().cell->next = caller;
}

void run_turn(Cell& cell, TurnLimits limits) noexcept
{
    Current& now = this_thread();
    if (cell.cold_state != nullptr && !enter_strand(cell, cell.cold_state->strand.get(), now))
        [[unlikely]] {
        return;
    }
    if (limits.watches_handler && watch_waiting_handler(cell)) [[unlikely]] {
        limits.iterations = 1;
    }
    now.cell = &cell;
    cell.in_place = nullptr;
    ActorKind const& kind = cell.actor_kind();
    now.consumed = Consumption{0, kind.limits.slack};
    now.sent_to_few = 0;
    std::uint16_t iterations = kind.iterations;
    // A halting actor finishes its current message but takes no further message.
    bool single = cell.current_phase() == Phase::halting;
    if (cell.cold_state != nullptr) [[unlikely]] {
        if (cell.cold_state->iterations != 0) {
            iterations = cell.cold_state->iterations;
        }
        // A notification that became due while the handler waited precedes the next message.
        single = single || !cell.cold_state->postponed.empty();
        if (cell.cold_state->grain != nullptr) {
            // A grain takes one message per step, because each message ends with a commit.
            single = true;
            now.effects = cell.cold_state->grain->effects();
        } else if (cell.cold_state->task_effects != nullptr) {
            now.effects = &cell.cold_state->task_effects->buffer();
        }
    }
    cell.messages_left.store(single ? 1 : limits.messages, std::memory_order_relaxed);
    cell.iterations_left.store(std::min(iterations, limits.iterations), std::memory_order_relaxed);
    bool has_handled_signals = false;
    while (take_messages(cell) == Turn::continues &&
           step(cell, has_handled_signals) == Turn::continues) {
    }
    now.cell = nullptr;
    now.effects = nullptr;
    if (now.strand != nullptr) [[unlikely]] {
        leave_strand(now);
    }
}

void run_turns(Runtime& runtime, Worker& worker)
{
    Observer* const observer = runtime.observer();
    Observing const observing(observer);
    // One countdown serves both the sampler and the observer, so that a turn pays for one check.
    TurnSampler sampler(runtime, observer != nullptr);
    std::uint32_t countdown = 1;
    while (Runnable* const next = runtime.next(worker)) {
        Cell& cell = static_cast<Cell&>(*next);
        if (--countdown != 0) [[likely]] {
            run_turn(cell);
        } else if (observer == nullptr) {
            countdown = sampler.run_turn(cell);
        } else {
            MeasuredTurn const measured(*observer, cell);
            countdown = sampler.run_turn(cell);
        }
    }
}

// -- interleaved messages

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
    put_first(cell, envelope);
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
