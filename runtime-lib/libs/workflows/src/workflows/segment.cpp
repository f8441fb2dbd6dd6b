#include "workflows/segment.hpp"

#include <fmt/format.h>

#include "activation/incarnation.hpp"
#include "actor/failure.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "workflows/effect_attempt.hpp"
#include "workflows/workflows.hpp"

namespace janus::detail {

Segment::Segment(GrainActivation& grain, WorkflowInstance& workflow,
                 std::function<void()> assign_input)
    : grain_(grain), workflow_(workflow), before_(workflow.stored()),
      resets_before_(workflow.field().resets), assign_input_(std::move(assign_input)),
      scope_(grain, workflow)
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
    return !is_probe() && workflow_.stored().is_live() && entered_ == nullptr &&
           workflow_.stored().step.phase == StepPhase::ended;
}

std::size_t Segment::choose_position()
{
    WorkflowStep const* const step = scope_.open();
    if (step == nullptr) {
        return 0;
    }
    bool const repeats_step = before_.stuck.is_some() && before_.stuck->repeats_step;
    restarts_ = step->kind == StepKind::run ? is_probe()
                                            : step->can_restart() && repeats_step && !is_probe();
    proof_ = prove_continuation(before_.step.hashes, scope_.hashes_at(*step), restarts_);
    auto const& steps = workflow_type_of(grain_.type())->table.steps;
    auto const earlier =
        restarts_ ? std::count_if(steps.begin(), step, std::mem_fn(&WorkflowStep::can_restart))
                  : step - steps.begin();
    return 1 + (restarts_ ? steps.size() : 0) + static_cast<std::size_t>(earlier);
}

bool Segment::enter(std::string_view name, StoredStep details)
{
    bool const is_again = is_restarting();
    if (!is_again && !has_outcome()) {
        panic("P004", "the workflow cannot enter a step, because its step has not ended or its "
                      "state has been erased");
    }
    entered_ = &scope_.step_named(name);
    details.name = String(entered_->stored_name());
    details.new_name = String(entered_->was.empty() ? "" : entered_->name);
    details.kind = entered_->kind;
    details.is_deferred = entered_->is_deferred;
    return is_again ? workflow_.enter_again(std::move(details))
                    : workflow_.enter(std::move(details));
}

Task<> Segment::run()
{
    std::optional<TraceScope> scope;
    if (std::optional<SpanContext> const span = trace_of_workflow(grain_, before_)) {
        scope.emplace(*span);
    }
    Task<> code = workflow_type_of(grain_.type())->resume(*grain_.incarnation().state().object);
    co_await code;
    record_progress();
    check_result();
}

void Segment::record_progress()
{
    if (workflow_.field().resets != resets_before_) {
        throw WorkflowStuck{"`on_run` cannot call `erase()`, which would reset its "
                            "variables; use `@lifecycle(expiry: …)` to remove a workflow"};
    }
    if (!is_probe() && (entered_ != nullptr || workflow_.stored().has_ended())) {
        scope_.close(entered_);
    }
    if (entered_ != nullptr) {
        CodeHashes hashes = scope_.hashes_at(*entered_);
        hashes.before = proof_ == Proof::as_running ? hashes.before : 0;
        if (hashes != workflow_.stored().step.hashes) {
            workflow_.field().edit().step.hashes = hashes;
        }
    }
}

void Segment::finish(std::exception_ptr const& failure)
{
    if (failure) {
        get_stuck(failure);
    } else if (auto const& stuck = workflow_.stored().stuck;
               stuck.is_some() && !stuck->blames_step) {
        workflow_.field().edit().stuck.reset();
    }
    if (!failure && proof_ == Proof::none &&
        (entered_ != nullptr || workflow_.stored().has_ended())) {
        workflow_.report_missing_proof(before_.step);
    }
    EffectBuffer& effects = grain_.incarnation().committer().effects();
    earlier_effects_.append(effects);
    effects.append(earlier_effects_);
}

void Segment::check_result() const
{
    if (has_outcome()) {
        throw WorkflowStuck{"`janus_resume` has neither entered a step nor ended the workflow"};
    }
    if (checks_encoding) {
        StateWriter writer;
        grain_.incarnation().state().object->encode(writer);
        if (writer.failed()) {
            throw WorkflowStuck{"a variable or a field nests too deeply to be stored, "
                                "or holds an enum value without a case"};
        }
    }
    // This throws if the commit would, because the code has changed a value of a newer version.
    try {
        grain_.incarnation().state().unknown_fields();
    } catch (EscapedError const&) {
        throw WorkflowStuck{describe_failure(std::current_exception()).text,
                            StuckCause::refused_change};
    }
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
        workflow_.get_stuck(stuck.reason, stuck.cause);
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
