// Runs one segment of a workflow. The first part keeps the instance's variables and deferred blocks
// in step with the scope, across versions. The second runs the code, and undoes a failure.
#include "workflows/segment.hpp"

#include <fmt/format.h>

#include "activation/incarnation.hpp"
#include "actor/failure.hpp"
#include "commit/outgoing_check.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "schema/state_types.hpp"
#include "workflows/effects.hpp"
#include "workflows/workflows.hpp"

namespace janus::detail {

// -- the scope

namespace {

bool is_among(StoredNames names, std::string_view name)
{
    return std::ranges::find(names, name) != names.end();
}

bool has_step(DeferredBlock const& block, std::string_view name)
{
    return is_among(block.steps, name) || is_among(block.retired_steps, name);
}

bool is_used_at(WorkflowStep const& step, std::string_view variable)
{
    return is_among(step.needs, variable) || is_among(step.optional, variable) ||
           is_among(step.optional_in_loop, variable);
}

bool is_in_scope_at(WorkflowStep const* step, std::string_view variable)
{
    return step != nullptr && (is_used_at(*step, variable) || is_among(step->unused, variable));
}

[[noreturn]] void report_other_version(std::string reason)
{
    throw WorkflowStuck{std::move(reason), StuckCause::other_version};
}

[[noreturn]] void report_missing_variable(StoredWorkflow const& workflow, std::string_view name)
{
    report_other_version(
        fmt::format("this version needs the variable '{}', which the instance {}", name,
                    workflow.variables.contains(String(name)) ? "has set to a value of another type"
                                                              : "has not set"));
}

} // namespace

// Finds the step at which the instance is. Throws WorkflowStuck if this version cannot continue
// from there.
void Segment::open_scope()
{
    StoredStep const& present = stored().step;
    auto const& steps = type_.table.steps;
    step_ = std::ranges::find(steps, present.name.view(), &WorkflowStep::stored_name);
    if (step_ == steps.end()) {
        report_other_version(fmt::format("this version has no step '{}'", present.name.view()));
    }
    if (step_->kind != present.kind) {
        report_other_version(
            fmt::format("it has entered that step as `step.{}`, but this version has `step.{}`",
                        name_of_step_kind(present.kind), name_of_step_kind(step_->kind)));
    }
    for (String const& name : stored().deferred) {
        if (!is_pending(*step_, name.view())) {
            report_other_version(fmt::format(
                "the instance has deferred the step '{}', which this version would not run",
                name.view()));
        }
    }
    require_variables(*step_);
}

DeferredBlock const& Segment::block_named(std::string_view name) const
{
    auto const found = std::ranges::find_if(
        type_.table.deferred, [&](DeferredBlock const& block) { return has_step(block, name); });
    if (found == type_.table.deferred.end()) {
        panic("P004", fmt::format("the table of this workflow has no deferred step '{}'", name));
    }
    return *found;
}

bool Segment::is_registered(DeferredBlock const& block) const
{
    for (String const& name : stored().deferred) {
        if (has_step(block, name.view())) {
            return true;
        }
    }
    return false;
}

bool Segment::is_pending(WorkflowStep const& step, std::string_view deferred_step) const
{
    return std::ranges::any_of(step.pending, [&](WorkflowStep::PendingBlock const& pending) {
        return has_step(block_named(pending.name), deferred_step);
    });
}

bool Segment::has_value(String const& name) const
{
    return stored().variables.contains(name) && !stored().foreign.contains(name);
}

// Throws WorkflowStuck if the instance lacks a variable that a step or a deferred block needs. An
// optional variable that it lacks becomes null, or gets back the value that was set aside. Only the
// variables in scope at `step_` are checked, because this segment has declared the others itself.
template <class Place> void Segment::require_variables(Place const& place)
{
    auto const is_missing = [&](std::string_view name) {
        return !has_value(String(name)) && is_in_scope_at(step_, name);
    };
    for (std::string_view const name : place.needs) {
        if (is_missing(name)) {
            report_missing_variable(stored(), name);
        }
    }
    for (StoredNames const* const options : {&place.optional, &place.optional_in_loop}) {
        for (std::string_view const name : *options) {
            if (!is_missing(name)) {
                continue;
            }
            String const key(name);
            bool const is_set_aside = stored().set_aside.contains(key);
            if (stored().variables.contains(key) ||
                (is_set_aside && options == &place.optional_in_loop)) {
                report_missing_variable(stored(), name);
            }
            if (!is_set_aside) {
                type_.clear_variables(*state_.object,
                                      {[&](std::string_view member) { return member == name; }});
            }
            define(name);
        }
    }
}

void Segment::define(std::string_view name)
{
    if (String const key(name); !has_value(key)) {
        workflow_.field().edit().variables.insert(key);
        workflow_.field().edit().set_aside.remove(key);
        workflow_.field().edit().foreign.remove(key);
    }
}

// The code that registers a block needs its variables, so they have values even if the instance has
// lacked them in an earlier iteration of a loop. That iteration may also have left retired steps.
void Segment::register_block(std::string_view name)
{
    DeferredBlock const& block = block_named(name);
    Set<String>& deferred = workflow_.field().edit().deferred;
    for (std::string_view const step : block.retired_steps) {
        deferred.remove(String(step));
    }
    for (std::string_view const step : block.steps) {
        deferred.insert(String(step));
    }
    if (block.steps.size() != 0) {
        for (StoredNames const names : {block.needs, block.optional, block.optional_in_loop}) {
            std::ranges::for_each(names, [&](std::string_view variable) { define(variable); });
        }
    }
}

bool Segment::prepare_block(std::string_view name)
{
    DeferredBlock const& block = block_named(name);
    if (!is_registered(block)) {
        return false;
    }
    require_variables(block);
    return true;
}

// Clears what is not in scope at the step that the instance has entered, or everything for null.
// Until then, the variables of other versions are set aside, because they may go out of date.
void Segment::close_scope(WorkflowStep const* next)
{
    StoredWorkflow& workflow = workflow_.field().edit();
    for (Set<String> const registered = workflow.deferred; String const& name : registered) {
        if (next == nullptr || !is_pending(*next, name.view())) {
            workflow.deferred.remove(name);
        }
    }
    auto const should_clear = [&](std::string_view member) {
        if (is_in_scope_at(next, member)) {
            if (is_used_at(*next, member) || !is_in_scope_at(step_, member)) {
                define(member);
            }
            return false;
        }
        String const name(member);
        workflow.variables.remove(name);
        workflow.set_aside.remove(name);
        workflow.foreign.remove(name);
        // Only a snapshot removes the fields that another version has added to the value.
        if (state_.unknown.forget(StateTypes::frame_tag, field_tag(member))) {
            state_.row.contents.require_snapshot();
        }
        return true;
    };
    type_.clear_variables(*state_.object, {should_clear});
    for (Set<String> const defined = workflow.variables; String const& name : defined) {
        if (!is_in_scope_at(next, name.view()) || !has_value(name)) {
            workflow.variables.remove(name);
            workflow.set_aside.insert(name);
        }
    }
    if (next == nullptr) {
        workflow.set_aside = {};
        workflow.foreign = {};
    }
}

// Returns this version's hashes for the instance at the step.
CodeHashes Segment::hashes_at(WorkflowStep const& step) const
{
    CodeHashes hashes{type_.table.hash, step.hashes.before, step.hashes.step, step.hashes.after};
    for (WorkflowStep::PendingBlock const& pending : step.pending) {
        DeferredBlock const& block = block_named(pending.name);
        hashes.add_block(pending.hash, block.steps.size() == 0, is_registered(block));
    }
    return hashes;
}

// -- the segment

Segment::Segment(GrainActivation& grain, WorkflowInstance& workflow,
                 std::function<void()> assign_input)
    : grain_(grain), state_(grain.incarnation().state()), type_(*workflow_type_of(grain.type())),
      workflow_(workflow), before_(workflow.stored()), resets_before_(workflow.field().resets),
      assign_input_(std::move(assign_input))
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
    return !is_probe() && stored().is_live() && entered_ == nullptr &&
           stored().step.phase == StepPhase::ended;
}

