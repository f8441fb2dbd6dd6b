// The part of a grain that runs its workflow, and the functions of <janus/workflow.hpp>, through
// which generated code reaches that part. Only the turns of the grain's cell use them.
//
// A segment runs the workflow's code from a step that has ended to the next step. A probe runs the
// code of a step that has not ended, to test its condition or to obtain its effect.

#include "workflows/workflows.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include <fmt/format.h>

#include <janus/mailbox.hpp>

#include "activation/due_work.hpp"
#include "activation/grain_host.hpp"
#include "activation/incarnation.hpp"
#include "delivery/stored_message.hpp"
#include "delivery/stored_posts.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/observation/request_trace.hpp"
#include "message/runtime.hpp"
#include "node/component.hpp"
#include "posts/durable_caller.hpp"
#include "quarantine/quarantine.hpp"
#include "store/grain_thresholds.hpp"
#include "turn/turn_runner.hpp"
#include "values/error_text.hpp"
#include "wire/required_fields.hpp"
#include "workflows/condition_scan.hpp"
#include "workflows/effects.hpp"
#include "workflows/segment.hpp"
#include "workflows/stored_workflow.hpp"
#include "workflows/workflow_instance.hpp"

namespace janus::detail {

namespace {

// -- the part of a grain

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

// Even an `AskError` of the workflow becomes `Failed`, so that a caller can tell it from an error
// of its own ask.
AskError as_failed(Error const& error)
{
    ErrorValue const& value = error.declared_value();
    return AskError{AskError::Failed{error.name(), value.can_travel() ? value : ErrorValue()}};
}

std::uint32_t taken_messages_of(GrainActivation const& grain)
{
    return grain.incarnation().scheduler().taken_messages();
}

// EarlierMessages makes the timeout of a condition take its place in the mailbox, so that it
// neither overtakes a signal nor waits for later messages.
class EarlierMessages {
public:
    // Notes the messages that are waiting now.
    explicit EarlierMessages(GrainActivation& grain)
        : grain_(grain), first_(taken_messages_of(grain))
    {
        absorb(grain.cell());
        for (Envelope const* next = grain.cell().queue; next != nullptr; next = next->next) {
            ++count_;
        }
    }

    // Returns true once those messages, and the posts and calls in them, have had their turns.
    // Call it between two turns, after the parts have been polled. It may take requests from the
    // mailbox, in which case the cell is woken.
    // A request whose caller has given up leaves the mailbox without being counted.
    bool try_finish()
    {
        if (grain_.parts.need(PartNeed::turn)) {
            return false;
        }
        std::uint32_t const taken = taken_messages_of(grain_);
        return are_taken() || (!has_message(grain_.cell()) && taken_messages_of(grain_) == taken);
    }

    // Returns true if the noted messages have left the mailbox. No further request may then be
    // taken from the mailbox before the timeout.
    bool are_taken() const { return taken_messages_of(grain_) - first_ >= count_; }

private:
    GrainActivation& grain_;
    std::uint32_t const first_; // the value of `taken_messages` at the beginning
    std::uint32_t count_ = 0;
};

// What the part knows from the restoring of the state until the end of the incarnation.
struct ActiveWorkflow {
    explicit ActiveWorkflow(GrainActivation& grain) : instance(grain) {}

    WorkflowInstance instance;
    std::unique_ptr<Segment> segment;   // While the program's code runs.
    std::function<void()> assign_input; // From `Start` until the next commit.
    Attempt permission;                 // For a segment that may have ended a process.
    Attempt effect_permission;          // For such an effect, until its EffectAttempt exists.
    std::optional<Countdown> timer;
    std::int64_t timer_due_at = 0;
    StartupWait startup;
    bool is_awaited = false;   // A caller or a parent has asked for the result during the start.
    bool repeats_join = false; // The child may not know yet that it is awaited.
    std::optional<Countdown> quiet_time;           // Until the grain leaves memory.
    std::optional<EarlierMessages> before_timeout; // While a condition is past its deadline.
    bool times_out = false; // The probe that is about to run fails the step, or ends it.
    // The workflow's code has been the last to run, and the commit has yet to follow.
    bool has_just_run = false;
    bool has_probed = false; // This version of the condition has been tested.
    // No message has had its chance since the last segment. Every segment sets it. It is cleared
    // when a message has been handled, or when neither a message nor a commit is pending.
    bool yields_to_messages = false;
    int segments_in_a_row = 0; // So many segments have run although `yields_to_messages` was set.
    // The last incarnation may have ended because it could not store the next segment.
    bool is_recovering = false;
    bool has_progressed = false; // A segment or an attempt has begun in this incarnation.
};

// ResultWaiters holds the requests for the result of a workflow that has not ended.
class ResultWaiters {
public:
    explicit ResultWaiters(GrainContext const& grain) : grain_(grain) {}

