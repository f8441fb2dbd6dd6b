#include "activation/incarnation.hpp"

#include <utility>

#include <janus/error.hpp>
#include <janus/mailbox.hpp>

#include "activation/admission.hpp"
#include "activation/grain_host.hpp"
#include "activation/state_restoring.hpp"
#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "actor/turn.hpp"
#include "commit/grain_metrics.hpp"
#include "commit/state_observer.hpp"
#include "message/admitted_mark.hpp"
#include "message/node_directory.hpp"
#include "message/request_trace.hpp"
#include "message/runtime.hpp"
#include "message/turn_sample.hpp"
#include "parts/expiry/expiry.hpp"
#include "parts/posts/grain_posts.hpp"
#include "parts/posts/post_alarm.hpp"

namespace janus::detail {

Incarnation::Incarnation(GrainContext const& grain, GrainReminders& reminders,
                         GrainSession* session, std::unique_ptr<Hibernation> resumed)
    : grain_(grain), reminders_(reminders), resumed_from_(std::move(resumed))
{
    state_.session = session;
    if (GrainRoute* const route = grain.route()) {
        committer_.effects().receivers = &route->receivers();
    }
    if (resumed_from_) {
        state_.row = std::move(resumed_from_->row);
        state_.posts = std::move(resumed_from_->posts);
        state_.is_untouched = true;
        idle_.resume(milliseconds(resumed_from_->due));
        if (session != nullptr) {
            session->resume(*resumed_from_->grain);
        }
    }
}

Incarnation::~Incarnation() = default;

GrainPosts& Incarnation::ensure_posts()
{
    if (!posts_) {
        posts_ = std::make_unique<GrainPosts>(grain_, state_, committer_);
    }
    return *posts_;
}

bool Incarnation::has_pending_posts() const
{
    return state_.posts && !state_.posts->stored().outbox.is_empty() &&
           grain_.type().persist == Persist::turn;
}

void Incarnation::begin_load()
{
    JANUS_ASSERT(!load_);
    using Load = std::variant<LoadTask, LoadedRow>;
    if (state_.session != nullptr) {
        load_ = std::make_unique<Load>(state_.session->load_with_row());
        poll_store();
    } else if (grain_.type().persist == Persist::never) {
        load_ = std::make_unique<Load>(LoadedRow{{StoreStatus::done, {}}});
    } else {
        load_ = std::make_unique<Load>(load_row(grain_));
        poll_store();
    }
}

bool Incarnation::is_loaded() const
{
    return load_ ? std::holds_alternative<LoadedRow>(*load_) : grain_.phase() != Phase::starting;
}

void Incarnation::check_row()
try {
    check_lease(); // throws if the row has revealed that the lease is lost
    LoadResult& result = std::get<LoadedRow>(*load_).result;
    std::unique_ptr<PostAlarm>& post_alarm = activation_of(grain_.cell()).post_alarm;
    if (result.status == StoreStatus::elsewhere && (reminders_.has_alarm() || post_alarm)) {
        // The other process fires the reminders. If it dies, the scan reports the row again.
        reminders_.drop_alarm();
        post_alarm.reset();
        if (!has_message(grain_.cell())) {
            AskError const error{AskError::ActiveElsewhere{result.owner_process}};
            throw PropagatedExit{ExitReason{ExitReason::error{error.name()}}};
        }
    }
    accept_row(grain_, result, state_);
} catch (...) {
    record_failure();
    throw;
}

void Incarnation::restore()
try {
    LoadedRow& loaded = std::get<LoadedRow>(*load_);
    bool const varies =
        restore_state(grain_, loaded, state_) && grain_.type().persist != Persist::never;
    if (StateObserver* const observer = grain_.host().state_observer) {
        observer->on_restore(grain_, state_, loaded.result.row);
    }
    reconcile_expiry(grain_, loaded.result.row, state_);
    if (GrainRoute* const route = grain_.route(); route != nullptr && route->transferred_state()) {
        restore_transferred_state(grain_, std::move(*std::exchange(route->transferred_state(), {})),
                                  loaded, state_);
    }
    state_.unstored_values = varies ? UnstoredValues::unseen : UnstoredValues::none;
    if (state_.session != nullptr) {
        state_.session->restore(*state_.object);
    }
    reminders_.restore(state_);
    if (state_.posts) {
        state_.posts->unstored_fields.reset(); // a delivery may have come before the row
        ensure_posts();
    }
    begin_tracking_changes(grain_, loaded, state_, has_tasks());
} catch (...) {
    record_failure();
    throw;
}

void Incarnation::finish_activation()
try {
    bind_own_messages();
    defer_changes_of_hooks(grain_, std::get<LoadedRow>(*load_), state_);
    if (check_lease()) {
        committer_.end_activation();
    }
    idle_.start();
    load_.reset();
} catch (...) {
    record_failure();
    throw;
}

// What `on_activate` sends to its own grain ends with the activation, because the next activation
// sends it again.
void Incarnation::bind_own_messages()
{
    Cell& cell = grain_.cell();
    committer_.effects().for_each_message_to(address_of(cell), [&](Envelope& message) {
        remove_admitted_mark(message); // the message does not leave this node
        remove_trace_mark(message);
        if (message.slot == 0) {
            bind_message_to_incarnation(cell, message);
        }
    });
}

Incarnation::Step Incarnation::before_wait(Activation::Wait wait, bool has_listeners)
try {
    resumed_from_.reset();
    if (state_.is_untouched && has_tasks()) {
        state_.is_untouched = false; // the promise of a handler does not cover the grain's tasks
    }
    if (grain_.host().outage().has_retries()) [[unlikely]] {
        admit_messages();
    }
    bool const has_lease = check_lease();
    poll_store();
    if (!has_lease) {
        return Step::wait;
    }
    switch (wait) {
    case Activation::Wait::message:
        return between_messages(has_listeners);
    case Activation::Wait::interleaved:
        committer_.end_message(Moment::mid_turn);
        committer_.collect();
        return committer_.queue() ? Step::wait : Step::proceed;
    case Activation::Wait::other:
        break;
    }
    if (grain_.phase() == Phase::starting) {
        bind_own_messages();
        auto const* const loaded = std::get_if<LoadedRow>(load_.get());
        if (loaded == nullptr || !loaded->is_restored || has_expired(grain_, state_)) {
            committer_.take_task_effects();
            committer_.effects().release();
            return Step::proceed;
        }
    }
    committer_.settle_wait();
    return Step::proceed;
} catch (...) {
    record_failure();
    return Step::failed;
}

// Remembers the exception being handled, which ends the incarnation, and what it means for callers.
void Incarnation::record_failure()
{
    AskError error{AskError::ActorCrashed{}};
    try {
        throw;
    } catch (PropagatedExit const& exit) {
        if (exit.reason == node_lost()) {
            error = AskError{AskError::NodeLost{}};
        }
    } catch (EscapedError const& escaped) {
        if (auto const* const ask_error = escaped.error().as<AskError>()) {
            error = *ask_error;
        } else if (escaped.error().name().view() == "StorageFailed") {
            error = AskError{AskError::StorageFailed{committer_.has_committed_mid_turn()}};
        }
    } catch (...) { // any other exception is a crash
    }
    failure_ = std::make_unique<Failure>(Failure{std::current_exception(), std::move(error)});
}

std::exception_ptr Incarnation::failure() const
{
    JANUS_ASSERT(failure_ != nullptr);
    return failure_->exception;
}

AskError Incarnation::error_for_callers() const
{
    return failure_ ? failure_->for_callers : AskError{AskError::ActorCrashed{}};
}

// Returns whether the grain may reply. A node whose lease has expired must stay silent, because
// another node may have taken the grain over. Throws once the lease is known to be lost.
bool Incarnation::check_lease()
{
    GrainRoute* const route = grain_.route();
    GrainRoute::Permit const permit = route != nullptr ? route->permit() : GrainRoute::Permit::held;
    if (permit == GrainRoute::Permit::lost) {
        if (auto const& commits = committer_.queue()) {
            commits->stop_retrying(AskError{AskError::NodeLost{}});
        }
        throw PropagatedExit{node_lost()};
    }
    bool const has_lapsed = permit == GrainRoute::Permit::lapsed;
    if (!std::exchange(is_waiting_for_lease_, has_lapsed) && has_lapsed) {
        grain_.runtime().get<GrainMetrics>().held_turns.increment();
    }
    return !has_lapsed;
}

// Continues the load, or the repetition of a write.
void Incarnation::poll_store()
{
    if (LoadTask* const task = std::get_if<LoadTask>(load_.get());
        task != nullptr && task->poll()) {
        *load_ = task->take();
    }
    auto const& commits = committer_.queue();
    bool const is_retrying = commits && commits->is_retrying();
    if (is_retrying) {
        commits->poll();
    }
    // The time that a grain has for stopping does not pass while it waits for the store.
    if (is_retrying || is_waiting_for_lease_) [[unlikely]] {
        if (grain_.phase() == Phase::draining || grain_.phase() == Phase::stopping) {
            Timer& limit = grain_.cell().cold_state->stop_limit;
            disarm(limit);
            arm(limit, grain_.cell(),
                grain_.now().millis() + grain_.runtime().shutdown_milliseconds());
        }
    }
}

// A stalled grain can answer no ask at all, because even the reply to a read would be held back.
void Incarnation::admit_messages()
{
    StoreOutage& outage = grain_.host().outage();
    if (!is_loaded()) {
        admit_while_stalled(grain_.cell(), outage.is_away(StoreAccess::read));
    } else if (committer_.queue() && committer_.queue()->is_retrying()) {
        admit_while_stalled(grain_.cell(), outage.is_away(StoreAccess::write));
    } else {
        refuse_new_writes(grain_);
    }
}

// Tasks share the grain's state, and may outlive the handler that started them.
bool Incarnation::has_tasks() const
{
    ColdState const& cold_state = *grain_.cell().cold_state;
    return cold_state.scopes != nullptr || (cold_state.loose_tasks && cold_state.strand);
}

// A grain that waits for a message may be inside a handler, which may have its own `receive`.
bool Incarnation::is_between_handlers() const
{
    Cell const& cell = grain_.cell();
    return cell.next == cell.root && cell.cold_state->interrupted.empty();
}

Moment Incarnation::moment_in_receive() const
{
    return is_between_handlers() && !has_tasks() ? Moment::at_rest : Moment::mid_turn;
}

// Returns whether the grain has no handler or notification to finish before it migrates. Tasks that
// outlive their handler do not count, because they end with the activation.
bool Incarnation::may_leave() const
{
    Cell const& cell = grain_.cell();
    ColdState const& cold_state = *cell.cold_state;
    return cell.next == cell.root && cold_state.interrupted.empty() &&
           cold_state.scopes == nullptr && cold_state.pending_callbacks.empty() &&
           !has_notices(cold_state) && grain_.phase() == Phase::running;
}

bool Incarnation::is_due_to_expire() const
{
    return expires(grain_.type()) && may_leave() && has_expired(grain_, state_);
}

Incarnation::Step Incarnation::between_messages(bool has_listeners)
{
    Moment const moment = moment_in_receive();
    // A write for a waiting post or keyed call would renew a state that has already expired.
    if (posts_ && (posts_->is_in_turn() || !is_due_to_expire())) [[unlikely]] {
        posts_->before_commit(is_between_handlers());
    }
    committer_.end_message(moment);
    committer_.collect();
    bool const is_committing = committer_.queue() != nullptr;
    if (GrainRoute* const route = grain_.route()) {
        if (may_leave() && route->try_begin_migration()) {
            idle_.set_reason(DeactivationReason::migrating);
            return is_committing ? Step::wait : Step::sleep;
        }
        if (!is_committing) {
            route->receivers().note_released();
        }
    }
    if (reminders_.has_alarm()) {
        if (Step const step = reminders_.step(state_, is_committing); step != Step::proceed) {
            return step;
        }
    }
    if (!is_committing && is_due_to_expire()) {
        idle_.set_reason(DeactivationReason::expired);
        return Step::sleep;
    }
    if (posts_) [[unlikely]] {
        if (Step const step = step_for_posts(moment, is_committing); step != Step::proceed) {
            return step;
        }
    }
    refuse_late_writes(grain_, is_committing);
    if (is_committing) {
        if (Step const step = step_during_commit(moment); step != Step::proceed) {
            return step;
        }
    }
    return step_to_next_message(moment == Moment::at_rest && !is_committing && !has_listeners &&
                                !reminders_.has_alarm());
}

// Like an ask, a post may begin while earlier turns are being stored, because it is repeated if
// their commit fails.
Incarnation::Step Incarnation::step_for_posts(Moment moment, bool is_committing)
{
    Cell& cell = grain_.cell();
    if (has_pending_posts() || posts_->has_turn()) {
        idle_.begin_message(); // the grain is not idle
    }
    if (!is_between_handlers() || grain_.phase() != Phase::running ||
        !cell.cold_state->postponed.empty()) {
        return Step::proceed;
    }
    if (posts_->has_turn()) {
        if (is_committing && (moment != Moment::at_rest || committer_.queue()->is_full())) {
            return Step::wait;
        }
        if (++messages_ % turn_budget == 0) {
            return Step::yield;
        }
        cell.messages_left.store(1, std::memory_order_relaxed);
        committer_.begin_message(false);
        if (sampled_turn != nullptr) [[unlikely]] {
            ++sampled_turn->messages_taken;
        }
        return Step::begin_post;
    }
    if (posts_->is_full() && has_message(cell) && !is_read(grain_.type(), *cell.queue) &&
        !idle_.is_deactivation_requested()) {
        posts_->poll_mailbox_soon();
        state_.is_untouched = true; // no code of the grain runs before the next check
        return Step::wait;
    }
    return Step::proceed;
}

// Only an ask may begin while earlier turns are being stored. If their commit fails permanently,
// the caller learns of it, whereas a one-way message would be lost.
Incarnation::Step Incarnation::step_during_commit(Moment moment)
{
    Persist const persist = grain_.type().persist; // with `never`, the commit is of a session
    if (moment != Moment::at_rest || (persist != Persist::turn && persist != Persist::never)) {
        return Step::wait;
    }
    Cell& cell = grain_.cell();
    Step step = Step::wait;
    if (grain_.phase() == Phase::running) {
        if (!has_message(cell)) {
            step = Step::wait_for_message;
        } else if (is_ask(*cell.queue) && !committer_.queue()->is_full()) {
            return Step::proceed;
        }
    }
    state_.is_untouched = true; // no code of the grain runs before the next check
    return step;
}

Incarnation::Step Incarnation::step_to_next_message(bool may_hibernate)
{
    // The budget is one message, so that every message passes through here. After `turn_budget`
    // messages the grain yields to other actors.
    Cell& cell = grain_.cell();
    bool const must_yield = ++messages_ % turn_budget == 0;
    cell.messages_left.store(must_yield ? 0 : 1, std::memory_order_relaxed);
    idle_.end_message();
    if (has_message(cell)) {
        idle_.begin_message();
        committer_.begin_message(!is_ask(*cell.queue));
        if (sampled_turn != nullptr && !must_yield) [[unlikely]] {
            ++sampled_turn->messages_taken;
        }
        return Step::proceed;
    }
    if (grain_.phase() != Phase::running) {
        return Step::proceed;
    }
    if (posts_ && posts_->has_requests() && is_between_handlers()) {
        return Step::proceed; // `has_message` has just accepted a request, and has woken the cell
    }
    if (Step const step = idle_.step_for_deactivation(); step != Step::proceed) {
        return step;
    }
    Step const step =
        idle_.wait(grain_.host().is_under_memory_pressure() && may_hibernate &&
                   (!posts_ || posts_->is_idle()) && fits_hibernation(grain_, state_));
    if (step == Step::proceed && awaits_only_messages()) {
        state_.is_untouched = true; // no code of the grain runs before the next check
        return Step::wait_for_message;
    }
    return step;
}

// Returns true if the grain has committed all its changes, and only a message can make it run
// again. Its state then need not be compared with the row each time that its cell is woken.
bool Incarnation::awaits_only_messages() const
{
    Cell const& cell = grain_.cell();
    return grain_.type().persist == Persist::turn && state_.session == nullptr && may_leave() &&
           !has_tasks() && cell.waiter->ready == nullptr &&
           cell.cold_state->full_target.cell == nullptr;
}

bool Incarnation::begin_shutdown()
{
    if (std::exchange(is_shutting_down_, true)) {
        return false;
    }
    idle_.request_deactivation(DeactivationReason::shutdown);
    return true;
}

void Incarnation::end(Phase phase, ExitReason const& reason)
{
    committer_.close(error_for_callers());
    if (posts_) {
        current().effects = nullptr; // these replies wait for no commit
        posts_->end(reason, error_for_callers());
        posts_.reset();
    }
    if (state_.session != nullptr) {
        state_.session->end_incarnation();
    }
    if (StateObserver* const observer = grain_.host().state_observer) {
        observer->on_end(grain_);
    }
    using Ending = ReminderAlarm::Ending;
    Ending const ending = phase == Phase::starting          ? Ending::activation_failed
                          : committer_.has_unstored_turns() ? Ending::commit_unknown
                                                            : Ending::state_known;
    reminders_.hand_to_alarm(state_, ending);
    auto const& commits = committer_.queue();
    release_claims(grain_, state_.row.etag != 0 ||
                               (commits && commits->state() != CommitQueue::State::failed));
}

} // namespace janus::detail
