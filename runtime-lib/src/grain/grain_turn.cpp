// The turns of a grain, which decide when to store its state, release its messages and deactivate
// it.

#include <utility>

#include <janus/detail/grain/grain_activation.hpp>
#include <janus/error.hpp>
#include <janus/mailbox.hpp>

#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "actor/lifecycle.hpp"
#include "actor/turn.hpp"
#include "grain/grain_host.hpp"
#include "grain/incarnation.hpp"
#include "grain/reminder_alarm.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "message/simulation_observer.hpp"

namespace janus::detail {

GrainActivation::Step GrainActivation::before_wait(Wait wait)
{
    incarnation_->resumed_from.reset();
    try {
        if (!check_lease()) {
            return Step::wait;
        }
        switch (wait) {
        case Wait::message:
            return settle_receive();
        case Wait::interleaved:
            settle_message(Moment::mid_turn);
            return commit_is_open() ? Step::wait : Step::proceed;
        case Wait::other:
            break;
        }
        return settle_other();
    } catch (...) {
        incarnation_->failure = std::current_exception();
        return Step::failed;
    }
}

// Returns whether the grain may reply. A node whose lease has expired must stay silent, because
// another node may have taken the grain over. Throws once the lease is known to be lost.
bool GrainActivation::check_lease()
{
    GrainRoute::Permit const permit = route_ ? route_->permit() : GrainRoute::Permit::held;
    if (permit == GrainRoute::Permit::lost) {
        refusal_ = AskError{AskError::NodeLost{}};
        incarnation_->effects.drop(refusal_);
        throw PropagatedExit{node_lost()};
    }
    bool const is_waiting_for_lease = permit == GrainRoute::Permit::lapsed;
    if (!std::exchange(incarnation_->is_waiting_for_lease, is_waiting_for_lease) &&
        is_waiting_for_lease) {
        cell_.runtime->metrics.held_turns.increment();
    }
    return !is_waiting_for_lease;
}

std::exception_ptr GrainActivation::failure() const
{
    return incarnation_->failure;
}

// Returns whether a commit is in flight, and takes the etag from finished commits. Throws if a
// commit has failed, which ends the incarnation.
bool GrainActivation::commit_is_open()
{
    if (!commits_) {
        return false;
    }
    switch (commits_->state()) {
    case CommitQueue::State::open:
        return true;
    case CommitQueue::State::failed:
        incarnation_->effects.drop(AskError{AskError::StorageFailed{false}});
        fail_with_store(AskError{AskError::StorageFailed{commits_->maybe_stored()}},
                        commits_->failure());
    case CommitQueue::State::stored:
        break;
    }
    incarnation_->etag = std::exchange(commits_, nullptr)->etag();
    return false;
}

bool GrainActivation::has_unstored_turns() const noexcept
{
    return commits_ && commits_->state() != CommitQueue::State::stored;
}

void GrainActivation::release_effects()
{
    bool const waits = commits_ && !cell_.runtime->should_inject(PlantedBug::sends_before_commit);
    waits ? commits_->add(incarnation_->effects) : incarnation_->effects.release();
}

void GrainActivation::leave_unchanged()
{
    incarnation_->untouched = true;
}

bool GrainActivation::has_changed(Moment moment)
{
    if (incarnation_->untouched && !incarnation_->reminders_changed) {
        return false;
    }
    return incarnation_->stored.has_changed(*incarnation_, moment) ||
           incarnation_->reminders_changed;
}

// Commits what has changed if `stores_changes`. An `erase()` is committed in any case, but the
// changes that followed it replace the row instead of leaving it erased. Returns whether a commit
// was started.
bool GrainActivation::commit_changes(Moment moment, bool stores_changes)
{
    std::unique_ptr<std::string> const erased = std::move(incarnation_->erased_state);
    if (erased) {
        incarnation_->stored.restart(std::move(*erased));
        incarnation_->newer_revision = 0;
    }
    StoreWrite write;
    if (stores_changes && has_changed(moment)) {
        incarnation_->stored.write(*incarnation_, moment, write);
        incarnation_->reminders_changed = false;
        write.next_reminder = incarnation_->reminders.earliest();
    } else if (erased) {
        write.erase = true;
    } else {
        return false;
    }
    if (alarm_) {
        alarm_->stored = write.erase ? Reminders() : incarnation_->reminders;
    }
    start_commit(std::move(write));
    return true;
}

void GrainActivation::start_commit(StoreWrite write)
{
    write.key = row_of(*this);
    write.epoch = incarnation_->epoch;
    write.write_id = cell_.runtime->random().next();
    write.stored_at = wall_milliseconds(cell_);
    write.revision = std::max(type_.revision, incarnation_->newer_revision);
    incarnation_->stored_at =
        write.erase ? Option<Timestamp>() : Timestamp::from_milliseconds(write.stored_at);
    if (!commits_) {
        commits_ = std::make_shared<CommitQueue>(cell_, host_.store(), host_.outage_log(),
                                                 host_.completions(), incarnation_->etag);
    }
    if (SimulationObserver* const sim_observer = cell_.runtime->sim_observer()) {
        sim_observer->writes(*this, write.write_id);
    }
    commits_->add(std::move(write), incarnation_->effects);
}

void GrainActivation::save_now()
{
    request_save();
    if (incarnation_->save_wanted) {
        commit_changes(Moment::mid_turn, true);
    }
}

// With `@persist(.interval(…))`, the interval starts at the first message after a commit.
bool GrainActivation::store_is_due()
{
    // A crash must not lose a reminder, so only `@persist(.manual)` may delay storing one.
    if (incarnation_->reminders_changed && type_.persist != Persist::manual) {
        return true;
    }
    if (type_.persist != Persist::interval) {
        return type_.persist == Persist::turn || incarnation_->save_wanted;
    }
    Timer& interval = incarnation_->interval;
    if (interval.fired.load(std::memory_order_acquire)) {
        interval.fired.store(false, std::memory_order_relaxed);
        incarnation_->interval_runs = false;
        return true;
    }
    if (!incarnation_->interval_runs && incarnation_->took_message) {
        incarnation_->interval_runs = true;
        arm(interval, cell_, now_milliseconds(cell_) + type_.persist_interval_ms);
    }
    return incarnation_->save_wanted;
}

bool GrainActivation::begin_interleaved() noexcept
{
    return std::exchange(incarnation_->untouched, false);
}

void GrainActivation::end_interleaved(bool untouched) noexcept
{
    incarnation_->untouched = untouched;
}

// Finishes a message. Its changes are committed, and its effects are queued after that commit.
void GrainActivation::settle_message(Moment moment)
{
    if (type_.persist != Persist::never) {
        commit_changes(moment, store_is_due());
    }
    incarnation_->untouched = false;
    incarnation_->save_wanted = false;
    release_effects();
}

// Tasks share the grain's state, and may outlive the handler that started them.
bool GrainActivation::has_tasks() const
{
    ColdState const& cold_state = *cell_.cold_state;
    return cold_state.scopes != nullptr || (cold_state.loose_tasks && cold_state.strand);
}

// Waiting for a message does not imply rest, because a handler may have its own `receive`.
Moment GrainActivation::moment_in_receive() const
{
    bool const is_alone = cell_.next == cell_.root && cell_.cold_state->interrupted.empty();
    return is_alone && !has_tasks() ? Moment::at_rest : Moment::mid_turn;
}

GrainActivation::Step GrainActivation::settle_receive()
{
    Moment const moment = moment_in_receive();
    settle_message(moment);
    if (route_ && moment == Moment::at_rest && !has_notices(*cell_.cold_state) &&
        cell_.phase.load(std::memory_order_relaxed) == Phase::running && route_->must_leave()) {
        incarnation_->reason = DeactivationReason::migrating;
        return commit_is_open() ? Step::wait : Step::sleep;
    }
    if (route_ && !has_unstored_turns()) {
        route_->receivers().note_released();
    }
    if (Step const step = alarm_ ? step_for_reminders() : Step::proceed; step != Step::proceed) {
        return step;
    }
    if (commit_is_open()) {
        if (moment != Moment::at_rest || type_.persist != Persist::turn) {
            return Step::wait;
        }
        if (Step const step = step_during_commit(); step != Step::proceed) {
            incarnation_->untouched = true; // no code of the grain runs before the next check
            return step;
        }
    }
    return step_for_idleness();
}

// Only a request may begin while earlier turns are being stored. If their commit fails, the caller
// learns of it, whereas a one-way message would be lost silently.
GrainActivation::Step GrainActivation::step_during_commit()
{
    if (cell_.phase.load(std::memory_order_relaxed) != Phase::running || commits_->is_full()) {
        return Step::wait;
    }
    if (!has_message(cell_)) {
        return Step::wait_for_message;
    }
    ReplySlot const* const request = request_slot(cell_.queue->slot);
    return request != nullptr && request->operations->is_request ? Step::proceed : Step::wait;
}

// Handles a wait in the middle of a message. The state is stored only if a save was requested, or
// if a held message must leave before the handler can continue.
GrainActivation::Step GrainActivation::settle_other()
{
    if (cell_.phase.load(std::memory_order_relaxed) == Phase::starting) {
        incarnation_->effects.release();
        return Step::proceed;
    }
    for (;;) {
        if (commit_is_open()) {
            return Step::proceed;
        }
        if (type_.persist == Persist::never) {
            break;
        }
        bool const held = type_.persist == Persist::turn;
        bool const point =
            incarnation_->save_wanted || (held && incarnation_->effects.holds_message());
        if (held && !point) {
            return Step::proceed;
        }
        bool const is_last = cell_.phase.load(std::memory_order_relaxed) == Phase::stopping;
        if (!(point || is_last) || !commit_changes(Moment::mid_turn, point)) {
            break;
        }
    }
    incarnation_->save_wanted = false;
    incarnation_->effects.release();
    return Step::proceed;
}

GrainActivation::Step GrainActivation::step_for_idleness()
{
    // The budget is one message, so that every message passes through here. After `turn_budget`
    // messages the grain yields to other actors.
    bool const others = ++incarnation_->messages % turn_budget == 0;
    cell_.messages_left.store(others ? 0 : 1, std::memory_order_relaxed);
    if (std::exchange(incarnation_->took_message, false)) {
        // Hibernation waits for twice the last gap between messages, so that a grain in regular use
        // keeps its cell.
        std::int64_t const now = now_milliseconds(cell_);
        std::int64_t const pause = now - std::exchange(incarnation_->idle_since, now);
        incarnation_->hibernates_at =
            pause > 1'000 ? now + 5 : std::max(incarnation_->hibernates_at, now + 5 + 2 * pause);
    }
    if (has_message(cell_)) {
        incarnation_->took_message = true;
        return Step::proceed;
    }
    if (cell_.phase.load(std::memory_order_relaxed) != Phase::running) {
        return Step::proceed;
    }
    if (incarnation_->deactivation_requested) {
        return Step::sleep;
    }
    if (cell_.runtime->should_inject(Faults::Site::grain_deactivates)) {
        incarnation_->reason = DeactivationReason::memory;
        return Step::sleep;
    }
    return wait_while_idle();
}

GrainActivation::Step GrainActivation::wait_while_idle()
{
    Timer& timer = incarnation_->idle;
    std::int64_t due = incarnation_->idle_since + type_.idle_timeout_ms;
    bool const has_fired = timer.fired.load(std::memory_order_acquire);
    if (has_fired && now_milliseconds(cell_) >= due) {
        incarnation_->reason = DeactivationReason::idle;
        return Step::sleep;
    }
    if (host_.is_under_memory_pressure() && may_hibernate()) {
        due = std::min(due, incarnation_->hibernates_at);
        if (has_fired && now_milliseconds(cell_) >= due) {
            // If this attempt fails, the next one follows a millisecond later.
            incarnation_->hibernates_at = now_milliseconds(cell_) + 1;
            return Step::hibernate;
        }
    }
    if (has_fired || timer.cell == nullptr || due < timer.due) {
        disarm(timer);
        arm(timer, cell_, due);
    }
    return Step::proceed;
}

} // namespace janus::detail
