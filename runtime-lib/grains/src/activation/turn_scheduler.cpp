// `TurnScheduler::between_messages` makes its decision in six numbered stages, and the sections
// after it implement them in order. IdleTracker comes last.

#include "activation/turn_scheduler.hpp"

#include <algorithm>
#include <utility>

#include <janus/values/panic.hpp>

#include "activation/admission.hpp"
#include "activation/grain_host.hpp"
#include "activation/hibernation.hpp"
#include "activation/incarnation.hpp"
#include "activation/part_kind.hpp"
#include "activation/row_loading.hpp"
#include "actor/cold_state.hpp"
#include "actor/turn.hpp"
#include "commit/deferred_claim.hpp"
#include "commit/grain_bugs.hpp"
#include "message/mailbox/backpressure.hpp"
#include "message/observation/observer.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

void run_to_end(Behaviour coroutine)
{
    Behaviour::Handle const handle = coroutine.release();
    Behaviour const owner(handle);
    handle.resume();
    JANUS_ASSERT(handle.done());
    if (handle.promise().failure) {
        std::rethrow_exception(handle.promise().failure);
    }
}

// -- What the grain is in the middle of

// The tasks of a nursery may use the grain's state. Tasks that outlive their handler do not use it.
bool TurnScheduler::is_in_nursery() const
{
    return grain_.cell().cold_state->scopes != nullptr;
}

// A grain that waits for a message may be inside a handler, which may have its own `receive`.
bool TurnScheduler::is_between_handlers() const
{
    Cell const& cell = grain_.cell();
    return cell.next == cell.root && cell.cold_state->interrupted.empty();
}

// Tasks that outlive their handler do not count, because they end with the activation.
bool TurnScheduler::may_leave() const
{
    ColdState const& cold_state = *grain_.cell().cold_state;
    return is_between_handlers() && !is_in_nursery() && cold_state.pending_callbacks.empty() &&
           !has_notices(cold_state) && grain_.phase() == Phase::running;
}

bool TurnScheduler::needs_hooks() const
{
    return committer_.expiry().is_due() || grain_.parts.need(PartNeed::hooks);
}

bool TurnScheduler::may_take(Envelope const& message) const
{
    DeferredClaim const* const claim = grain_.deferred_claim;
    return claim == nullptr || (taken_messages_ == 0 && claim->is_for(message));
}

// -- The steps that have an effect of their own

TurnScheduler::Step TurnScheduler::start_turn_of(GrainPart& part)
{
    turn_owner_ = &part;
    return Step::begin_turn;
}

TurnScheduler::Step TurnScheduler::deactivate(DeactivationReason reason)
{
    idle_.set_reason(reason);
    return Step::sleep;
}

// Returns a step after which no code of the grain runs before the next decision, so that the state
// need not be compared with the row again.
TurnScheduler::Step TurnScheduler::pause(Step step)
{
    state_.promise_no_change();
    return step;
}

// -- The decision between two messages

TurnScheduler::Step TurnScheduler::between_messages()
{
    Moment const moment =
        is_between_handlers() && !is_in_nursery() ? Moment::at_rest : Moment::mid_turn;
    // 1. The parts add to the turn that has just ended, and one may continue it.
    if (!grain_.parts.empty()) [[unlikely]] {
        if (!try_finish_turn()) {
            return step_while_held();
        }
        poll_parts(moment);
        if (GrainPart* const part = grain_.parts.first(&GrainPart::extends_commit)) {
            return start_turn_of(*part);
        }
    }
    // 2. The commit of that turn starts, and the results of earlier commits are collected.
    commit_turn(moment);
    // 3. A migration, the expiry, an interruption or a part may take precedence over all messages.
    if (Decision const step = decide_before_messages()) {
        return *step;
    }
    // 4. A part may offer a turn, which precedes the mailbox.
    bool const is_committing = committer_.is_committing();
    if (!grain_.parts.empty()) [[unlikely]] {
        if (Decision const step = decide_for_parts(moment, is_committing)) {
            return *step;
        }
    }
    // 5. The store may be too slow for the next message, or the message must wait for the commit.
    refuse_late_writes(grain_, is_committing);
    if (is_committing) {
        if (Decision const step = decide_during_commit(moment)) {
            return *step;
        }
    }
    // 6. The grain takes its next message, or is idle.
    return step_to_next_message(moment == Moment::at_rest && !is_committing &&
                                grain_.listeners.is_empty());
}

