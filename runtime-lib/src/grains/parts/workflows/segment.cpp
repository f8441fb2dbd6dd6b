#include "parts/workflows/segment.hpp"

#include <fmt/format.h>

#include "activation/incarnation.hpp"
#include "actor/failure.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "parts/workflows/effect_attempt.hpp"
#include "parts/workflows/workflows.hpp"

namespace janus::detail {

Segment::Segment(GrainActivation& grain, WorkflowInstance& workflow,
                 std::function<void()> assign_input)
    : grain_(grain), workflow_(workflow), before_(workflow.stored()),
      resets_before_(workflow.field().resets), assign_input_(std::move(assign_input))
{
    if (is_probe()) {
        return;
    }
    Incarnation& incarnation = grain.incarnation();
    earlier_effects_.append(incarnation.committer().effects());
    incarnation.idle().begin_message();
}

bool Segment::has_outcome() const
{
    return !is_probe() && workflow_.stored().is_live() &&
           workflow_.stored().counter == before_.counter &&
           workflow_.stored().step.phase == StepPhase::ended;
}

Task<> Segment::run()
{
    std::optional<TraceScope> scope;
    if (std::optional<SpanContext> const span = trace_of_workflow(grain_, before_)) {
        scope.emplace(*span);
    }
    Task<> code = workflow_type_of(grain_.type())->resume(*grain_.incarnation().state().object);
    co_await code;
    check_result();
}

void Segment::finish(std::exception_ptr const& failure)
{
    if (failure) {
        get_stuck(failure);
    } else if (auto const& stuck = workflow_.stored().stuck;
               stuck.is_some() && !stuck->blames_step) {
        workflow_.field().edit().stuck.reset();
    }
    EffectBuffer& effects = grain_.incarnation().committer().effects();
    earlier_effects_.append(effects);
    effects.append(earlier_effects_);
}

void Segment::check_result() const
{
    if (workflow_.field().resets != resets_before_) {
        throw WorkflowStuck{"`on_run` cannot call `erase()`, which would reset its "
                            "variables; use `@lifecycle(expiry: …)` to remove a workflow"};
    }
    if (has_outcome()) {
        throw WorkflowStuck{"`janus_resume` has neither entered a step nor ended the workflow"};
    }
    if (checks_encoding) {
        StateWriter writer;
        grain_.incarnation().state().object->encode(writer);
        if (writer.failed()) {
            throw WorkflowStuck{"a variable or a field nests too deeply to be stored"};
        }
    }
    // This throws if the commit would, because the code has changed a value of a newer version.
    grain_.incarnation().state().unknown_fields();
}

void Segment::get_stuck(std::exception_ptr const& failure)
{
    effect.reset();
    workflow_.field().edit() = before_;
    if (assign_input_) {
        assign_input_();
    }
    try {
        std::rethrow_exception(failure);
    } catch (WorkflowStuck const& stuck) {
        workflow_.get_stuck(stuck.reason, stuck.is_deferred_error);
    } catch (...) {
        std::string const reason = describe_failure(failure).text;
        workflow_.get_stuck(reason);
        if (SimulationObserver* const observer = grain_.runtime().sim_observer();
            observer != nullptr && reason.starts_with("panic P0")) {
            observer->contains_panic(fmt::format("{}: {}", grain_.text(), reason));
        }
    }
}

} // namespace janus::detail
