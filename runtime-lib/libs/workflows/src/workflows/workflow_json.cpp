#include "workflows/workflow_json.hpp"

#include <fmt/format.h>

#include "workflows/stored_workflow.hpp"

namespace janus::detail {

namespace {

schema::json::object step_json(PastStep const& step)
{
    return {{"name", step.name.view()},        {"kind", name_of_step_kind(step.kind)},
            {"is_deferred", step.is_deferred}, {"entered_at_ms", step.entered_at},
            {"attempts", step.attempts},       {"error", step.error.view()}};
}

schema::json::object present_step_json(StoredWorkflow const& workflow)
{
    StoredStep const& step = workflow.step;
    String const error = step.outcome.error.is_some() ? step.outcome.error->name() : String();
    schema::json::object described = step_json(
        {step.shown_name(), step.kind, step.is_deferred, step.entered_at, 0, step.attempts, error});
    described["id"] = workflow.effect_id().view();
    described["max_attempts"] = step.max_attempts;
    bool const has_deadline = step.phase == StepPhase::waiting && step.kind != StepKind::join;
    if ((workflow.is_paused() || has_deadline) && workflow.due_time() != 0) {
        described["due_at_ms"] = workflow.due_time();
    }
    return described;
}

// Removes the members of the frame that have no value.
void trim_frame(StoredWorkflow const& workflow, schema::Type type, schema::json::object& frame)
{
    schema::json::object variables;
    for (schema::Member const& member : type.members()) {
        std::string const& stored_name =
            member.stored_name.empty() ? member.name : member.stored_name;
        if (frame.contains(member.name) && workflow.variables.contains(String(stored_name)) &&
            !workflow.foreign.contains(String(stored_name))) {
            variables[member.name] = frame.at(member.name);
        }
    }
    frame = std::move(variables);
}

} // namespace

schema::json::value extract_workflow_json(std::string_view bytes, schema::Type type,
                                          schema::json::object& fields)
{
    Option<StoredWorkflow> workflow;
    StateReader(bytes, Unknown::skip).read_field(StoredWorkflow::tag, workflow);
    if (workflow.is_none()) {
        return nullptr;
    }
    fields.erase(fmt::format("#{}", StoredWorkflow::tag));
    schema::json::array steps;
    for (PastStep const& step : workflow->past_steps()) {
        steps.emplace_back(step_json(step)).get_object()["duration_ms"] = step.duration_ms;
    }
    if (workflow->is_live()) {
        steps.emplace_back(present_step_json(*workflow));
    }
    schema::json::object described{
        {"status", enum_name(workflow->status())}, {"error", workflow->error_text().view()},
        {"is_cancelled", workflow->is_cancelled},  {"started_at_ms", workflow->started_at},
        {"ended_at_ms", workflow->ended_at},       {"step_count", workflow->counter}};
    described["steps"] = std::move(steps);
    if (auto* const frame = fields.if_contains("frame"); frame != nullptr && frame->is_object()) {
        trim_frame(*workflow, type.type_of(*type.find_named("frame")), frame->get_object());
    }
    schema::json::array& deferred = described["deferred"].emplace_array();
    for (String const& name : workflow->deferred) {
        deferred.emplace_back(name.view());
    }
    return described;
}

} // namespace janus::detail