TurnScheduler::Step TurnScheduler::step_for_maintenance(bool is_wanted)
{
    auto const parts_have_work = [this] {
        return grain_.parts.need(PartNeed::to_reply) ||
               (grain_.parts.need(PartNeed::to_stay_active) && !idle_.is_deactivation_requested());
    };
    auto const needs_code = [&] {
        return is_wanted || has_message(grain_.cell()) || needs_hooks();
    };
    // The parts do their bookkeeping, and it is committed before anything else is decided.
    state_.promise_no_change();
    if (!needs_code()) {
        poll_parts(Moment::at_rest);
    }
    commit_turn(Moment::at_rest);
    if (Decision const step = decide_before_messages()) {
        JANUS_ASSERT(*step != Step::begin_turn);
        return *step;
    }
    if (committer_.is_committing()) {
        return Step::wait;
    }
    if (grain_.phase() != Phase::running) {
        return Step::proceed; // the grain is being stopped, which ends the incarnation anyway
    }
    bool const must_run_code = needs_code();
    if (!must_run_code && parts_have_work()) {
        // With `proceed`, the grain waits until its cell is woken again.
        return try_begin_eviction() ? deactivate(DeactivationReason::memory) : Step::proceed;
    }
    // This incarnation ends now. If the grain's code is needed, the next one runs it.
    if (must_run_code && !grain_.host().is_stopping()) {
        grain_.request_reactivation();
    }
    return idle_.is_deactivation_requested() ? Step::sleep : deactivate(DeactivationReason::idle);
}

// -- 1 and 2: the last turn ends and is committed

void TurnScheduler::finish_after_handler(Behaviour turn)
{
    JANUS_ASSERT(!unfinished_turn_ && is_between_handlers());
    unfinished_turn_ = std::move(turn);
}

// Returns false while the turn of a part holds the grain.
bool TurnScheduler::try_finish_turn()
{
    if (!unfinished_turn_ || !is_between_handlers()) {
        return true;
    }
    Behaviour::Handle const turn = unfinished_turn_.release();
    Behaviour owner(turn);
    turn.resume();
    if (!turn.done()) {
        unfinished_turn_ = std::move(owner);
        return false;
    }
    if (turn.promise().failure) {
        std::rethrow_exception(turn.promise().failure);
    }
    return true;
}

// A held grain can wait for new messages only while its queue is empty, because a queued message
// would end that wait at once.
TurnScheduler::Step TurnScheduler::step_while_held()
{
    Cell& cell = grain_.cell();
    if (cell.queue != nullptr && grain_.runtime().should_inject(bugs::read_passes_held_grain) &&
        is_read(grain_.type(), *cell.queue)) {
        cell.messages_left.store(1, std::memory_order_relaxed);
        return Step::proceed;
    }
    return cell.queue == nullptr ? Step::wait_for_message : Step::wait;
}

void TurnScheduler::poll_parts(Moment moment)
{
    if (committer_.is_atomic()) {
        panic("P004", "the handler of a post or of a call with a key cannot `receive`, because "
                      "undoing its turn would also undo the other message; handle that message in "
                      "an arm of its own");
    }
    if (!committer_.is_handling_message() && may_leave() && committer_.expiry().is_due()) {
        return; // the waiting requests belong to the next incarnation
    }
    committer_.begin_upkeep(moment);
    for (auto const& part : grain_.parts) {
        part->before_commit();
    }
}

void TurnScheduler::commit_turn(Moment moment)
{
    committer_.end_message(moment);
    committer_.expiry().end_upkeep();
    committer_.collect();
    if (has_unstored_part_turn && !committer_.is_committing() && !committer_.awaits_interval() &&
        is_between_handlers()) {
        has_unstored_part_turn = false;
    }
}

// -- 3 to 5: what precedes the mailbox

