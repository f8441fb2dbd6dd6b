// The gate at which the effects of `step.run` wait for a permit, and the attempts that run each
// effect in a cell of its own, with a timeout.
#include "workflows/effects.hpp"

#include <fmt/format.h>

#include <janus/detail/actor/cancellable.hpp>
#include <janus/detail/actor/cancellation.hpp>
#include <janus/spawn.hpp>

#include "activation/due_work.hpp"
#include "activation/grain_host.hpp"
#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "actor/lifecycle.hpp"
#include "message/effect_buffer.hpp"
#include "message/observation/request_trace.hpp"
#include "message/runtime.hpp"
#include "spans/span.hpp"
#include "store/grain_thresholds.hpp"
#include "task/until.hpp"

namespace janus::detail {

// -- the gate

namespace {

// While no effect of a type ends, its bound grows by this fraction in each interval. Effects with
// the default timeout of one minute thus never reach twice the bound.
constexpr Duration stall_interval = seconds(5);
constexpr std::size_t bound_growth_divisor = 16;

void wake_all(std::vector<Cell*> const& cells)
{
    for (Cell* const cell : cells) {
        wake(*cell);
    }
}

} // namespace

// Runs while the effects of one type wait. It reports them, and keeps their queue moving. It stays
// when none wait, because each start of a background scan adds a cell to the node.
class EffectGate::Watch final : public Body {
public:
    Watch(GrainHost& host, GrainType const& type)
        : host_(host), gate_(host.runtime().get<EffectGate>()), type_(type)
    {}

    std::string_view name() const noexcept override { return "effect gate"; }
    Behaviour run() override
    {
        for (;;) {
            for (bool is_first = true; inspect(is_first); is_first = false) {
                auto sleeping = sleep(stall_interval);
                co_await sleeping;
                if (host_.is_stopping()) {
                    co_return;
                }
            }
            auto waiting = until([this] { return is_wanted(); }, no_deadline, WaitsFor::work);
            co_await waiting;
        }
    }

private:
    bool is_wanted() const
    {
        LockGuard const guard(gate_.lock_);
        return gate_.lanes_.at(&type_).is_watched;
    }

    // Returns false if the watch has ended. The first inspection never ends it, which limits the
    // rate of its warnings.
    bool inspect(bool is_first)
    {
        std::vector<Cell*> admitted;
        std::size_t waiting = 0;
        std::size_t running = 0;
        {
            LockGuard const guard(gate_.lock_);
            Lane& lane = gate_.lanes_.at(&type_);
            waiting = lane.waiting.size();
            running = lane.running;
            if (!is_first && (waiting == 0 || gate_.is_closed_)) {
                lane.is_watched = false;
                lane.watch = &current_cell();
                return false;
            }
            if (!std::exchange(lane.has_moved, false) && !is_first) {
                lane.extra_permits += std::max<std::size_t>(
                    GrainThresholds::max_running_effects() / bound_growth_divisor, 1);
                admitted = gate_.grant_free_permits(lane);
            }
        }
        wake_all(admitted);
        if (waiting != 0) {
            host_.runtime().warn(fmt::format(
                "effects of the type {} have to wait, because {} of them are running on this node. "
                "{} are waiting; make the effects faster, or add nodes",
                shown_name(type_.name), running, waiting));
        }
        return true;
    }

    GrainHost& host_;
    EffectGate& gate_;
    GrainType const& type_;
};

EffectGate::Permit::Permit(GrainContext const& grain)
    : gate_(grain.runtime().get<EffectGate>()), cell_(grain.cell())
{
    Cell* watch = nullptr;
    {
        LockGuard const guard(gate_.lock_);
        lane_ = &gate_.lanes_[&grain.type()];
        if (lane_->running < GrainThresholds::max_running_effects() && !gate_.is_closed_) {
            ++lane_->running;
            is_granted_ = true;
            return;
        }
        place_ = lane_->waiting.insert(lane_->waiting.end(), this);
        if (gate_.is_closed_ || std::exchange(lane_->is_watched, true)) {
            return;
        }
        watch = lane_->watch;
    }
    if (watch != nullptr) {
        wake(*watch);
    } else {
        start_background_scan(grain.host(), std::make_unique<Watch>(grain.host(), grain.type()));
    }
}

EffectGate::Permit::~Permit()
{
    std::vector<Cell*> admitted;
    {
        LockGuard const guard(gate_.lock_);
        if (is_granted()) {
            --lane_->running;
        } else {
            lane_->waiting.erase(place_);
        }
        admitted = gate_.grant_free_permits(*lane_);
        lane_->has_moved |= !admitted.empty();
    }
    wake_all(admitted);
}

void EffectGate::Permit::skip_queue()
{
    LockGuard const guard(gate_.lock_);
    if (!is_granted() && !gate_.is_closed_) {
        grant(*this);
    }
}

void EffectGate::grant(Permit& permit)
{
    Lane& lane = *permit.lane_;
    lane.waiting.erase(permit.place_);
    ++lane.running;
    if (lane.waiting.empty()) {
        lane.extra_permits = 0;
    }
    permit.is_granted_ = true;
}

std::vector<Cell*> EffectGate::grant_free_permits(Lane& lane) const
{
    std::vector<Cell*> admitted;
    while (!lane.waiting.empty() && !is_closed_ &&
           lane.running < GrainThresholds::max_running_effects() + lane.extra_permits) {
        admitted.push_back(&lane.waiting.front()->cell_);
        grant(*lane.waiting.front());
    }
    if (lane.waiting.empty()) {
        lane.extra_permits = 0;
    }
    return admitted;
}

void EffectGate::close()
{
    LockGuard const guard(lock_);
    is_closed_ = true;
}

std::size_t EffectGate::running_count()
{
    LockGuard const guard(lock_);
    std::size_t count = 0;
    for (auto const& [type, lane] : lanes_) {
        count += lane.running;
    }
    return count;
}

std::size_t EffectGate::waiting_count(GrainType const& type)
{
    LockGuard const guard(lock_);
    auto const found = lanes_.find(&type);
    return found != lanes_.end() ? found->second.waiting.size() : 0;
}

// -- attempts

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
    static constexpr ReplyOperations own_operations{nullptr, &destroy, /*is_request=*/false};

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

// The cell in which one attempt runs. It leaves the outcome in `progress_`.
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
