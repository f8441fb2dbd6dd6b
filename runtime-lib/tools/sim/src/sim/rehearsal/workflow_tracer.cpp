#include "sim/rehearsal/workflow_tracer.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/rehearsal/action.hpp"

namespace janus::detail::rehearsal {

namespace {

// This is the kind of the action that stands for an effect of which nothing else can be seen.
constexpr std::string_view silent_effect = "runs";

bool is_in_attempt(StoredWorkflow const& workflow)
{
    return workflow.is_at(StepKind::run, StepPhase::in_flight);
}

// An id differs between all runs, and its step may have another name in the other version.
void mask_effect_id(Action& action, std::string_view id)
{
    for (auto& [path, value] : action.values) {
        if (std::size_t const at = value.bytes.find(id); at != std::string::npos) {
            value.bytes.replace(at, id.size(), "step.id()");
        }
    }
}

// The order of an effect's tasks means nothing, and a call with a key takes effect once.
void add_to_attempt(std::vector<Action>& attempt, Action action)
{
    std::erase_if(attempt, [&](Action const& one) {
        return one.kind == silent_effect ||
               (action.values.contains("key") && one.kind == action.kind &&
                one.values == action.values);
    });
    auto const place = std::ranges::upper_bound(attempt, action.kind, {}, &Action::kind);
    attempt.insert(place, std::move(action));
}

Action action_of_error(Error const& error)
{
    std::string const name = error.name().to_std();
    return {"fails", "fails with " + name, {{"error", {name}}}};
}

} // namespace

bool has_on_run(StoredGrain const& grain)
{
    return grain.type != nullptr && workflow_type_of(*grain.type) != nullptr;
}

void WorkflowTracer::continue_from(Traces traces, Rows const& rows)
{
    for (auto& [key, trace] : traces) {
        Instance& instance = instances_[key];
        StoreRow const& row = StoredGrain(key).row_in(rows);
        instance.trace = std::move(trace);
        instance.stored = workflow_in(row);
        instance.last_post = posts_in(row).clock;
        if (is_in_attempt(instance.stored)) { // The successor begins that attempt again.
            instance.stored.step.phase = StepPhase::waiting;
        }
    }
}

void WorkflowTracer::enter_step(Instance& instance, StoredWorkflow const& workflow,
                                bool has_test_ended)
{
    ++step_count_;
    instance.signals = 0;
    instance.trace.steps_after_test += has_test_ended ? 1 : 0;
    // A step that ends at once may be in no write.
    for (PastStep const& past : workflow.past_steps()) {
        instance.trace.visits.try_emplace(past.name.to_std(), 0);
        instance.trace.has_failed_attempt |= past.kind == StepKind::run && !past.error.is_empty();
    }
    if (workflow.is_live() && !workflow.step.name.is_empty()) {
        ++instance.trace.visits[workflow.step.name.to_std()];
    }
}

std::optional<HandoverPoint> WorkflowTracer::on_written(StoreKey const& key, StoreRow const& row,
                                                        bool has_test_ended)
{
    StoredGrain const grain(key);
    if (!has_on_run(grain) || loops(key)) {
        return std::nullopt;
    }
    Instance& instance = instances_[key];
    InstanceTrace& trace = instance.trace;
    trace.title = grain.title();
    StoredWorkflow const before = std::exchange(instance.stored, workflow_in(row));
    StoredWorkflow const& workflow = instance.stored;
    auto const append = [&](std::vector<Action>& actions) {
        std::ranges::move(actions, std::back_inserter(instance.entries));
        actions.clear();
    };

    bool const has_moved = workflow.counter != before.counter || workflow.run != before.run ||
                           workflow.has_ended() != before.has_ended();
    if (has_moved) {
        append(trace.attempt);
        enter_step(instance, workflow, has_test_ended);
    }
    if (workflow.stuck.is_some()) {
        instance.unstored_sends.clear();
    }
    append(instance.unstored_sends);
    StoredPosts const posts = posts_in(row);
    for (auto const& [number, post] : posts.outbox) {
        if (number > instance.last_post && post.kind != PostKind::notice) {
            instance.entries.emplace_back(post);
        }
    }
    instance.last_post = posts.clock;
    if (has_moved && workflow.has_ended()) {
        instance.entries.emplace_back(workflow.error.is_some() ? action_of_error(*workflow.error)
                                                               : instance.result);
    }
    if (workflow.is_live() && trace.steps_after_test > max_steps_after_test) {
        looping_.insert(key);
        return std::nullopt;
    }

    std::string const step = workflow.step.name.to_std();
    if (is_in_attempt(workflow) &&
        (has_moved || !is_in_attempt(before) || workflow.step.attempts != before.step.attempts)) {
        trace.attempt = {{std::string(silent_effect),
                          fmt::format("runs the effect \"{}\"", step),
                          {{"step", {step}}}}};
    }
    trace.has_failed_attempt |=
        workflow.step.kind == StepKind::run && workflow.step.outcome.error.is_some();
    if (!workflow.is_live() || step.empty() || workflow.stuck.is_some()) {
        return std::nullopt;
    }
    HandoverPoint point{key, step, trace.visits[step], instance.signals};
    if (!trace.points.empty() && trace.points.back() == point) {
        return std::nullopt;
    }
    return trace.points.emplace_back(std::move(point));
}

void WorkflowTracer::on_signal(StoreKey const& grain)
{
    if (auto const found = instances_.find(grain); found != instances_.end()) {
        ++found->second.signals;
    }
}

void WorkflowTracer::on_result(StoreKey const& grain, Action result)
{
    instances_[grain].result = std::move(result);
}

void WorkflowTracer::add(StoreKey const& grain, Action action, bool is_from_turn)
{
    Instance& instance = instances_[grain];
    if (!is_from_turn && is_in_attempt(instance.stored)) {
        mask_effect_id(action, instance.stored.effect_id().view());
        add_to_attempt(instance.trace.attempt, std::move(action));
    } else {
        instance.unstored_sends.push_back(std::move(action));
    }
}

bool WorkflowTracer::runs_effect(StoreKey const& grain) const
{
    auto const found = instances_.find(grain);
    return found != instances_.end() && is_in_attempt(found->second.stored) && !loops(grain);
}

bool WorkflowTracer::runs_any_effect() const
{
    return std::ranges::any_of(instances_, [&](auto const& one) { return runs_effect(one.first); });
}

bool WorkflowTracer::has_pending_call() const
{
    return std::ranges::any_of(instances_, [&](auto const& one) {
        return one.second.stored.is_at(StepKind::ask, StepPhase::in_flight) && !loops(one.first);
    });
}

bool WorkflowTracer::has_ended_or_is_stuck(StoreKey const& grain) const
{
    auto const found = instances_.find(grain);
    return found != instances_.end() &&
           (found->second.stored.has_ended() || found->second.stored.stuck.is_some());
}

// A join and a stuck workflow are always due, but repeat only what has not helped before.
std::optional<std::int64_t> WorkflowTracer::next_due_ms(std::int64_t horizon_ms) const
{
    std::int64_t next = horizon_ms;
    for (auto const& [key, instance] : instances_) {
        StoredWorkflow const& workflow = instance.stored;
        if (workflow.is_live() && workflow.stuck.is_none() && workflow.due_time() != 0 &&
            !workflow.is_at(StepKind::join, StepPhase::waiting) && !loops(key)) {
            next = std::min(next, workflow.due_time());
        }
    }
    return next < horizon_ms ? std::optional(next) : std::nullopt;
}

// Returns whether the workflow may wait only because another one has been halted.
bool WorkflowTracer::waits_for_loop(StoreKey const& grain) const
{
    std::set<StoreKey> seen;
    for (StoreKey next = grain; has_loops() && seen.insert(next).second;) {
        auto const found = instances_.find(next);
        if (found == instances_.end()) {
            break;
        }
        StoredWorkflow const& workflow = found->second.stored;
        if (loops(next) || workflow.is_at(StepKind::ask, StepPhase::in_flight)) {
            return true;
        }
        if (workflow.is_at(StepKind::join, StepPhase::waiting) && workflow.step.request.is_some()) {
            next = StoredGrain(workflow.step.request->receiver).name;
        }
    }
    return false;
}

Traces WorkflowTracer::visits_so_far() const
{
    Traces traces;
    for (auto const& [key, instance] : instances_) {
        traces[key].visits = instance.trace.visits;
    }
    return traces;
}

Traces WorkflowTracer::traces_so_far() const
{
    Traces traces;
    for (auto const& [key, instance] : instances_) {
        std::vector<Action>& actions = (traces[key] = instance.trace).actions;
        for (Entry const& entry : instance.entries) {
            if (StoredPost const* const post = std::get_if<StoredPost>(&entry)) {
                actions.push_back(
                    action_of_stored_message(post->kind == PostKind::call ? "asks" : "posts",
                                             StoredGrain(post->receiver), post->message));
            } else {
                actions.push_back(std::get<Action>(entry));
            }
        }
        std::ranges::copy(instance.unstored_sends, std::back_inserter(actions));
    }
    return traces;
}

Traces WorkflowTracer::final_traces(bool is_at_rest) const
{
    Traces traces = traces_so_far();
    for (auto& [key, trace] : traces) {
        StoredWorkflow const& workflow = instances_.at(key).stored;
        trace.step = workflow.step.name.to_std();
        if (!workflow.is_live()) {
            trace.fate = Fate::ended;
        } else if (loops(key)) {
            trace.fate = Fate::loops;
        } else if (workflow.stuck.is_some()) {
            trace.fate = Fate::stuck;
            trace.error = workflow.stuck->reason.to_std();
        } else {
            trace.fate = is_at_rest && !waits_for_loop(key) ? Fate::waits : Fate::interrupted;
        }
        if (!is_in_attempt(workflow)) {
            std::ranges::move(trace.attempt, std::back_inserter(trace.actions));
        }
        trace.attempt.clear();
    }
    return traces;
}

} // namespace janus::detail::rehearsal