// A part runs the one message, because it must be able to put that message back. After a turn that
// has only read, the grain is forgotten.
TurnScheduler::Step TurnScheduler::step_while_provisional()
{
    if (!grain_.is_provisional()) {
        return grain_.owns_row() ? Step::yield : Step::wait;
    }
    if (state_.turns_begun != 0 && grain_.deferred_claim->must_write) {
        grain_.deferred_claim->give_up();
    }
    if (state_.turns_begun != 0 || grain_.phase() != Phase::running || !grain_.is_in_use()) {
        return Step::discard;
    }
    if (GrainPart* const offering = grain_.parts.first_with(PartNeed::turn)) {
        grain_.cell().messages_left.store(1, std::memory_order_relaxed);
        idle_.begin_message();
        return start_turn_of(*offering);
    }
    has_message(grain_.cell()); // passes a request to its part, which examines it at the next step
    return grain_.parts.need(PartNeed::to_reply) ? Step::yield : Step::discard;
}

// Returns false while a turn must wait, because the state may be stale. An idle grain does not
// wait.
bool TurnScheduler::try_confirm_row()
{
    while (confirming_ || (is_in_doubt(grain_, state_.row) &&
                           (has_message(grain_.cell()) || grain_.parts.need(PartNeed::turn)))) {
        if (committer_.is_committing()) {
            return false;
        }
        if (!confirming_) {
            confirming_ = std::make_unique<PolledTask<>>(confirm_row(grain_, state_.row));
        }
        if (!confirming_->poll()) {
            return false;
        }
        confirming_.reset();
        if (state_.row.lock_term == unclaimed_term) {
            break; // the next turn reads the row again
        }
    }
    return true;
}

// A deactivation begins only when the commits are complete.
TurnScheduler::Decision TurnScheduler::decide_before_messages()
{
    if (grain_.deferred_claim != nullptr) [[unlikely]] {
        return step_while_provisional();
    }
    if (!try_confirm_row()) [[unlikely]] {
        return pause(Step::wait);
    }
    bool const is_committing = committer_.is_committing();
    if (GrainRoute* const route = grain_.route()) {
        // The hooks of a migration could otherwise leave work that keeps the state alive.
        bool const discards_first = committer_.expiry().is_due() && grain_.is_in_use() &&
                                    idle_.reason() != DeactivationReason::migrating;
        if (may_leave() && !discards_first && !grain_.parts.need(PartNeed::to_finish) &&
            route->try_begin_migration()) {
            idle_.set_reason(DeactivationReason::migrating);
            return is_committing ? Step::wait : Step::sleep;
        }
        if (!is_committing) {
            route->receivers().note_released();
        }
    }
    if (committer_.expiry().is_due() && grain_.is_in_use() && may_leave()) {
        return is_committing ? Step::wait : grain_.incarnation().begin_expiry();
    }
    if (idle_.is_interrupted() && may_leave() && !grain_.parts.need(PartNeed::to_finish)) {
        return is_committing ? Step::wait : Step::sleep;
    }
    for (auto const& part : grain_.parts) {
        if (Step const step = part->next_step(is_committing); step != Step::proceed) {
            return step == Step::begin_turn ? start_turn_of(*part.object) : step;
        }
    }
    return std::nullopt;
}

// Like an ask, an atomic turn may begin while earlier turns are being stored, because it is
// repeated if their commit fails.
TurnScheduler::Decision TurnScheduler::decide_for_parts(Moment moment, bool is_committing)
{
    Cell& cell = grain_.cell();
    GrainPart* const offering = grain_.parts.first_with(PartNeed::turn);
    if (offering != nullptr || grain_.parts.need(PartNeed::to_stay_active)) {
        idle_.begin_message(); // the grain is not idle
    }
    if (!is_between_handlers() || grain_.phase() != Phase::running ||
        !cell.cold_state->postponed.empty()) {
        return std::nullopt;
    }
    if (offering == nullptr) {
        if (!idle_.is_deactivation_requested() && grain_.parts.any(&GrainPart::hold_messages)) {
            return pause(Step::wait);
        }
        return std::nullopt;
    }
    if (is_committing && (moment != Moment::at_rest || committer_.queue()->is_full())) {
        return Step::wait;
    }
    // The turn would copy the state.
    if (state_.row.contents.missing_copy_bytes() >= GrainThresholds::min_trimmed_bytes() &&
        grain_.host().memory_guard.is_freeing_memory()) {
        return pause(Step::wait);
    }
    if (++messages_ % turn_budget == 0) {
        return Step::yield;
    }
    cell.messages_left.store(1, std::memory_order_relaxed);
    if (sampled_turn != nullptr) [[unlikely]] {
        ++sampled_turn->messages_taken;
    }
    has_progressed = true;
    return start_turn_of(*offering);
}