std::size_t Segment::choose_position()
{
    if (stored().step.kind == StepKind::start) {
        return 0;
    }
    open_scope();
    bool const repeats_step = before_.stuck.is_some() && before_.stuck->repeats_step;
    restarts_ = step_->kind == StepKind::run ? is_probe()
                                             : step_->can_restart() && repeats_step && !is_probe();
    proof_ = prove_continuation(before_.step.hashes, hashes_at(*step_), restarts_);
    // `workflow_position` describes how the positions are numbered.
    auto const& steps = type_.table.steps;
    auto const earlier =
        restarts_ ? std::count_if(steps.begin(), step_, std::mem_fn(&WorkflowStep::can_restart))
                  : step_ - steps.begin();
    return 1 + (restarts_ ? steps.size() : 0) + static_cast<std::size_t>(earlier);
}

bool Segment::enter(std::string_view name, StoredStep details)
{
    // The code may be on its way to enter the present step again.
    bool const is_again = restarts_ && entered_ == nullptr;
    if (!is_again && !has_outcome()) {
        panic("P004", "the workflow cannot enter a step, because its step has not ended or its "
                      "state has been erased");
    }
    auto const found = std::ranges::find(type_.table.steps, name, &WorkflowStep::name);
    if (found == type_.table.steps.end()) {
        panic("P004", fmt::format("the table of this workflow has no step '{}'", name));
    }
    entered_ = &*found;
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
    Task<> code = type_.resume(*state_.object);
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
    if (!is_probe() && (entered_ != nullptr || stored().has_ended())) {
        close_scope(entered_);
    }
    if (entered_ != nullptr) {
        CodeHashes hashes = hashes_at(*entered_);
        hashes.before = proof_ == Proof::as_running ? hashes.before : 0;
        if (hashes != stored().step.hashes) {
            workflow_.field().edit().step.hashes = hashes;
        }
    }
}

void Segment::finish(std::exception_ptr const& failure)
{
    if (failure) {
        get_stuck(failure);
    } else if (auto const& stuck = stored().stuck; stuck.is_some() && !stuck->blames_step) {
        workflow_.field().edit().stuck.reset();
    }
    if (!failure && proof_ == Proof::none && (entered_ != nullptr || stored().has_ended())) {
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
        state_.object->encode(writer);
        if (writer.failed()) {
            throw WorkflowStuck{"a variable or a field nests too deeply to be stored, "
                                "or holds an enum value without a case"};
        }
    }
    // This throws if the commit would, because the code has changed or sent a value of a newer
    // version.
    try {
        state_.unknown_fields();
        if (auto* const check = grain_.incarnation().committer().outgoing_check();
            check != nullptr && !is_probe()) {
            check->verify();
        }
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