    // Callers may poll for days, so those that have given up must not accumulate.
    void add(ReplySlot& request)
    {
        if (requests_.size() == requests_.capacity()) {
            remove_unwanted();
            requests_.reserve(2 * requests_.size());
        }
        add_sender(request);
        requests_.emplace_back(&request);
    }

    // Returns true if any caller still wants its reply.
    bool has_callers() const
    {
        return std::any_of(requests_.rbegin(), requests_.rend(),
                           [this](Request const& request) { return is_wanted(request); });
    }

    // Replies to all requests. The workflow must have ended.
    void reply(WorkflowInstance const& workflow)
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

    // Puts the requests back into the mailbox, from which they follow the grain to its next host.
    void ask_again()
    {
        remove_unwanted();
        for (Request& request : std::exchange(requests_, {})) {
            workflow_type_of(grain_.type())
                ->ask_again(address_of(grain_.cell()), request.release());
        }
    }

    void fail(AskError const& error)
    {
        for (Request const& request : std::exchange(requests_, {})) {
            request->operations->fail(*request, error);
        }
    }

private:
    struct Drop {
        void operator()(ReplySlot* slot) const { drop_sender(*slot); }
    };
    using Request = std::unique_ptr<ReplySlot, Drop>;

    bool is_wanted(Request const& request) const
    {
        return !request->is_abandoned() && (!request->is_asked || request->deadline == 0 ||
                                            grain_.now().millis() <= request->deadline);
    }

    void remove_unwanted()
    {
        std::erase_if(requests_, [this](Request const& request) {
            if (is_wanted(request)) {
                return false;
            }
            request->operations->fail(*request, AskError{AskError::Timeout{}});
            return true;
        });
    }

    GrainContext const& grain_;
    std::vector<Request> requests_;
};

// WorkflowPart decides when the segments and the effects of a workflow run, and when its grain may
// leave memory.
class WorkflowPart final : public DurableCaller, public Pooled {
public:
    explicit WorkflowPart(GrainActivation& grain) : grain_(grain), waiters_(grain) {}

    ActiveWorkflow& active() { return *active_; }
    ResultWaiters& waiters() { return waiters_; }

    // Starts an attempt that waits for a permit. This is done for a caller of `Result`, because
    // that caller may be an effect that holds a permit.
    void skip_queue_of_effects()
    {
        if (attempt_ && !attempt_->has_permit()) {
            attempt_->skip_queue();
        }
    }

    // Lets the workflow run on a starting node, because `main` may be waiting for it.
    void note_awaited()
    {
        if (active_ && grain_.runtime().is_starting && !std::exchange(active_->is_awaited, true)) {
            active_->repeats_join = waits_for_main() && stored().step.kind == StepKind::join;
            active_->startup.end();
        }
    }

    void on_restore(StoreRow const&) override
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

    std::optional<Duration> on_end(IncarnationEnd const& end) override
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
                               field.is_changed() ||
                               (end.reason.is_abnormal() && field.resets != 0);
        std::int64_t const now = active_->instance.now();
        std::int64_t const due = is_unsure || attempt_ ? now : field.due_time();
        active_.reset();
        Duration const delay = bounded_time(due - now);
        if (due == 0 || is_stopping || (delay > max_workflow_alarm && is_scanned(grain_))) {
            return std::nullopt;
        }
        return std::max(delay, end.reason.is_abnormal() && !attempt_ ? workflow_recovery_delay
                                                                     : Duration());
    }

    void on_leave() override { attempt_.reset(); }

    // Between turns, makes the transitions that run no code of the program, so that the next commit
    // stores them: it handles commands, resumes a paused workflow, counts an attempt that has its
    // permit, and passes on the result.
    void before_commit() override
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