// Only an ask may begin while earlier turns are being stored. If their commit fails permanently,
// the caller learns of it, whereas a one-way message would be lost.
TurnScheduler::Decision TurnScheduler::decide_during_commit(Moment moment)
{
    Persist const persist = grain_.type().persist; // with `never`, the commit goes to a replica
    if (moment != Moment::at_rest || (persist != Persist::turn && persist != Persist::never)) {
        return Step::wait;
    }
    Cell& cell = grain_.cell();
    if (grain_.phase() != Phase::running) {
        return pause(Step::wait);
    }
    if (!has_message(cell)) {
        return pause(Step::wait_for_message);
    }
    if (!is_ask(*cell.queue) || committer_.queue()->is_full()) {
        return pause(Step::wait);
    }
    return std::nullopt;
}

// -- 6: the mailbox

TurnScheduler::Step TurnScheduler::step_to_next_message(bool may_hibernate)
{
    // The budget is one message, so that every message passes through here. After `turn_budget`
    // messages the grain yields to other actors.
    Cell& cell = grain_.cell();
    bool const must_yield = ++messages_ % turn_budget == 0;
    cell.messages_left.store(must_yield ? 0 : 1, std::memory_order_relaxed);
    idle_.end_message();
    if (!has_message(cell)) {
        return step_when_idle(may_hibernate);
    }
    if (grain_.phase() == Phase::draining) [[unlikely]] {
        note_stop();
        if (has_drained()) {
            return Step::sleep;
        }
    }
    if (std::size_t const bytes = state_.row.contents.expected_bytes(); bytes != 0) [[unlikely]] {
        // The turn may write a snapshot, and so may those whose writes the store has yet to take.
        if (grain_.host().memory_guard.is_freeing_memory() && is_between_handlers() &&
            bytes * grain_.store_gate().load().backlog() >
                grain_.host().store_gates().read_budget()) {
            return pause(Step::wait);
        }
    }
    if (is_for_part(*cell.queue)) [[unlikely]] {
        return step_to_request(); // a request may be denied, so the grain stays idle until its turn
    }
    idle_.begin_message();
    committer_.begin_turn(TurnCause::message, !is_ask(*cell.queue));
    has_progressed = true;
    if (sampled_turn != nullptr && !must_yield) [[unlikely]] {
        ++sampled_turn->messages_taken;
    }
    return Step::proceed;
}

// A stopped grain handles the messages that were waiting when it noticed the stop. Later messages
// wait for the next incarnation, so that they cannot delay the stop.
void TurnScheduler::note_stop()
{
    if (!taken_at_stop_) {
        taken_at_stop_ = taken_messages_;
        for (Envelope const* next = grain_.cell().queue; next != nullptr; next = next->next) {
            ++*taken_at_stop_;
        }
    }
}

// The difference is signed, because the count wraps around.
bool TurnScheduler::has_drained() const
{
    return static_cast<std::int32_t>(taken_messages_ - *taken_at_stop_) >= 0;
}

// An `@atomic` message runs as a call, because its turn may have to be repeated.
bool TurnScheduler::is_for_part(Envelope& message) const
{
    GrainType const& type = grain_.type();
    return message.operations->is_for_runtime ||
           (type.is_atomic != nullptr && is_between_handlers() && type.is_atomic(type, message));
}

