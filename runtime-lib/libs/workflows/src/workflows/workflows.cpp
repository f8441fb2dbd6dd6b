// Connects <janus/workflow.hpp> and the activation to the WorkflowPart.

#include "workflows/workflows.hpp"

#include <fmt/format.h>

#include "activation/incarnation.hpp"
#include "delivery/stored_message.hpp"
#include "message/observation/request_trace.hpp"
#include "message/runtime.hpp"
#include "node/component.hpp"
#include "store/grain_thresholds.hpp"
#include "values/error_text.hpp"
#include "wire/required_fields.hpp"
#include "workflows/condition_scan.hpp"
#include "workflows/stored_workflow.hpp"
#include "workflows/workflow_part.hpp"

namespace janus::detail {

namespace {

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
    if (std::uintptr_t const request = current_cell().request; is_acknowledged(request)) {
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
        return repeat_start(false);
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

WireMessage const type_info<detail::WorkflowCommand>::wire =
    wire_message<detail::WorkflowCommand>();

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
    detail::own_segment().scope().register_block(name);
}

bool workflow_is_deferred(std::string_view name)
{
    return detail::own_segment().scope().prepare_block(name);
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
