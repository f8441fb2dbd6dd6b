#include "workflows/workflow_part.hpp"

#include <algorithm>

#include <fmt/format.h>

#include <janus/mailbox.hpp>

#include "activation/grain_host.hpp"
#include "activation/incarnation.hpp"
#include "delivery/stored_message.hpp"
#include "delivery/stored_posts.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/runtime.hpp"
#include "turn/turn_runner.hpp"

namespace janus::detail {

static std::uint32_t taken_messages_of(GrainActivation const& grain)
{
    return grain.incarnation().scheduler().taken_messages();
}

EarlierMessages::EarlierMessages(GrainActivation& grain)
    : grain_(grain), first_(taken_messages_of(grain))
{
    absorb(grain.cell());
    for (Envelope const* next = grain.cell().queue; next != nullptr; next = next->next) {
        ++count_;
    }
}

bool EarlierMessages::are_taken() const
{
    return taken_messages_of(grain_) - first_ >= count_;
}

// A request whose caller has given up leaves the mailbox without being counted.
bool EarlierMessages::try_finish()
{
    if (grain_.parts.need(PartNeed::turn)) {
        return false;
    }
    std::uint32_t const taken = taken_messages_of(grain_);
    return are_taken() || (!has_message(grain_.cell()) && taken_messages_of(grain_) == taken);
}

namespace {

// Even an `AskError` of the workflow becomes `Failed`, so that a caller can tell it from an error
// of its own ask.
AskError as_failed(Error const& error)
{
    ErrorValue const& value = error.declared_value();
    return AskError{AskError::Failed{error.name(), value.can_travel() ? value : ErrorValue()}};
}

} // namespace

// Callers may poll for days, so those that have given up must not accumulate.
void ResultWaiters::add(ReplySlot& request)
{
    if (requests_.size() == requests_.capacity()) {
        remove_unwanted();
        requests_.reserve(2 * requests_.size());
    }
    add_sender(request);
    requests_.emplace_back(&request);
}

bool ResultWaiters::is_wanted(Request const& request) const
{
    return !request->is_abandoned() && (!request->is_asked || request->deadline == 0 ||
                                        grain_.now().millis() <= request->deadline);
}

void ResultWaiters::remove_unwanted()
{
    std::erase_if(requests_, [this](Request const& request) {
        if (is_wanted(request)) {
            return false;
        }
        request->operations->fail(*request, AskError{AskError::Timeout{}});
        return true;
    });
}

bool ResultWaiters::has_callers() const
{
    return std::any_of(requests_.rbegin(), requests_.rend(),
                       [this](Request const& request) { return is_wanted(request); });
}

void ResultWaiters::reply(WorkflowInstance const& workflow)
{
    if (requests_.empty()) {
        return;
    }
    void const* const result = workflow.object_fields().result;
    if (Option<Error> const& error = workflow.stored().error;
        error.is_some() || result == nullptr) {
        return fail(error.is_some() ? as_failed(*error) : AskError{AskError::NoReply{}});
    }
    for (Request& request : std::exchange(requests_, {})) {
        workflow_type_of(grain_.type())->send_result(request.release(), result);
    }
}

void ResultWaiters::ask_again()
{
    remove_unwanted();
    for (Request& request : std::exchange(requests_, {})) {
        workflow_type_of(grain_.type())->ask_again(address_of(grain_.cell()), request.release());
    }
}

void ResultWaiters::fail(AskError const& error)
{
    for (Request const& request : std::exchange(requests_, {})) {
        request->operations->fail(*request, error);
    }
}

namespace {

// A later due time is left to the scan, so that the workflow takes no memory until then.
constexpr Duration max_workflow_alarm = minutes(1);
// For a shorter wait, loading the row again would cost more than the memory is worth.
constexpr Duration min_wait_outside_memory = seconds(5);
// A `Result` that follows its `Start` should find the grain still in memory.
constexpr Duration workflow_quiet_time = milliseconds(100);
// This keeps a workflow whose commit always fails from using a whole core.
constexpr Duration workflow_recovery_delay = milliseconds(500);
// A loop whose condition is always true keeps messages such as `Cancel` out for this many segments.
constexpr int max_segments_in_a_row = 32;

// Returns true if the scan for due rows finds the grain's row.
bool is_scanned(GrainContext const& grain)
{
    return grain.route() != nullptr ||
           (grain.runtime().sim_observer() == nullptr && grain.host().store().is_shared());
}

} // namespace

void WorkflowPart::on_restore(StoreRow const&)
{
    if (workflow_type_of(grain_.type()) == nullptr) {
        return; // a command has reached a version without `on_run`
    }
    active_.emplace(grain_);
    active_->is_recovering = stored().is_live();
    if (stored().is_live()) {
        active_->startup.begin(grain_);
    }
    if (attempt_ && attempt_->belongs_to(stored())) {
        attempt_->confirm();
    } else {
        attempt_.reset();
    }
}

std::optional<Duration> WorkflowPart::on_end(IncarnationEnd const& end)
{
    bool const is_stopping = grain_.host().is_stopping();
    // Any other error means that the store has failed or that the node has lost the grain.
    bool const continues = !is_stopping && which(end.error) == AskError::Case::ActorCrashed &&
                           end.state != IncarnationEnd::State::activation_failed;
    if (continues) {
        waiters_.ask_again();
    } else {
        waiters_.fail(is_stopping ? AskError{AskError::ActorDead{}} : end.error);
    }
    if (attempt_ && !(continues && attempt_->is_counted())) {
        attempt_.reset();
    }
    commands_.clear();
    if (!active_) {
        return std::nullopt;
    }
    if (active_->segment) {
        active_->segment->abort(end.error);
    }
    WorkflowField const& field = active_->instance.field();
    // Only the row knows what is due if the incarnation has ended in the middle of its work.
    bool const is_unsure = end.state == IncarnationEnd::State::commit_unknown ||
                           field.is_changed() || (end.reason.is_abnormal() && field.resets != 0);
    std::int64_t const now = active_->instance.now();
    std::int64_t const due = is_unsure || attempt_ ? now : field.due_time();
    active_.reset();
    Duration const delay = bounded_time(due - now);
    if (due == 0 || is_stopping || (delay > max_workflow_alarm && is_scanned(grain_))) {
        return std::nullopt;
    }
    return std::max(delay,
                    end.reason.is_abnormal() && !attempt_ ? workflow_recovery_delay : Duration());
}

bool WorkflowPart::is_between_turns() const
{
    return grain_.phase() == Phase::running && grain_.is_in_use() &&
           grain_.incarnation().scheduler().is_between_handlers();
}

// A grain that is about to leave begins no new work, because it might otherwise never leave.
bool WorkflowPart::may_progress() const
{
    bool const is_leaving = grain_.incarnation().idle().is_deactivation_requested() ||
                            (grain_.route() != nullptr && !grain_.route()->is_settled());
    return stored().is_live() && !stored().is_paused() && !grain_.host().is_stopping() &&
           !waits_for_main() && !(is_leaving && active_->has_progressed);
}

bool WorkflowPart::awaits_attempt() const
{
    return stored().is_at(StepKind::run, StepPhase::waiting) && may_progress() &&
           active_->instance.is_due();
}

void WorkflowPart::before_commit()
{
    if (!active_) {
        return;
    }
    active_->startup.poll(grain_);
    WorkflowInstance& workflow = active_->instance;
    if (is_between_turns()) {
        for (WorkflowCommand& command : std::exchange(commands_, {})) {
            command.reply.send(workflow.handle_command(command.action));
        }
        workflow.recover_call();
        if (stored().is_paused() && workflow.is_due()) {
            workflow.resume();
        }
        if (attempt_ && !attempt_->belongs_to(stored())) {
            attempt_.reset();
        }
        if (attempt_ && attempt_->has_permit() && awaits_attempt()) {
            workflow.count_attempt();
            attempt_->count_with(grain_.incarnation().committer().effects());
            active_->has_progressed = true;
        }
        if (attempt_ && attempt_->is_counted() && stored().is_cancelled &&
            !stored().step.is_deferred) {
            attempt_->announce_cancellation(grain_.incarnation().committer().effects());
        }
        if (stored().has_ended()) {
            workflow.notify_joiners();
            waiters_.reply(workflow);
        }
    }
    if (workflow.field().is_changed()) {
        workflow.update_columns();
    }
}

// Returns true if undoing a segment would lose nothing that waits for the next commit.
bool WorkflowPart::has_only_own_changes() const
{
    Incarnation& incarnation = grain_.incarnation();
    auto const* const posts = incarnation.state().hidden.find<PostState>();
    bool const has_new_post =
        posts != nullptr && posts->has_pending_work() &&
        std::get<0>(*posts->stored().outbox.end().previous()) > posts->written_clock();
    return !has_new_post &&
           (active_->assign_input ||
            (incarnation.state().is_untouched() && !incarnation.committer().is_handling_message()));
}

// A condition is evaluated before the commit of each turn, so that a crash after that commit cannot
// leave the workflow waiting for something that has already happened.
bool WorkflowPart::extends_commit()
{
    if (!active_ || active_->has_just_run || !is_between_turns() || waits_for_main()) {
        return false;
    }
    active_->times_out = try_time_out();
    if (awaits_condition()) {
        return !has_only_own_changes() || stored().has_untested_condition() ||
               stored().stuck.is_some() || active_->times_out || !active_->has_probed;
    }
    return active_->instance.field().is_changed() && has_only_own_changes() &&
           try_prepare_segment();
}

// Returns true if a condition is past its deadline, and no earlier message can still fulfil it.
bool WorkflowPart::try_time_out()
{
    std::optional<EarlierMessages>& earlier = active_->before_timeout;
    if (!awaits_condition() || !active_->instance.is_due()) {
        earlier.reset();
        return false;
    }
    return (earlier ? *earlier : earlier.emplace(grain_)).try_finish();
}

bool WorkflowPart::has_waiting_message() const
{
    return has_message(grain_.cell()) || grain_.parts.need(PartNeed::turn) ||
           grain_.parts.need(PartNeed::to_reply);
}

// The segment after a true condition goes first, because a message could make the condition false.
bool WorkflowPart::precedes_messages() const
{
    return stored().is_at(StepKind::until, StepPhase::ended) &&
           stored().step.outcome.error.is_none() &&
           active_->segments_in_a_row < max_segments_in_a_row;
}

// Returns true if a segment can begin now. Otherwise the cell is woken when that may have changed.
bool WorkflowPart::try_prepare_segment()
{
    if (stored().step.phase != StepPhase::ended || !may_progress() ||
        active_->instance.has_full_outbox()) {
        return false;
    }
    Committer const& committer = grain_.incarnation().committer();
    if (committer.has_unstored_turns() && committer.queue()->is_full()) {
        return false;
    }
    // A loop of steps that end at once must neither outrun the store nor keep `Cancel` out.
    if (active_->yields_to_messages && !precedes_messages() &&
        (committer.has_unstored_turns() || has_waiting_message())) {
        return false;
    }
    return try_get_permission();
}

bool WorkflowPart::try_get_permission()
{
    Attempt& permission = active_->permission;
    StoredStep const& step = stored().step;
    if (permission.is_empty() && active_->assign_input) {
        return true; // nothing repeats a `Start` that has yet to be committed
    }
    TurnWork const work{TurnCause::segment, step.name.view(),
                        Timestamp::from_milliseconds(step.due_at)};
    ask_quarantine(grain_, permission, work, [&] {
        return work.name.empty() ? "the start of"
                                 : fmt::format("the code after the step '{}' of", work.name);
    });
    return accept_verdict(permission, "code");
}

// Returns true if a probe can fetch the closure for the next attempt. Otherwise the cell is woken
// when that may have changed.
bool WorkflowPart::try_prepare_attempt()
{
    if (attempt_ || !awaits_attempt()) {
        return false;
    }
    Attempt& permission = active_->effect_permission;
    if (permission.is_empty() && stored().step.was_lost) {
        permission =
            Attempt(grain_, {WorkKind::effect, stored().effect_id().to_std(),
                             fmt::format("the step '{}' of", stored().step.shown_name().view())});
    }
    return accept_verdict(permission, "effect");
}

// Returns true if the work may run. Quarantined work pauses the workflow instead of failing it,
// because nothing is known about what that work has done.
bool WorkflowPart::accept_verdict(Attempt& permission, std::string_view culprit)
{
    AttemptVerdict const verdict = permission.verdict();
    if (verdict > AttemptVerdict::run) {
        permission = {};
        active_->instance.get_stuck(fmt::format(
            "its {} has ended several processes; see `janusc state quarantine ls`", culprit));
        active_->instance.update_columns();
    }
    return verdict == AttemptVerdict::run;
}

void WorkflowPart::collect_outcome()
{
    WorkflowInstance& workflow = active_->instance;
    if (stored().is_at(StepKind::sleep, StepPhase::waiting) && workflow.is_due()) {
        workflow.end_step({});
    }
    // A `Join` that is still in the outbox may have been handled before, and then tells nothing.
    bool const repeats_join =
        active_->repeats_join && !workflow.has_pending_call() && !workflow.has_full_outbox();
    active_->repeats_join &= !repeats_join;
    if (stored().is_at(StepKind::join, StepPhase::waiting) && !waits_for_main() &&
        (workflow.is_due() || repeats_join)) {
        workflow.repeat_join();
    }
    if (!stored().is_at(StepKind::run, StepPhase::in_flight)) {
        return;
    }
    if (!attempt_) {
        if (grain_.runtime().should_inject(bugs::repeats_lost_attempt)) {
            --workflow.field().edit().step.attempts;
        }
        workflow.lose_attempt();
    } else if (std::optional<StepOutcome> outcome = attempt_->poll(stored())) {
        attempt_.reset();
        workflow.end_attempt(*std::move(outcome));
    }
}

// All earlier changes are part of a commit by now, so an outcome and its segment share the next.
GrainPart::Step WorkflowPart::next_step(bool is_committing)
{
    if (!active_ || !is_between_turns()) {
        return Step::proceed;
    }
    if (active_->yields_to_messages && !is_committing && !has_waiting_message()) {
        active_->yields_to_messages = false;
        if (stored().step.phase == StepPhase::ended) {
            return Step::yield;
        }
    }
    collect_outcome();
    if (!awaits_attempt()) {
        active_->effect_permission = {};
    }
    if (try_prepare_segment() || try_prepare_attempt()) {
        return Step::begin_turn;
    }
    if (!stored().is_live()) {
        active_->permission = {};
    } else if (precedes_messages() && active_->permission.verdict() == AttemptVerdict::recording) {
        return Step::wait;
    }
    if (active_->instance.field().is_changed() ||
        (attempt_ && attempt_->has_permit() && awaits_attempt())) {
        return Step::yield; // to `before_commit`
    }
    set_timer();
    if (!is_committing) {
        leave_memory_if_quiet();
    }
    return Step::proceed;
}

// A time that has passed just now gets one more timer, because the checks above may have missed it.
void WorkflowPart::set_timer()
{
    bool const is_timed =
        stored().is_paused() || (stored().is_live() && stored().step.phase == StepPhase::waiting &&
                                 !attempt_ && active_->effect_permission.is_empty());
    std::int64_t const due = is_timed && !waits_for_main() ? stored().due_time() : 0;
    std::optional<Countdown>& timer = active_->timer;
    if (due == 0) {
        timer.reset();
    } else if (!timer || active_->timer_due_at != due ||
               (timer->has_ended() && !grain_.host().is_stopping())) {
        active_->timer_due_at = due;
        timer.emplace(grain_.cell(), bounded_time(std::max<std::int64_t>(
                                         milliseconds_until(grain_.cell(), due), 1)));
    }
}

// Hibernation would keep the object, and workflows that wait or have ended come in millions.
void WorkflowPart::leave_memory_if_quiet()
{
    std::int64_t const due = grain_.incarnation().state().due_time().millis();
    if (attempt_ || grain_.type().has_transient_state ||
        (due != 0 && due - active_->instance.now() < min_wait_outside_memory.millis()) ||
        !is_unattached(*grain_.cell().cold_state) || !grain_.host().is_under_memory_pressure()) {
        active_->quiet_time.reset();
    } else if (!active_->quiet_time) {
        active_->quiet_time.emplace(grain_.cell(), workflow_quiet_time);
    } else if (active_->quiet_time->has_ended() && !has_waiting_message()) {
        if (grain_.parts.need(PartNeed::to_stay_active)) {
            // Nothing wakes the cell when a caller of `Result` gives up.
            active_->quiet_time.emplace(grain_.cell(), min_wait_outside_memory);
        } else {
            grain_.request_deactivation(DeactivationReason::memory);
        }
    }
}

Behaviour WorkflowPart::begin_turn()
{
    active_->segment = std::make_unique<Segment>(grain_, active_->instance,
                                                 std::exchange(active_->assign_input, {}));
    bool const is_probe = active_->segment->is_probe();
    if (!is_probe) {
        active_->segment->checks_encoding =
            std::exchange(active_->is_recovering, false) || stored().stuck.is_some();
        active_->has_progressed = true;
        active_->segments_in_a_row =
            active_->yields_to_messages ? active_->segments_in_a_row + 1 : 0;
    }
    return start_turn(grain_, {.cause = is_probe ? TurnCause::probe : TurnCause::segment,
                               .code = active_->segment->run(),
                               .record = [this](TurnResult end) { finish_segment(end.panic); },
                               .attempt = is_probe ? nullptr : &active_->permission});
}

void WorkflowPart::finish_segment(std::exception_ptr const& failure)
{
    active_->segment->finish(failure);
    std::unique_ptr<Segment> const segment = std::move(active_->segment);
    if (segment->effect && stored().is_at(StepKind::run, StepPhase::waiting)) {
        attempt_ = std::make_unique<EffectAttempt>(
            grain_, stored(), std::move(segment->effect),
            segment->is_probe() ? std::move(active_->effect_permission) : Attempt());
        if (waiters_.has_callers()) {
            skip_queue_of_effects();
        }
    }
    if (segment->is_probe()) {
        active_->yields_to_messages &= !grain_.incarnation().committer().is_handling_message();
    } else {
        active_->yields_to_messages = true;
    }
    if (!segment->is_probe() || !awaits_condition()) {
        active_->before_timeout.reset();
    }
    active_->times_out = false;
    active_->has_probed = active_->has_just_run = true;
    if (stored().step.untested_since != 0) {
        active_->instance.field().edit().step.untested_since = 0;
    }
}

void WorkflowPart::skip_queue_of_effects()
{
    if (attempt_ && !attempt_->has_permit()) {
        attempt_->skip_queue();
    }
}

void WorkflowPart::note_awaited()
{
    if (active_ && grain_.runtime().is_starting && !std::exchange(active_->is_awaited, true)) {
        active_->repeats_join = waits_for_main() && stored().step.kind == StepKind::join;
        active_->startup.end();
    }
}

void WorkflowPart::on_message_end()
{
    if (active_) {
        active_->yields_to_messages &= active_->has_just_run;
        active_->quiet_time.reset();
    }
}

// A commit in the middle of a handler, or in `on_deactivate`, leaves no time for a probe.
void WorkflowPart::add_to_commit(Commit& commit)
{
    if (!active_) {
        return;
    }
    active_->assign_input = nullptr;
    bool const is_probed = std::exchange(active_->has_just_run, false) || !grain_.is_in_use() ||
                           grain_.incarnation().state().is_untouched();
    if (commit.stores_fields() && awaits_condition() && !is_probed &&
        !stored().has_untested_condition()) {
        active_->instance.field().edit().step.untested_since = active_->instance.now();
        grain_.incarnation().state().extend_write(*commit.row);
    }
}

bool WorkflowPart::accept(Envelope& request, bool)
{
    auto& command = *static_cast<WorkflowCommand*>(request.payload());
    if (workflow_type_of(grain_.type()) != nullptr) {
        commands_.push_back(std::move(command));
    } else {
        command.reply.send(false);
    }
    return true;
}

bool WorkflowPart::needs(PartNeed what) const
{
    switch (what) {
    case PartNeed::to_reply:
        return !commands_.empty();
    case PartNeed::to_stay_active:
        // No scan would activate an awaited child again while the node is starting.
        return active_ &&
               (attempt_ || waits_for_main() || active_->permission.is_waiting() ||
                active_->effect_permission.is_waiting() || waiters_.has_callers() ||
                (active_->is_awaited && stored().is_live() && grain_.runtime().is_starting));
    case PartNeed::to_finish:
        return attempt_ && attempt_->is_counted() && !grain_.host().is_stopping();
    case PartNeed::hooks:
        return active_ &&
               (attempt_ || stored().has_untested_condition() || active_->instance.is_due());
    case PartNeed::cell:
        return active_ || attempt_;
    case PartNeed::turns_first:
        // A stream of posts or of calls with a key could otherwise delay a timeout forever.
        return active_ && active_->before_timeout && active_->before_timeout->are_taken();
    case PartNeed::early_start:
        return active_ && active_->is_awaited;
    default:
        return false;
    }
}

bool WorkflowPart::accept_reply(PostNumber call, TurnOutcome const& outcome)
{
    if (active_) {
        active_->instance.on_reply(call, outcome);
    }
    return active_.has_value();
}

bool WorkflowPart::accept_notice(StoredMessage const& notice)
{
    if (!active_ || !active_->instance.on_notice(notice)) {
        return false;
    }
    if (!stored().joiners.is_empty()) {
        note_awaited();
    }
    return true;
}

void WorkflowPart::on_receipt(PostNumber post, TurnOutcome const& outcome)
{
    if (active_) {
        active_->instance.on_receipt(post, outcome);
    }
}

} // namespace janus::detail