// The first message is a request that its part has left in the mailbox. The part takes it at the
// next step, unless the grain must pause as it would before any other message.
TurnScheduler::Step TurnScheduler::step_to_request()
{
    ColdState& cold_state = *grain_.cell().cold_state;
    if (grain_.phase() != Phase::running) {
        return Step::sleep; // the parts run no further turn, so the next incarnation takes it
    }
    if (!cold_state.postponed.empty()) {
        return Step::proceed;
    }
    state_.promise_no_change(); // no code of the grain runs before the next check
    if (cold_state.full_target.cell != nullptr &&
        !capacity_or_wait(grain_.cell(), cold_state.full_target)) {
        return Step::wait;
    }
    cold_state.full_target = {};
    return Step::yield;
}

// -- The mailbox is empty

// The step `proceed` lets the grain wait in its `receive`.
TurnScheduler::Step TurnScheduler::step_when_idle(bool may_hibernate)
{
    if (grain_.phase() != Phase::running) {
        return Step::proceed;
    }
    if (grain_.parts.need(PartNeed::to_reply) && is_between_handlers()) {
        return Step::proceed; // `has_message` has just accepted a request, and has woken the cell
    }
    if (!is_between_handlers() && !idle_.is_shutting_down()) {
        return Step::proceed; // a handler that waits in a `receive` of its own is not idle
    }
    if (is_supervised(grain_) && !idle_.is_deactivation_requested()) {
        if (grain_.route() != nullptr) {
            idle_.wait_supervised();
        }
        return Step::proceed;
    }
    if (Decision const step = decide_deactivation()) {
        return *step;
    }
    may_hibernate = may_hibernate && try_trim_state();
    Step const step =
        idle_.wait(grain_.host().is_under_memory_pressure() && may_hibernate &&
                   !grain_.parts.need(PartNeed::cell) && fits_hibernation(grain_, state_));
    if (step == Step::proceed && awaits_only_messages()) {
        return pause(Step::wait_for_message);
    }
    return step;
}

// Answers the MemoryGuard's request, if there is one. Returns true if the grain must deactivate.
bool TurnScheduler::try_begin_eviction()
{
    using Eviction = IdleTracker::Eviction;
    if (idle_.eviction != Eviction::requested) [[likely]] {
        return false;
    }
    auto const must_stay = [](GrainPart const& part) {
        return part.needs(PartNeed::to_reply) ||
               (part.needs(PartNeed::to_stay_active) && !part.needs(PartNeed::only_to_retry));
    };
    bool const accepts = !idle_.is_deactivation_requested() && may_leave() &&
                         !holds_resources(grain_) && !committer_.awaits_interval() &&
                         grain_.parts.first(must_stay) == nullptr;
    idle_.eviction = accepts ? Eviction::begun : Eviction::none;
    if (accepts) {
        grain_.host().memory_guard.count_deactivation();
    }
    return accepts;
}

TurnScheduler::Decision TurnScheduler::decide_deactivation()
{
    if (grain_.parts.need(PartNeed::to_finish)) {
        return std::nullopt;
    }
    if (try_begin_eviction()) {
        return deactivate(DeactivationReason::memory);
    }
    if (idle_.is_deactivation_requested()) {
        return Step::sleep;
    }
    // A real node spares a grain with timers, because nothing would start them again. Grains with
    // pending work could activate each other without end, and without progress.
    if (grain_.runtime().should_inject(Faults::Site::grain_deactivates) &&
        grain_.cell().cold_state->resources.have_ended() &&
        !grain_.parts.need(PartNeed::to_keep_timers) &&
        (has_progressed || !grain_.parts.need(PartNeed::to_stay_active))) {
        return deactivate(DeactivationReason::memory);
    }
    if (idle_.has_timed_out()) {
        return deactivate(DeactivationReason::idle);
    }
    return std::nullopt;
}

