#include "workflows/effect_attempt.hpp"

#include <fmt/format.h>

#include <janus/detail/actor/cancellable.hpp>
#include <janus/detail/actor/cancellation.hpp>

#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "actor/lifecycle.hpp"
#include "message/after_commit.hpp"
#include "message/observation/request_trace.hpp"
#include "message/runtime.hpp"
#include "spans/span_recorder.hpp"

namespace janus::detail {

// What the grain shares with its commit and with the cell of the effect.
struct EffectProgress final : Cancellable {
    void cancel() { cancelled_ = true; }

    std::atomic<bool> is_committed{false};
    std::atomic<bool> has_ended{false};
    std::atomic<bool> awaits_workflow{false};
    std::atomic<bool> is_cancel_stored{false};
    // Unlike `cancel`, which is for the timeout, the token does not interrupt the effect.
    CancelToken const token;
    std::optional<StepOutcome> outcome; // the grain reads it after `has_ended`
};

namespace {

// After its timeout an effect has this long for its deferred code, and is then killed.
Duration cleanup_time(Runtime const& runtime)
{
    return milliseconds(runtime.shutdown_milliseconds());
}

// The root of an effect's call chain, through which its tasks also find the id.
struct StepMark final : ReplySlot {
    StepMark(String step_id, Cell& grain_cell, std::shared_ptr<EffectProgress> shared)
        : ReplySlot(own_operations), id(std::move(step_id)), grain(grain_cell),
          progress(std::move(shared))
    {}

    static void destroy(ReplySlot* slot) noexcept { delete static_cast<StepMark*>(slot); }
    static constexpr ReplyOperations own_operations{nullptr, &destroy, false};

    String const id;
    Cell& grain;
    std::shared_ptr<EffectProgress> const progress;
};

// Returns null unless an effect has caused the request, which may be null.
StepMark const* mark_in_chain(ReplySlot const* request)
{
    while (request != nullptr && request->operations != &StepMark::own_operations) {
        request = request->parent;
    }
    return static_cast<StepMark const*>(request);
}

StepMark const& own_step_mark(std::string_view function)
{
    StepMark const* const mark = mark_in_chain(request_slot(current_cell().request));
    if (mark == nullptr) {
        panic("P004",
              fmt::format(
                  "`step.{}()` belongs to an effect; call it inside the closure of `step.run`",
                  function));
    }
    return *mark;
}

class EffectBody final : public Body {
public:
    EffectBody(Cell& grain, std::unique_ptr<StepEffect> effect,
               std::shared_ptr<EffectProgress> progress, std::optional<SpanContext> span)
        : grain_(grain), effect_(std::move(effect)), progress_(std::move(progress)),
          span_(std::move(span))
    {}
    // Waking is safe even if the grain has left, because cells are never freed.
    ~EffectBody() override
    {
        progress_->has_ended = true;
        wake(grain_);
    }