    // A condition is evaluated before the commit of each turn, so that a crash after that commit
    // cannot leave the workflow waiting for something that has already happened. This also
    // prepares the turn that it asks for: it decides `times_out`, or obtains a segment's
    // permission.
    bool extends_commit() override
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

    // Takes the outcome of the present step, and asks for a turn if a segment or a probe can run.
    // Otherwise it sets the timer for the step. All earlier changes are part of a commit by now, so
    // an outcome and its segment share the next commit.
    Step next_step(bool is_committing) override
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
        } else if (precedes_messages() &&
                   active_->permission.verdict() == AttemptVerdict::recording) {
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

    Behaviour begin_turn() override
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

    void on_message_end() override
    {
        if (active_) {
            active_->yields_to_messages &= active_->has_just_run;
            active_->quiet_time.reset();
        }
    }

    // A commit in the middle of a handler, or in `on_deactivate`, leaves no time for a probe.
    void add_to_commit(Commit& commit) override
    {
        if (!active_) {
            return;
        }
        active_->assign_input = nullptr;
        bool const has_just_run = std::exchange(active_->has_just_run, false);
        bool const is_probed =
            has_just_run || !grain_.is_in_use() || grain_.incarnation().state().is_untouched();
        if (commit.stores_fields() && awaits_condition() && !is_probed &&
            !stored().has_untested_condition()) {
            active_->instance.field().edit().step.untested_since = active_->instance.now();
            grain_.incarnation().state().extend_write(*commit.row);
        }
    }

    bool accept(Envelope& request, bool) override
    {
        auto& command = *static_cast<WorkflowCommand*>(request.payload());
        if (workflow_type_of(grain_.type()) != nullptr) {
            commands_.push_back(std::move(command));
        } else {
            command.reply.send(false);
        }
        return true;
    }

    bool needs(PartNeed what) const override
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

    bool accept_reply(PostNumber call, TurnOutcome const& outcome) override
    {
        if (active_) {
            active_->instance.on_reply(call, outcome);
        }
        return active_.has_value();
    }

    bool accept_notice(StoredMessage const& notice) override
    {
        if (!active_ || !active_->instance.on_notice(notice)) {
            return false;
        }
        if (!stored().joiners.is_empty()) {
            note_awaited();
        }
        return true;
    }

    void on_receipt(PostNumber post, TurnOutcome const& outcome) override
    {
        if (active_) {
            active_->instance.on_receipt(post, outcome);
        }
    }

    bool has_ended() const override { return active_ && stored().has_ended(); }

private:
    StoredWorkflow const& stored() const { return active_->instance.stored(); }

    bool is_between_turns() const
    {
        return grain_.phase() == Phase::running && grain_.is_in_use() &&
               grain_.incarnation().scheduler().is_between_handlers();
    }

    bool waits_for_main() const { return active_->startup.is_waiting(); }

    // A grain that is about to leave begins no new work, because it might otherwise never leave.
    bool may_progress() const
    {
        bool const is_leaving = grain_.incarnation().idle().is_deactivation_requested() ||
                                (grain_.route() != nullptr && !grain_.route()->is_settled());
        return stored().is_live() && !stored().is_paused() && !grain_.host().is_stopping() &&
               !waits_for_main() && !(is_leaving && active_->has_progressed);
    }

    bool awaits_condition() const { return stored().awaits_condition(); }

    bool awaits_attempt() const
    {
        return stored().is_at(StepKind::run, StepPhase::waiting) && may_progress() &&
               active_->instance.is_due();
    }

    // The segment after a true condition goes first, because a message could make the condition
    // false.
    bool precedes_messages() const
    {
        return stored().is_at(StepKind::until, StepPhase::ended) &&
               stored().step.outcome.error.is_none() &&
               active_->segments_in_a_row < max_segments_in_a_row;
    }

    // Returns true if undoing a segment would lose nothing that waits for the next commit.
    bool has_only_own_changes() const
    {
        Incarnation& incarnation = grain_.incarnation();
        auto const* const posts = incarnation.state().hidden.find<PostState>();
        // The key of a post is the clock at its creation, so the last entry is the newest.
        bool const has_new_post =
            posts != nullptr && posts->has_pending_work() &&
            std::get<0>(*posts->stored().outbox.end().previous()) > posts->written_clock();
        return !has_new_post &&
               (active_->assign_input || (incarnation.state().is_untouched() &&
                                          !incarnation.committer().is_handling_message()));
    }

    bool has_waiting_message() const
    {
        return has_message(grain_.cell()) || grain_.parts.need(PartNeed::turn) ||
               grain_.parts.need(PartNeed::to_reply);
    }

    // Returns true if a segment can begin now. Otherwise the cell is woken when that may have
    // changed.
    bool try_prepare_segment()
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

    bool try_get_permission()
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

    // Returns true if a probe can fetch the closure for the next attempt. Otherwise the cell is
    // woken when that may have changed.
    bool try_prepare_attempt()
    {
        if (attempt_ || !awaits_attempt()) {
            return false;
        }
        Attempt& permission = active_->effect_permission;
        if (permission.is_empty() && stored().step.was_lost) {
            permission = Attempt(
                grain_, {WorkKind::effect, stored().effect_id().to_std(),
                         fmt::format("the step '{}' of", stored().step.shown_name().view())});
        }
        return accept_verdict(permission, "effect");
    }

    // Returns true if the work may run. Quarantined work pauses the workflow instead of failing it,
    // because nothing is known about what that work has done.
    bool accept_verdict(Attempt& permission, std::string_view culprit)
    {
        AttemptVerdict const verdict = permission.verdict();
        if (verdict == AttemptVerdict::skip || verdict == AttemptVerdict::quarantined) {
            permission = {};
            active_->instance.get_stuck(fmt::format(
                "its {} has ended several processes; see `janusc state quarantine ls`", culprit));
            active_->instance.update_columns();
        }
        return verdict == AttemptVerdict::run;
    }

    // Returns true if a condition is past its deadline, and no earlier message can still fulfil it.
    bool try_time_out()
    {
        std::optional<EarlierMessages>& earlier = active_->before_timeout;
        if (!awaits_condition() || !active_->instance.is_due()) {
            earlier.reset();
            return false;
        }
        return (earlier ? *earlier : earlier.emplace(grain_)).try_finish();
    }

    void collect_outcome()
    {
        WorkflowInstance& workflow = active_->instance;
        if (stored().is_at(StepKind::sleep, StepPhase::waiting) && workflow.is_due()) {
            workflow.end_step({});
        }
        // The child may have handled a `Join` that is still in the outbox, and would not notice its
        // next delivery. The repetition therefore waits until that post has left the outbox.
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

    // A time that has passed just now gets one more timer, because the checks above may have missed
    // it.
    void set_timer()
    {
        bool const is_timed = stored().is_paused() ||
                              (stored().is_live() && stored().step.phase == StepPhase::waiting &&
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
    void leave_memory_if_quiet()
    {
        std::int64_t const due = grain_.incarnation().state().due_time().millis();
        if (attempt_ || grain_.type().has_transient_state ||
            (due != 0 && due - active_->instance.now() < min_wait_outside_memory.millis()) ||
            !is_unattached(*grain_.cell().cold_state) ||
            !grain_.host().is_under_memory_pressure()) {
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

    void finish_segment(std::exception_ptr const& failure)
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

    GrainActivation& grain_;
    std::optional<ActiveWorkflow> active_;
    std::unique_ptr<EffectAttempt> attempt_;
    ResultWaiters waiters_;
    std::vector<WorkflowCommand> commands_;
};

class WorkflowsKind final : public PartKind {
public:
    WorkflowPart& ensure(GrainActivation& grain) const override
    {
        return grain.parts.ensure<WorkflowPart>(grain);
    }
    bool belongs_to(GrainType const& type) const override
    {
        return workflow_type_of(type) != nullptr;
    }
    std::optional<StoreRow> fit_row(StoreRow const& row, StateTypes const& types,
                                    RowReceiver const& receiver) const override
    {
        return fit_frame(row, types, receiver);
    }
    void read_fields(StateReader& reader, GrainState& state) const override
    {
        Option<StoredWorkflow> stored;
        reader.read_hidden_field(StoredWorkflow::tag, stored);
        if (stored.is_some()) {
            auto& field = state.ensure_field<WorkflowField>();
            field.edit() = *std::move(stored);
            field.note_written();
        }
    }
    ScanNeed scan_need(GrainType const& type) const override
    {
        return belongs_to(type) ? ScanNeed::recovery : ScanNeed::none;
    }
    bool has_work_in(GrainType const& type, GrainState const& state) const override
    {
        auto const* const field = state.hidden.find<WorkflowField>();
        return belongs_to(type) && field != nullptr && field->has_pending_work();
    }
    RequestRole role_of(Envelope const& request) const override
    {
        return request.operations == &payload_operations<WorkflowCommand> ? RequestRole::delivery
                                                                          : RequestRole::none;
    }
    // Every process tests the conditions again, so one that ends its process would end them all.
    std::optional<Timestamp> repeated_since(Envelope& request) const override
    {
        auto const& command = *static_cast<WorkflowCommand const*>(request.payload());
        return command.action == WorkflowCommand::test_condition ? std::optional(Timestamp())
                                                                 : std::nullopt;
    }
    bool has_backlog(Runtime& runtime, GrainType const& type) const override
    {
        return runtime.get<EffectGate>().waiting_count(type) >
               GrainThresholds::max_unpaced_effects();
    }

    void attach(Runtime& runtime) const override
    {
        runtime.slots.emplace<EffectGate>();
        runtime.slots.emplace<WorkflowWarnings>(runtime.log());
        runtime.slots.emplace<WorkflowMetrics>(runtime.metrics.registry());
    }
    void start_background_work(GrainHost& host) const override { start_condition_scans(host); }
    void begin_draining(Runtime& runtime) const override { runtime.get<EffectGate>().close(); }
    std::string_view drain_problem(Runtime& runtime) const override
    {
        return runtime.get<EffectGate>().running_count() == 0
                   ? ""
                   : "--drain is over, and effects of workflows are still running; their attempts "
                     "count as failed. Increase --drain";
    }
};

// -- access to the running workflow

WorkflowPart& own_workflow_part()
{
    GrainActivation& grain = own_activation();
    if (workflow_type_of(grain.type()) == nullptr) {
        panic("P004",
              fmt::format("{} is not a workflow, because it has no `on_run`", grain.text()));
    }
    return grain.parts.ensure<WorkflowPart>(grain);
}

Segment& own_segment()
{
    Segment* const segment = own_workflow_part().active().segment.get();
    if (segment == nullptr) {
        panic("P004", "only `on_run` can have steps");
    }
    return *segment;
}

// Returns the workflow for a segment that is about to leave its step.
WorkflowInstance& advancing_workflow()
{
    Segment const& segment = own_segment();
    if (!segment.has_outcome()) {
        panic("P004", "the workflow cannot continue, because its step has not ended or its state "
                      "has been erased");
    }
    return segment.workflow();
}

void refuse_start(AskError const& error)
{
    if (std::uintptr_t const request = current_cell().request; wants_acknowledgement(request)) {
        request_slot(request)->operations->fail(*request_slot(request), error);
    } else {
        log_dead_letter(own_activation(), "Workflow.Start", error);
    }
}

StoredStep const& ended_step()
{
    return advancing_workflow().stored().step;
}

bool has_timed_out(StoredStep const& step)
{
    return step.outcome.error.is_some() && step.outcome.error->name().view() == "Timeout";
}

// A wait must not end early, so the time is rounded up.
std::int64_t whole_milliseconds(Duration time)
{
    return time <= Duration() ? 0 : (time - nanoseconds(1)).millis() + 1;
}

} // namespace

// The code of every workflow calls functions of this file, which makes the linker add the file to
// the programs that need the part.
JANUS_COMPONENT(workflows)
{
    static constexpr WorkflowsKind kind{};
    add_part_kind(kind);
}

// -- what generated code calls

StepOutcome encode_outcome(void const* value, WireType const& type)
{
    if (&type == &wire_type<Unit>) {
        return {};
    }
    Option<Bytes> bytes = try_store_reply(value, type);
    return bytes.is_some() ? StepOutcome{none, *std::move(bytes)}
                           : StepOutcome{Error(message_too_large())};
}

Task<StepOutcome> ready_outcome(StepOutcome outcome)
{
    co_return outcome;
}

void* workflow_input_field(WireType const& type)
{
    WorkflowInstance const& workflow = own_workflow_part().active().instance;
    if (&type != &workflow_type_of(own_activation().type())->input) {
        panic("P004",
              "the argument of `workflow_start` must have the type of the workflow's input");
    }
    return workflow.object_fields().input;
}

void* workflow_output_field(WireType const& type)
{
    WorkflowInstance const& workflow = advancing_workflow();
    if (&type != &workflow_type_of(own_activation().type())->output) {
        panic("P004",
              "the argument of `workflow_return` must have the type of the workflow's result");
    }
    return workflow.object_fields().output;
}

void start_workflow(std::shared_ptr<void> input, void* field,
                    void (*assign)(void* field, void const* input))
{
    ActiveWorkflow& active = own_workflow_part().active();
    if (active.instance.stored().has_ended()) { // `Cancel` has come first
        return repeat_start(/*has_same_input=*/false);
    }
    if (encode_outcome(input.get(), workflow_type_of(own_activation().type())->input)
            .error.is_some()) {
        return refuse_start(message_too_large());
    }
    assign(field, input.get());
    active.assign_input = [assign, field, kept = std::move(input)] { assign(field, kept.get()); };
    active.instance.start();
    active.instance.update_columns();
}

void repeat_start(bool has_same_input)
{
    StoredWorkflow const& workflow = own_workflow_part().active().instance.stored();
    if (post_id() == Option<String>(workflow.start_post)) {
        return; // a restore has delivered the post again that began this run
    }
    if (workflow.status() == WorkflowStatus::Failed) {
        refuse_start({AskError::Failed{String("AlreadyFailed")}});
    } else if (workflow.status() == WorkflowStatus::Cancelled) {
        refuse_start({AskError::Failed{String("AlreadyCancelled")}});
    } else if (!has_same_input) {
        refuse_start({AskError::Failed{String("AlreadyStarted")}});
    }
}

// An atomic turn must reply at once. `Restarting` makes a caller with a key ask again.
void await_workflow_result(ReplySlot* request)
{
    WorkflowPart& part = own_workflow_part();
    state_unchanged();
    if (request == nullptr) {
        return;
    }
    WorkflowInstance const& workflow = part.active().instance;
    if (!workflow.stored().has_ended()) {
        note_wait_for_workflow(*request);
        part.skip_queue_of_effects();
        part.note_awaited();
        // A deactivation would put the request back into the mailbox.
        own_activation().incarnation().scheduler().has_progressed = false;
    }
    if (!workflow.stored().has_ended() && own_activation().incarnation().committer().is_atomic()) {
        declare_not_executed(request);
        return request->operations->fail(*request, AskError{AskError::Restarting{}});
    }
    part.waiters().add(*request);
    if (workflow.stored().has_ended()) {
        part.waiters().reply(workflow);
    }
}

std::size_t position_of_workflow()
{
    return own_segment().choose_position();
}

void enter_call(std::string_view name, GrainId const& receiver, Envelope* message)
{
    OwnedEnvelope const owned(message);
    Segment& segment = own_segment();
    if (!segment.enter(name, {})) {
        return;
    }
    std::optional<SpanContext> const span = trace_post(*message, receiver.type);
    StoredMessage stored = store_post(*message, span ? &*span : nullptr, SIZE_MAX);
    if (stored.bytes.view().size() > max_stored_message_bytes) {
        return segment.workflow().end_step({Error(message_too_large())});
    }
    note_outgoing(*message);
    segment.workflow().call({receiver, std::move(stored), PostKind::call});
}

void enter_join(std::string_view name, GrainId const& child)
{
    if (Segment& segment = own_segment(); segment.enter(name, {})) {
        segment.workflow().join(child);
    }
}

void enter_effect(std::string_view name, std::unique_ptr<StepEffect> effect, std::int64_t attempts,
                  Duration timeout)
{
    if (attempts < 1) {
        panic("P004", fmt::format("the step '{}' needs at least one attempt", name));
    }
    Segment& segment = own_segment();
    WorkflowInstance& workflow = segment.workflow();
    if (!segment.enter(name, {.name = {},
                              .due_at = workflow.now(),
                              .timeout_ms = whole_milliseconds(timeout),
                              .max_attempts = attempts})) {
        return;
    }
    if (timeout <= Duration()) {
        return workflow.end_step({Error(AskError{AskError::Timeout{}})});
    }
    segment.effect = std::move(effect);
}

Option<Error> read_step_outcome(void* value, WireType const& type)
{
    StepOutcome const& outcome = ended_step().outcome;
    if (outcome.error.is_some() || &type == &wire_type<Unit>) {
        return outcome.error;
    }
    if (Option<AskError> const error = load_reply(outcome.value.view(), value, type)) {
        throw WorkflowStuck{holds<AskError::NoReply>(*error)
                                ? "this version expects another type of result from that step"
                                : fmt::format("the result of that step {}", lacks_required_field),
                            StuckCause::other_version};
    }
    return none;
}

void complete_workflow()
{
    advancing_workflow().finish(none);
}

} // namespace janus::detail

namespace janus {

void workflow_cancel()
{
    detail::WorkflowInstance& workflow = detail::own_workflow_part().active().instance;
    workflow.cancel();
    workflow.update_columns();
}

void workflow_sleep(std::string_view name, Duration time)
{
    workflow_sleep(name, detail::own_segment().workflow().exact_now() + time);
}

void workflow_sleep(std::string_view name, Timestamp time)
{
    detail::Segment& segment = detail::own_segment();
    detail::WorkflowInstance& workflow = segment.workflow();
    if (segment.enter(name, {.name = {}, .due_at = workflow.due_time_for(time)}) &&
        workflow.is_due()) {
        workflow.end_step({});
    }
}

void workflow_until(std::string_view name, Option<Duration> timeout)
{
    detail::Segment& segment = detail::own_segment();
    detail::WorkflowInstance const& workflow = segment.workflow();
    segment.enter(
        name,
        {.name = {},
         .due_at = timeout.is_some() ? workflow.due_time_for(workflow.exact_now() + *timeout) : 0});
}

// A message or a new version can come between the end of the step and the segment, so the segment
// evaluates the condition again. Only a cancellation stands whatever the condition says.
bool workflow_is_waiting()
{
    detail::StoredStep const& step = detail::own_segment().workflow().stored().step;
    return !detail::own_segment().has_outcome() || step.outcome.error.is_none() ||
           detail::has_timed_out(step);
}

bool workflow_reached(bool condition)
{
    detail::WorkflowInstance& workflow = detail::own_segment().workflow();
    if (detail::own_segment().has_outcome()) {
        if (condition && detail::has_timed_out(workflow.stored().step)) {
            workflow.field().edit().step.outcome = {};
        } else if (!condition && workflow.stored().step.outcome.error.is_none()) {
            workflow.reopen_condition();
        }
        return detail::own_segment().has_outcome();
    }
    if (workflow.stored().step.phase == detail::StepPhase::waiting &&
        (condition || detail::own_workflow_part().active().times_out)) {
        workflow.end_step(
            {condition ? Option<Error>() : Option<Error>(Error(AskError{AskError::Timeout{}}))});
    }
    return false;
}

bool workflow_has_failed()
{
    return detail::ended_step().outcome.error.is_some();
}

Error workflow_error()
{
    return detail::ended_step().outcome.error.unwrap();
}

void workflow_require_success()
{
    if (workflow_has_failed()) {
        workflow_deferred_failed(workflow_error());
    }
}

void workflow_defer(std::string_view name)
{
    detail::own_segment().register_block(name);
}

bool workflow_is_deferred(std::string_view name)
{
    return detail::own_segment().prepare_block(name);
}

void workflow_repeat()
{
    if (!std::exchange(detail::own_segment().has_repeated, true)) {
        detail::advancing_workflow().check_repetition();
    }
}

void workflow_fail(Error error)
{
    detail::advancing_workflow().finish(std::move(error));
}

void workflow_stuck(String const& reason)
{
    throw detail::WorkflowStuck{reason.to_std(), detail::StuckCause::other_version};
}

void workflow_deferred_failed(Error const& error)
{
    throw detail::WorkflowStuck{"deferred code has failed with " +
                                    detail::error_with_details(error),
                                detail::StuckCause::deferred_error};
}

} // namespace janus