// Returns false while the grain has yet to free the copies of a large state.
bool TurnScheduler::try_trim_state()
{
    std::size_t const bytes = state_.row.contents.trimmable_bytes();
    if (bytes == 0 || bytes < GrainThresholds::min_trimmed_bytes()) {
        return true;
    }
    if (!idle_.try_wait_out(milliseconds(GrainThresholds::min_trim_delay_ms.as_signed() +
                                         static_cast<std::int64_t>(bytes / 1'000)))) {
        return false;
    }
    JANUS_ASSERT(!committer_.is_atomic());
    state_.row.contents.trim();
    return true;
}

// Returns true if the grain has committed all its changes, and only a message can make it run
// again. Its state then need not be compared with the row each time that its cell is woken.
bool TurnScheduler::awaits_only_messages() const
{
    Cell const& cell = grain_.cell();
    return grain_.type().persist == Persist::turn && !grain_.type().has_session && may_leave() &&
           cell.waiter->ready == nullptr && cell.cold_state->full_target.cell == nullptr;
}

// -- IdleTracker

namespace {

// Messages that come in one burst find the grain still in its cell.
constexpr Duration min_time_to_hibernation = milliseconds(5);
// A grain whose messages are further apart than this is not in regular use.
constexpr Duration max_regular_gap = seconds(1);
// An attempt to hibernate fails if a message arrives at the same moment.
constexpr Duration hibernation_retry_delay = milliseconds(1);

} // namespace

// The grain must not hibernate again at once, because the message that resumed it has yet to
// arrive. A grain that is not in regular use waits only briefly, because it may have been resumed
// for a control message from another node, such as the end of a subscription.
void IdleTracker::resume(Duration timeout_at)
{
    idle_since_.store(timeout_at - grain_.type().idle_timeout, std::memory_order_relaxed);
    Duration const now = grain_.now();
    bool const was_used_recently = now - idle_since() <= max_regular_gap;
    hibernates_at_ = now + (was_used_recently ? max_regular_gap : min_time_to_hibernation);
}

void IdleTracker::postpone_hibernation()
{
    hibernates_at_ = grain_.now() + max_regular_gap;
}

// Hibernation waits for twice the last gap between messages, so that a grain in regular use keeps
// its cell.
void IdleTracker::end_message()
{
    if (!std::exchange(has_taken_message_, false)) {
        return;
    }
    Duration const now = grain_.now();
    Duration const gap = now - idle_since();
    idle_since_.store(now, std::memory_order_relaxed);
    Duration const soonest = now + min_time_to_hibernation;
    hibernates_at_ = gap > max_regular_gap ? soonest : std::max(hibernates_at_, soonest + gap * 2);
}

void IdleTracker::request_deactivation(DeactivationReason reason)
{
    request_ = std::max(request_, Request::when_idle);
    is_shutting_down_ |= reason == DeactivationReason::shutdown;
    // `on_deactivate` may already have acted on the expiry, so the erasure must follow.
    if (reason_ != DeactivationReason::expired) {
        reason_ = reason;
    }
}

// The clock is read only after the timer has fired.
bool IdleTracker::has_reached(Duration time) const
{
    return timer_.fired.load(std::memory_order_acquire) && grain_.now() >= time;
}

Activation::Step IdleTracker::wait(bool may_hibernate)
{
    if (may_hibernate && has_reached(hibernates_at_)) {
        hibernates_at_ = grain_.now() + hibernation_retry_delay;
        return Activation::Step::hibernate;
    }
    wake_by(may_hibernate ? std::min(timeout_at(), hibernates_at_) : timeout_at());
    return Activation::Step::proceed;
}

bool IdleTracker::try_wait_out(Duration idle_time)
{
    if (has_reached(idle_since_ + idle_time)) {
        return true;
    }
    wake_by(idle_since_ + idle_time);
    return false;
}

void IdleTracker::wake_by(Duration due)
{
    if (timer_.fired.load(std::memory_order_acquire) || timer_.cell == nullptr ||
        due.millis() < timer_.due) {
        disarm(timer_);
        arm(timer_, grain_.cell(), due.millis());
    }
}

// Nothing wakes the cell when the supervisor's node is lost.
void IdleTracker::wait_supervised()
{
    if (timer_.fired.load(std::memory_order_acquire) || timer_.cell == nullptr) {
        Duration const interval = std::max(grain_.type().idle_timeout, max_regular_gap);
        disarm(timer_);
        arm(timer_, grain_.cell(), (grain_.now() + interval).millis());
    }
}

} // namespace janus::detail