    std::string_view name() const noexcept override { return "task"; }
    void on_crash(Error const&) override
    {
        progress_->outcome = StepOutcome{Error(AskError{AskError::ActorCrashed{}})};
    }
    Behaviour run() override
    {
        std::optional<TraceScope> scope;
        if (span_) {
            scope.emplace(*span_);
        }
        try {
            Task<StepOutcome> running = effect_->run();
            StepOutcome outcome = co_await running;
            progress_->outcome = std::move(outcome);
        } catch (Cancelled const&) {
            if (!progress_->is_cancelled()) {
                throw;
            }
        }
    }

private:
    Cell& grain_;
    std::unique_ptr<StepEffect> const effect_;
    std::shared_ptr<EffectProgress> const progress_;
    std::optional<SpanContext> const span_;
};

} // namespace

EffectAttempt::EffectAttempt(GrainContext const& grain, StoredWorkflow const& workflow,
                             std::unique_ptr<StepEffect> effect, Attempt permission)
    : grain_(grain), run_(workflow.run), counter_(workflow.counter),
      number_(workflow.step.attempts + 1), permission_(std::move(permission)), permit_(grain),
      effect_(std::move(effect))
{}

EffectAttempt::~EffectAttempt()
{
    if (runner_.cell != nullptr && !progress_->has_ended) {
        span_.fail("Cancelled");
        request_kill(runner_);
    }
}

bool EffectAttempt::belongs_to(StoredWorkflow const& workflow) const
{
    return workflow.run == run_ && workflow.counter == counter_ &&
           workflow.is_at(StepKind::run,
                          is_counted() ? StepPhase::in_flight : StepPhase::waiting) &&
           workflow.step.attempts == (is_counted() ? number_ : number_ - 1);
}

void EffectAttempt::count_with(EffectBuffer& effects)
{
    JANUS_ASSERT(has_permit() && !is_counted());
    progress_ = std::make_shared<EffectProgress>();
    effects.hold_reply(*new AfterCommit([progress = progress_, &cell = grain_.cell()] {
        progress->is_committed = true;
        wake(cell);
    }));
}

void EffectAttempt::confirm()
{
    progress_->is_committed = true;
    is_cancellation_announced_ = false; // the commit of `Cancel` may have failed
}

// An effect that gave up for a `Cancel` which is then lost would fail a workflow without a cause.
void EffectAttempt::announce_cancellation(EffectBuffer& effects)
{
    JANUS_ASSERT(is_counted());
    if (!std::exchange(is_cancellation_announced_, true)) {
        effects.hold_reply(*new AfterCommit([progress = progress_, &cell = grain_.cell()] {
            progress->is_cancel_stored = true;
            wake(cell);
        }));
    }
}

std::optional<StepOutcome> EffectAttempt::poll(StoredWorkflow const& workflow)
{
    if (progress_->is_cancel_stored) {
        progress_->token.cancel();
    }
    if (effect_) {
        if (progress_->is_committed) {
            start(workflow);
        }
        return std::nullopt;
    }
    if (progress_->awaits_workflow) {
        permission_.admit_others();
    }
    std::optional<StepOutcome> outcome;
    if (progress_->is_cancelled()) {
        if (progress_->has_ended || timeout_->has_ended()) {
            outcome = StepOutcome{Error(AskError{AskError::Timeout{}})};
        }
    } else if (progress_->has_ended) {
        outcome = std::move(progress_->outcome);
        if (!outcome) { // the node has stopped the effect, because `--drain` is over
            outcome = StepOutcome{Error(AskError{AskError::NodeLost{}})};
        }
    } else if (timeout_->has_ended()) {
        progress_->cancel();
        wake(*runner_.cell);
        timeout_.emplace(grain_.cell(), cleanup_time(grain_.runtime()));
    }
    if (outcome && outcome->error.is_some()) {
        span_.fail(outcome->error->name().view());
        span_.end();
    }
    return outcome;
}

void EffectAttempt::start(StoredWorkflow const& workflow)
{
    Runtime& runtime = grain_.runtime();
    std::optional<SpanContext> context = trace_of_workflow(grain_, workflow);
    if (context) {
        span_ = runtime.spans->begin(*context, SpanKind::internal);
        describe_step(span_, grain_, workflow.step);
        span_.set("janus.step.attempt", number_);
    }
    Duration const timeout = bounded_time(workflow.step.timeout_ms);
    timeout_.emplace(grain_.cell(), timeout);
    ReplySlot* const mark = new StepMark(workflow.effect_id(), grain_.cell(), progress_);
    mark->deadline = runtime.instant_after(timeout + cleanup_time(runtime));

    Cell& cell = open_cell(runtime);
    cell.idleness.store(in_background, std::memory_order_relaxed);
    cell.owner.store(Owner::function, std::memory_order_relaxed);
    cell.request = reinterpret_cast<std::uintptr_t>(mark);
    cold_state_of(cell).acts_for = address_of(grain_.cell());
    cell.cold_state->task = progress_;
    cell.cold_state->strand = grain_.cell().cold_state->strand; // for the variables of modules
    cell.body = new EffectBody(grain_.cell(), std::move(effect_), progress_, std::move(context));
    runner_ = address_of(cell);
    permission_.begin();
    runtime.ready(cell);
}

void note_wait_for_workflow(ReplySlot const& request)
{
    StepMark const* const mark = mark_in_chain(&request);
    if (mark != nullptr && !mark->progress->awaits_workflow.exchange(true)) {
        wake(mark->grain);
    }
}

std::optional<SpanContext> trace_of_workflow(GrainContext const& grain,
                                             StoredWorkflow const& workflow)
{
    return grain.runtime().spans != nullptr ? SpanContext::from_bytes(workflow.trace.view())
                                            : std::nullopt;
}

void describe_step(Span& span, GrainContext const& grain, StoredStep const& step)
{
    if (span) {
        span.set_name(
            fmt::format("step {}.{}", shown_name(grain.type().name), step.shown_name().view()));
        span.set("janus.grain", grain.text());
        span.set("janus.step.kind", name_of_step_kind(step.kind));
    }
}

} // namespace janus::detail

janus::String janus::workflow_step_id()
{
    return detail::own_step_mark("id").id;
}

janus::CancelToken janus::workflow_cancel_token()
{
    return detail::own_step_mark("cancel_token").progress->token;
}
