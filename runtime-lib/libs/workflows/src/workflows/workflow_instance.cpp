// The state machine of a workflow: how messages, segments, attempts and failures change its stored
// step. workflows.cpp decides when each transition happens.
#include "workflows/workflow_instance.hpp"

#include <fmt/format.h>

#include "activation/incarnation.hpp"
#include "codec/encoded_fields.hpp"
#include "delivery/stored_message.hpp"
#include "delivery/stored_posts.hpp"
#include "message/observation/simulation_observer.hpp"
#include "posts/durable_caller.hpp"
#include "seams/backoff.hpp"
#include "spans/span.hpp"
#include "values/assertion.hpp"
#include "workflows/effects.hpp"
#include "workflows/segment.hpp"
#include "workflows/workflows.hpp"

namespace janus::detail {

namespace {

// This is enough for a loop that skips its remaining items, and takes a store a few seconds.
constexpr std::int64_t max_ignored_cancellations = 1'000;
constexpr std::string_view endless_loop_reason =
    "it is cancelled, but a loop keeps catching `Cancelled`; let that error leave the loop, or end "
    "the workflow on the dashboard";

// A parent repeats its `Join` whenever its wait has doubled, within these bounds. Short joins thus
// cost nothing, and a million long ones a dozen posts a second.
constexpr Duration min_join_interval = minutes(2);
constexpr Duration max_join_interval = hours(24);

// With these bounds, ten attempts take between four and nine minutes.
Duration delay_after_failures(std::int64_t failures, Random& random)
{
    Duration const delay = exponential_delay(seconds(1), minutes(10), failures - 1);
    return RetryBackoff(delay, delay).next(random);
}

Error cancellation()
{
    return AskError{AskError::Cancelled{}};
}

bool is_too_large(StepOutcome const& outcome)
{
    return outcome.error.is_some() && outcome.error->name() == message_too_large().name();
}

StepOutcome step_outcome_of(TurnOutcome const& outcome)
{
    if (AskError const* const refusal = outcome.refusal()) {
        return {Error(*refusal)};
    }
    return {none, outcome.reply() != nullptr ? *outcome.reply() : Bytes()};
}

bool is_start(StoredMessage const& message)
{
    return message.case_name.view() == "Start" && message.type_names.view().starts_with("Workflow");
}

// An error that no commit can store would crash the grain again and again.
void limit_size(Option<Error>& error)
{
    if (error.is_some() && try_store_reply(&*error, wire_type<Error>).is_none()) {
        error = Error(message_too_large());
    }
}

} // namespace

WorkflowMetrics::WorkflowMetrics(MetricFamily::Registry& registry)
    : events(registry, "janus_workflow_events_total", "What has happened to workflows.",
             {grain_type_label(), MetricLabel{"event",
                                              {"started", "done", "failed", "cancelled", "retried",
                                               "stuck", "unproven"}}})
{}

WorkflowInstance::WorkflowInstance(GrainActivation& grain)
    : grain_(grain), field_(grain.incarnation().state().ensure_field<WorkflowField>())
{}

void WorkflowInstance::count(std::string_view event) const
{
    grain_.runtime().get<WorkflowMetrics>().events.increment(grain_.type().name, event);
}

// The lines have only the names of errors, because their details may quote a request or a reply.
void WorkflowInstance::warn(LimitedWarnings WorkflowWarnings::* kind, std::string const& line) const
{
    Runtime& runtime = grain_.runtime();
    (runtime.get<WorkflowWarnings>().*kind)
        .write(milliseconds(runtime.elapsed_milliseconds()).seconds(), line);
}

WorkflowFields WorkflowInstance::object_fields() const
{
    return workflow_type_of(grain_.type())->fields(*grain_.incarnation().state().object);
}

void WorkflowInstance::update_columns() const
{
    WorkflowFields const fields = object_fields();
    fields.status = stored().status();
    fields.step = stored().step.shown_name();
    fields.error = stored().error_text();
}

bool WorkflowInstance::is_due() const
{
    return stored().due_time() != 0 && stored().due_time() <= now();
}

bool WorkflowInstance::has_full_outbox() const
{
    auto const* const posts = grain_.incarnation().state().hidden.find<PostState>();
    return posts != nullptr && posts->is_full(grain_.type());
}

// -- messages, replies and notices

void WorkflowInstance::start()
{
    if (stored().status() != WorkflowStatus::New) {
        return;
    }
    StoredWorkflow& workflow = field_.edit();
    workflow.started_at = workflow.step.entered_at = workflow.step.due_at = now();
    workflow.run = grain_.runtime().random().next();
    workflow.start_post = post_id().unwrap_or(String());
    workflow.step.phase = StepPhase::ended;
    if (grain_.runtime().spans != nullptr) {
        SpanContext span = current_span().value_or(grain_.runtime().spans->new_trace());
        if (span.span_id == 0) {
            grain_.runtime()
                .spans->begin(span, SpanKind::internal)
                .set_name(fmt::format("start {}", shown_name(grain_.type().name)));
        }
        workflow.trace = Bytes(std::string_view(span.to_bytes()));
    }
    count("started");
}

void WorkflowInstance::cancel()
{
    if (stored().has_ended() || stored().is_cancelled) {
        return;
    }
    StoredWorkflow& workflow = field_.edit();
    workflow.is_cancelled = true;
    if (workflow.step.kind == StepKind::start) {
        return finish(cancellation());
    }
    StepPhase const phase = workflow.step.phase;
    bool const is_interruptible =
        phase == StepPhase::waiting || (phase == StepPhase::in_flight &&
                                        grain_.runtime().should_inject(bugs::cancels_running_step));
    if (is_interruptible && !workflow.step.is_deferred) {
        end_step({cancellation()});
        if (workflow.is_paused()) {
            resume();
        }
    } else if (grain_.runtime().should_inject(bugs::forgets_cancellation)) {
        workflow.is_cancelled = false;
    }
}

bool WorkflowInstance::handle_command(std::uint8_t action)
{
    if (!stored().is_live()) {
        return false;
    }
    if (action == WorkflowCommand::cancel) {
        cancel();
    } else if (action == WorkflowCommand::terminate) {
        Error const error(String("Terminated"));
        field_.edit().step.outcome = {error};
        finish(error);
    } else if (action == WorkflowCommand::retry && stored().is_paused()) {
        field_.edit().ignored_cancellations = 0;
        resume(/*is_by_operator=*/true);
    } else if (action == WorkflowCommand::retry &&
               stored().is_at(StepKind::run, StepPhase::waiting)) {
        field_.edit().step.due_at = now();
    } else {
        return false;
    }
    return true;
}

void WorkflowInstance::on_reply(PostNumber call, TurnOutcome const& outcome)
{
    if (stored().is_at(StepKind::ask, StepPhase::in_flight) && stored().step.call == call) {
        end_step(step_outcome_of(outcome));
    }
}

bool WorkflowInstance::has_pending_call() const
{
    auto const* const posts = grain_.incarnation().state().hidden.find<PostState>();
    return posts != nullptr && posts->stored().outbox.contains(stored().step.call);
}

// The child gets no later post until this commit is stored, so no result can overtake a refusal.
void WorkflowInstance::on_receipt(PostNumber number, TurnOutcome const& outcome)
{
    auto const* const posts = grain_.incarnation().state().hidden.find<PostState>();
    StoredPost const& post = posts->stored().outbox.at(number);
    if (!is_start(post.message) || stored().has_ended()) {
        return;
    }
    if (outcome.refusal() != nullptr) {
        field_.edit().refused_starts.set(post.receiver, outcome);
    } else if (stored().refused_starts.contains(post.receiver)) {
        GrainId const child = post.receiver;
        field_.edit().refused_starts.remove(child);
        take_dead_starts(child);
    }
}

Option<TurnOutcome> WorkflowInstance::take_dead_letter(PostNumber number)
{
    auto* const posts = grain_.incarnation().state().hidden.find<PostState>();
    Option<StoredPost> const post = posts != nullptr ? posts->take_dead_letter(number) : none;
    return post.is_some() ? post->outcome : none;
}

Option<TurnOutcome> WorkflowInstance::take_dead_starts(GrainId const& child)
{
    auto const* const posts = grain_.incarnation().state().hidden.find<PostState>();
    std::vector<PostNumber> numbers;
    for (auto const& [number, post] : posts->stored().dead_letters) {
        if (post.receiver == child && is_start(post.message)) {
            numbers.push_back(number);
        }
    }
    Option<TurnOutcome> latest;
    for (PostNumber const number : numbers) {
        latest = take_dead_letter(number);
    }
    return latest;
}

Option<TurnOutcome> WorkflowInstance::take_refusal_of_join()
{
    StoredStep const& step = stored().step;
    auto const* const posts = grain_.incarnation().state().hidden.find<PostState>();
    if (Option<TurnOutcome> own = take_dead_letter(step.call);
        own.is_some() || posts == nullptr || step.request.is_none()) {
        return own;
    }
    GrainId const child = step.request->receiver;
    // A version without `on_run` leaves only the dead letter.
    if (Option<TurnOutcome> const dead = take_dead_starts(child)) {
        field_.edit().refused_starts.set(child, *dead);
    }
    if (!stored().refused_starts.contains(child)) {
        return none;
    }
    for (auto const& [number, post] : posts->stored().outbox) {
        if (post.receiver == child && is_start(post.message) && post.outcome.is_none()) {
            return none; // the receipt of this later `Start` decides
        }
    }
    return stored().refused_starts.get(child);
}

void WorkflowInstance::recover_call()
{
    if (stored().is_at(StepKind::ask, StepPhase::in_flight) && !has_pending_call()) {
        auto const lost = TurnOutcome::refused(AskError{AskError::NodeLost{}});
        Option<TurnOutcome> const refusal = take_dead_letter(stored().step.call);
        on_reply(stored().step.call, refusal.unwrap_or(lost));
        field_.edit().step.was_lost = refusal.is_none();
    } else if (stored().is_at(StepKind::join, StepPhase::waiting)) {
        if (Option<TurnOutcome> const refusal = take_refusal_of_join()) {
            end_step(step_outcome_of(*refusal));
        }
    }
}

bool WorkflowInstance::on_notice(StoredMessage const& notice)
{
    Option<JoinNotice> const content = decode_record<JoinNotice>(notice.bytes.view());
    if (notice.type_names.view() != join_protocol || content.is_none()) {
        return false;
    }
    if (notice.case_name.view() != "Joined") {
        on_join(*content, notice.case_name.view() == "JoinAgain");
        return true;
    }
    recover_call();
    if (stored().is_at(StepKind::join, StepPhase::waiting) &&
        stored().step_id() == content->step_id) {
        end_step(content->outcome);
    }
    return true;
}

// If the result is already on its way, the parent gets that first and ignores the second notice.
void WorkflowInstance::on_join(JoinNotice const& join, bool is_repeated)
{
    if (stored().joiners.get(join.parent) == Option<String>(join.step_id)) {
        return;
    }
    bool const may_be_gone = is_repeated || grain_.type().expiry != Duration();
    if (stored().status() != WorkflowStatus::New || !may_be_gone) {
        field_.edit().joiners.set(join.parent, join.step_id);
    } else if (!has_full_outbox()) {
        add_stored_post(grain_, JoinNotice::of_removed_child(join.parent, join.step_id));
        wake(grain_.cell()); // the part for posts has already looked at the outbox
    }
}

// -- entering and ending steps

bool WorkflowInstance::enter(StoredStep step)
{
    StoredWorkflow& workflow = field_.edit();
    // A step begins in the commit that records what the code before it has done.
    JANUS_ASSERT(grain_.incarnation().committer().is_atomic());
    JANUS_ASSERT(!workflow.has_ended());
    step.entered_at = now();
    workflow.leave_step(step.entered_at);
    workflow.step = std::move(step);
    ++workflow.counter;
    if (workflow.step.kind == StepKind::run) {
        String const& name = workflow.step.name;
        workflow.effect_counts.set(name, workflow.effect_counts.get(name).unwrap_or(0) + 1);
    }
    add_to_history(grain_.cell(), [&] {
        return fmt::format("enters the step \"{}\"", workflow.step.shown_name().view());
    });
    if (workflow.is_cancelled && (!workflow.step.is_deferred ||
                                  grain_.runtime().should_inject(bugs::cancels_deferred_step))) {
        end_step({cancellation()});
        return false;
    }
    return true;
}

// A stuck effect that has used up its attempts gets one more with each try.
bool WorkflowInstance::enter_again(StoredStep step)
{
    StoredWorkflow const& workflow = stored();
    if (step.kind != StepKind::run) {
        step.entered_at = workflow.step.entered_at;
        step.attempts = workflow.step.attempts;
        field_.edit().step = std::move(step);
        field_.edit().stuck->repeats_step = false;
        return true;
    }
    if (workflow.step.timeout_ms != step.timeout_ms ||
        workflow.step.max_attempts != step.max_attempts) {
        field_.edit().step.timeout_ms = step.timeout_ms;
        field_.edit().step.max_attempts = step.max_attempts;
    }
    bool const has_extra_attempt = workflow.stuck.is_some() && workflow.stuck->repeats_step &&
                                   (workflow.stuck->is_by_operator || !needs_operator());
    if (workflow.step.attempts < step.max_attempts || has_extra_attempt) {
        return true;
    }
    end_step(workflow.step.outcome);
    return false;
}

void WorkflowInstance::report_missing_proof(StoredStep const& step) const
{
    count("unproven");
    warn(
        &WorkflowWarnings::missing_proofs,
        fmt::format("the workflow {} has continued at the step '{}' in a version that differs both "
                    "before and after that step. So far, {} on this node have continued without "
                    "a proof; see `janusc schema diff`",
                    grain_.text(), step.shown_name().view(),
                    ++grain_.runtime().get<WorkflowWarnings>().missing_proof_count));
}

// The outbox keeps the row due until the receiver has committed the post.
void WorkflowInstance::call(StoredPost post)
{
    StoredStep& step = field_.edit().step;
    bool const is_join = step.kind == StepKind::join;
    if (is_join) {
        step.request = post;
    }
    step.phase = is_join ? StepPhase::waiting : StepPhase::in_flight;
    step.due_at = is_join ? now() + min_join_interval.millis() : 0;
    ++step.attempts;
    step.call = add_stored_post(grain_, std::move(post));
}

void WorkflowInstance::join(GrainId const& child)
{
    GrainId const self{String(grain_.type().name), Bytes(std::string_view(grain_.key()))};
    if (child == self) {
        panic("P004", "a workflow cannot join itself, because it would wait forever");
    }
    call(JoinNotice{stored().step_id(), self}.to_post(child, "Join"));
}

void WorkflowInstance::repeat_join()
{
    StoredStep& step = field_.edit().step;
    step.due_at = now() + std::clamp(now() - step.entered_at, min_join_interval.millis(),
                                     max_join_interval.millis());
    if (step.request.is_none() || has_pending_call() || has_full_outbox()) {
        return;
    }
    StoredPost notice = *step.request;
    notice.message.case_name = String("JoinAgain");
    step.call = add_stored_post(grain_, std::move(notice));
    wake(grain_.cell()); // the part for posts has already looked at the outbox
}

// `due_at` becomes the earliest time at which a process can have tried the next segment, which is
// what the quarantine needs to know.
void WorkflowInstance::end_step(StepOutcome outcome)
{
    StoredStep& step = field_.edit().step;
    if (step.kind == StepKind::until) {
        step.deadline = step.due_at;
    }
    bool const is_timed = step.kind == StepKind::sleep || step.kind == StepKind::until;
    step.due_at =
        is_timed ? earliest_due_time(step.due_at, now()) : std::min(step.entered_at, now());
    step.phase = StepPhase::ended;
    step.outcome = std::move(outcome);
    if (step.kind != StepKind::run) {
        trace_wait();
    }
}

void WorkflowInstance::reopen_condition()
{
    JANUS_ASSERT(stored().is_at(StepKind::until, StepPhase::ended));
    StoredStep& step = field_.edit().step;
    if (stored().is_cancelled && !step.is_deferred) {
        step.outcome = {cancellation()};
    } else {
        step.phase = StepPhase::waiting;
        step.due_at = step.deadline;
    }
}

// The span is made in retrospect, because the step may have begun in another process.
void WorkflowInstance::trace_wait() const
{
    std::optional<SpanContext> context = trace_of_workflow(grain_, stored());
    if (!context || !context->is_sampled()) {
        return;
    }
    StoredStep const& step = stored().step;
    std::uint64_t const parent =
        std::exchange(context->span_id, grain_.runtime().random().next() | 1);
    Span span(grain_.runtime().spans->shared_from_this(),
              {*context, parent, SpanKind::internal, milliseconds(step.entered_at)});
    describe_step(span, grain_, step);
    if (step.outcome.error.is_some()) {
        span.fail(step.outcome.error->name().view());
    }
}

void WorkflowInstance::check_repetition()
{
    if (stored().is_cancelled && !stored().step.is_deferred &&
        ++field_.edit().ignored_cancellations > max_ignored_cancellations) {
        throw WorkflowStuck{std::string(endless_loop_reason)};
    }
}

void WorkflowInstance::finish(Option<Error> error)
{
    // A workflow has one result.
    JANUS_ASSERT(!stored().has_ended());
    limit_size(error);
    StoredWorkflow& workflow = field_.edit();
    workflow.ended_at = now();
    workflow.leave_step(workflow.ended_at);
    workflow.error = std::move(error);
    workflow.effect_counts = {};
    workflow.refused_starts = {};
    WorkflowStatus const status = workflow.status();
    count(status == WorkflowStatus::Done     ? "done"
          : status == WorkflowStatus::Failed ? "failed"
                                             : "cancelled");
    if (status == WorkflowStatus::Failed) {
        warn(&WorkflowWarnings::failed_workflows,
             fmt::format("the workflow {} has failed with {}; its column `error` has the details",
                         grain_.text(), shorten_error_text(workflow.error->name().view()).view()));
    }
}

// -- failures, retries and joiners

bool WorkflowInstance::needs_operator() const
{
    StoredStep const& step = stored().step;
    if (step.kind == StepKind::run) {
        return step.attempts != 0 && (step.max_attempts == 1 || is_too_large(step.outcome));
    }
    return step.was_lost;
}

void WorkflowInstance::get_stuck(std::string_view reason, StuckCause cause)
{
    StoredWorkflow& workflow = field_.edit();
    StoredStep const& step = workflow.step;
    StoredFailure const earlier = workflow.stuck.unwrap_or(StoredFailure());
    StoredFailure failure{shorten_error_text(reason), earlier.count + 1};
    failure.cause = cause;
    failure.retry_at =
        now() + delay_after_failures(failure.count, grain_.runtime().random()).millis();
    // A try that has failed on its way to repeating the step has yet to repeat it.
    failure.blames_step = (cause == StuckCause::deferred_error || earlier.repeats_step) &&
                          step.is_deferred && step.outcome.error.is_some();
    workflow.stuck = failure;
    count("stuck");
    if (failure.reason != earlier.reason) {
        grain_.runtime().log().write(
            LogLevel::error,
            fmt::format("the workflow {} is stuck at {}: {}. {}", grain_.text(),
                        step.name.is_empty()
                            ? "its start"
                            : fmt::format("the step '{}'", step.shown_name().view()),
                        failure.reason.view(),
                        !failure.blames_step || !needs_operator()
                            ? "It tries again with backoff, and continues once the cause is fixed"
                            : "That step is not repeated unless you retry it on the dashboard"));
    }
}

// The due time changes only once a second, because a change also updates an index of the store.
void WorkflowInstance::count_attempt()
{
    constexpr std::int64_t second_ms = 1'000;
    StoredStep& step = field_.edit().step;
    JANUS_ASSERT(stored().is_at(StepKind::run, StepPhase::waiting) ||
                 grain_.runtime().has_planted_bug());
    ++step.attempts;
    step.phase = StepPhase::in_flight;
    step.due_at = (now() / second_ms + 1) * second_ms;
}

void WorkflowInstance::end_attempt(StepOutcome outcome)
{
    limit_size(outcome.error);
    StoredStep& step = field_.edit().step;
    // Only an attempt that was counted can have an outcome.
    JANUS_DEBUG_ASSERT(step.kind == StepKind::run && step.phase == StepPhase::in_flight);
    step.was_lost = false;
    if (outcome.error.is_some()) {
        warn(&WorkflowWarnings::failed_attempts,
             fmt::format("attempt {} of {} at the step '{}' of {} has failed with {}",
                         step.attempts, std::max(step.attempts, step.max_attempts),
                         step.shown_name().view(), grain_.text(),
                         shorten_error_text(outcome.error->name().view()).view()));
    }
    if (outcome.error.is_none() || step.attempts >= step.max_attempts || is_too_large(outcome)) {
        return end_step(std::move(outcome));
    }
    if (stored().is_cancelled && !step.is_deferred) {
        return end_step({cancellation()});
    }
    step.phase = StepPhase::waiting;
    step.due_at = now() + delay_after_failures(step.attempts, grain_.runtime().random()).millis();
    step.outcome = std::move(outcome);
    count("retried");
}

void WorkflowInstance::lose_attempt()
{
    end_attempt({Error(AskError{AskError::NodeLost{}})});
    field_.edit().step.was_lost = true;
}

// Only the code knows whether this version gives an effect more than one attempt.
void WorkflowInstance::resume(bool is_by_operator)
{
    StoredWorkflow& workflow = field_.edit();
    StoredStep& step = workflow.step;
    workflow.stuck->retry_at = 0;
    bool const asks_code = step.kind == StepKind::run && !is_too_large(step.outcome);
    if (!workflow.stuck->blames_step || (needs_operator() && !is_by_operator && !asks_code)) {
        return;
    }
    if (grain_.runtime().should_inject(bugs::skips_failed_compensation)) {
        step.outcome = {};
        return;
    }
    workflow.stuck->repeats_step = true;
    workflow.stuck->is_by_operator = is_by_operator;
    if (step.kind == StepKind::run) {
        step.phase = StepPhase::waiting;
        step.due_at = now();
    }
}

void WorkflowInstance::notify_joiners()
{
    if (!stored().has_ended() || stored().joiners.is_empty() || has_full_outbox()) {
        return;
    }
    StepOutcome outcome{stored().error};
    if (void const* const result = object_fields().result) {
        outcome = encode_outcome(result, workflow_type_of(grain_.type())->output);
    }
    auto const joiners = stored().joiners;
    for (auto const& [parent, step_id] : joiners) {
        if (has_full_outbox()) {
            break;
        }
        add_stored_post(grain_, JoinNotice{step_id, {}, outcome}.to_post(parent, "Joined"));
        field_.edit().joiners.remove(parent);
    }
    wake(grain_.cell()); // the part for posts has already looked at the outbox
}

} // namespace janus::detail
