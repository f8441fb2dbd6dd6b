// Derives the status, the ids and the history of a stored workflow, fits the variables of a row to
// the running version, and describes the progress as JSON for the tools.
#include "workflows/stored_workflow.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "codec/encoded_fields.hpp"
#include "values/error_text.hpp"
#include "values/utf8.hpp"
#include "workflows/workflows.hpp"

namespace janus::detail {

namespace {

// The history has a bound, so that a workflow can loop forever.
constexpr std::int64_t max_past_steps = 32;
constexpr std::size_t max_error_text_bytes = 1'000;

} // namespace

WorkflowStatus StoredWorkflow::status() const
{
    if (is_live()) {
        return stuck.is_some() ? WorkflowStatus::Stuck : WorkflowStatus::Running;
    }
    if (error.is_none()) {
        return has_ended() ? WorkflowStatus::Done : WorkflowStatus::New;
    }
    return is_cancelled && error->name().view() == "Cancelled" ? WorkflowStatus::Cancelled
                                                               : WorkflowStatus::Failed;
}

String StoredWorkflow::error_text() const
{
    if (stuck.is_some()) {
        return stuck->reason;
    }
    Option<Error> const& last = has_ended() ? error : step.outcome.error;
    return last.is_some() ? shorten_error_text(error_with_details(*last)) : String();
}

std::int64_t StoredWorkflow::due_time() const
{
    if (!is_live()) {
        return joiners.is_empty() ? 0 : ended_at;
    }
    return is_paused() ? stuck->retry_at : step.due_at;
}

// After a failover that loses commits, another step can get the same counter.
String StoredWorkflow::step_id() const
{
    return String(fmt::format("{:x}{:016x}-{}-{}", started_at, run, counter, step.name.view()));
}

// Unlike `counter`, the count does not depend on how often other steps have run. Unlike `run`, the
// post's id survives the loss of the commit of `Start`. The key and the input cannot name a run,
// because a service would then ignore the effects of a run that is repeated on purpose.
String StoredWorkflow::effect_id() const
{
    Option<std::int64_t> const count = effect_counts.get(step.name);
    if (count.is_none()) {
        return step_id();
    }
    std::string const name =
        start_post.is_empty() ? fmt::format("{:x}-{:016x}", started_at, run) : start_post.to_std();
    return String(fmt::format("{}-{}-{}", name, *count, step.name.view()));
}

void StoredWorkflow::leave_step(std::int64_t now)
{
    StoredStep const left = std::exchange(step, {});
    stuck.reset();
    if (left.kind == StepKind::start) {
        return;
    }
    FieldCursor kept(history.view());
    if (counter > max_past_steps) {
        kept.next();
    }
    // The clocks of nodes may differ.
    PastStep past{left.shown_name(),
                  left.kind,
                  left.is_deferred,
                  std::max(left.entered_at, started_at),
                  std::max<std::int64_t>(now - left.entered_at, 0),
                  left.attempts};
    if (left.outcome.error.is_some()) {
        past.error = shorten_error_text(left.outcome.error->name().view());
    }
    std::string const bytes = std::string(kept.rest()) + encode(past).unwrap();
    history = Bytes(std::string_view(bytes));
}

std::vector<PastStep> StoredWorkflow::past_steps() const
{
    std::vector<PastStep> steps;
    for (FieldCursor cursor(history.view()); auto const past = cursor.next();) {
        steps.push_back(decode_record<PastStep>(past->bytes).unwrap_or(PastStep()));
    }
    return steps;
}

std::string_view name_of_step_kind(StepKind kind)
{
    constexpr std::array<std::string_view, 6> names{"start", "run",   "ask",
                                                    "sleep", "until", "join"};
    auto const index = static_cast<std::size_t>(kind);
    return index < names.size() ? names[index] : "unknown";
}

String shorten_error_text(std::string_view text)
{
    if (text.size() <= max_error_text_bytes) {
        return String(text);
    }
    return String(fmt::format("{}…", whole_characters(text, max_error_text_bytes)));
}

std::int64_t WorkflowField::due_time() const
{
    return earliest_due_time(stored_.due_time(),
                             stored_.has_untested_condition() ? stored_.step.untested_since : 0);
}

void WorkflowField::write(StateWriter& writer) const
{
    if (!is_empty()) {
        writer.write_field(StoredWorkflow::tag, stored_);
    }
}

void WorkflowField::show(StateParts& parts) const
{
    if (!is_empty()) {
        parts.show(StoredWorkflow::tag, stored_);
    }
}

void WorkflowField::roll_back(StateReader& written)
{
    Option<StoredWorkflow> found;
    written.read_hidden_field(StoredWorkflow::tag, found);
    stored_ = std::move(found).unwrap_or(StoredWorkflow());
    is_changed_ = false;
    ++resets;
}

// The joiners go on waiting, as they would have before `Start`.
void WorkflowField::erase()
{
    StoredWorkflow const erased = std::exchange(stored_, {});
    stored_.joiners = erased.joiners;
    is_changed_ = !is_empty();
    ++resets;
}

// -- fitting the frame to this version

namespace {

std::string_view content_of_field(std::string_view record, std::uint32_t tag)
{
    return find_encoded_field(record, tag).content.value_or("");
}

bool has_foreign_variables(std::string_view state)
{
    std::string_view const map = content_of_field(content_of_field(state, StoredWorkflow::tag),
                                                  field_tag(StoredWorkflow::foreign_key));
    return !map.empty() && !encoded_elements(map).empty();
}

// Implements `fit_frame` for one row.
class FrameFitter {
public:
    FrameFitter(StateTypes const& types, RowReceiver const& receiver, Layout stored)
        : own_frame_(LayoutType(types.fields).member(StateTypes::frame_tag)), receiver_(receiver),
          initial_fields_(receiver.encode ? receiver.encode() : std::string()),
          stored_(std::move(stored))
    {
        readable_.root = readable_.add(LayoutForm::record);
    }

    StoreRow run(StoreRow row, StoredWorkflow workflow)
    {
        std::string_view const frame = content_of_field(row.bytes, StateTypes::frame_tag);
        HashMap<String, StoredVariable> const foreign = std::exchange(workflow.foreign, {});
        for (Set<String> const& names : {workflow.variables, workflow.set_aside}) {
            for (String const& name : names) {
                std::uint32_t const tag = field_tag(name.view());
                StoredVariable const variable =
                    foreign.get(name).unwrap_or(variable_in_frame(frame, tag));
                if (variable.field.view().empty()) {
                    workflow.variables.remove(name);
                } else if (!try_take(tag, variable)) {
                    workflow.foreign.set(name, variable);
                }
            }
        }
        row.bytes = fitted_bytes(row.bytes, workflow);
        row.layout = fitted_layout();
        return row;
    }

private:
    StoredVariable variable_in_frame(std::string_view frame, std::uint32_t tag) const
    {
        LayoutType const type = LayoutType(stored_).member(StateTypes::frame_tag).member(tag);
        return {Bytes(find_encoded_field(frame, tag).bytes),
                Bytes(std::string_view(merge_layouts(type, type).encoded()))};
    }

    bool try_take(std::uint32_t tag, StoredVariable const& variable)
    {
        std::optional<Layout> const layout = Layout::decode(variable.layout.view());
        if (!layout || !own_frame_.has_member(tag) ||
            find_conflict(*layout, own_frame_.member(tag), LayoutUse::state)) {
            return false;
        }
        std::string fields;
        append_counted_field(fields, StateTypes::frame_tag, variable.field.view());
        if (receiver_.decode && !receiver_.decode(fields)) {
            return false;
        }
        taken_[tag] = variable.field.view();
        Layout::Id const type = readable_.add_copy(*layout);
        readable_.members_of(readable_.root).push_back({tag, type});
        return true;
    }

    std::string fitted_bytes(std::string_view state, StoredWorkflow const& workflow) const
    {
        std::string frame;
        std::string_view const initial = content_of_field(initial_fields_, StateTypes::frame_tag);
        for (Layout::Member const& member : own_frame_.members()) {
            auto const taken = taken_.find(member.tag);
            frame += taken != taken_.end() ? std::string_view(taken->second)
                                           : find_encoded_field(initial, member.tag).bytes;
        }
        std::string bytes;
        FieldCursor fields(state);
        while (auto const field = fields.next()) {
            if (field->tag == StateTypes::frame_tag) {
                append_counted_field(bytes, field->tag, frame);
            } else if (field->tag == StoredWorkflow::tag) {
                StateWriter writer;
                writer.write_field(field->tag, workflow);
                bytes += writer.bytes();
            } else {
                bytes += field->bytes;
            }
        }
        return bytes.append(fields.rest());
    }

    // The frame gets the program's types, and keeps those of the unknown fields inside variables.
    std::string fitted_layout()
    {
        if (LayoutType(stored_).has_member(StateTypes::frame_tag)) {
            Layout::Id const frame = stored_.add_copy(merge_layouts(own_frame_, readable_));
            std::ranges::find(stored_.members_of(stored_.root), StateTypes::frame_tag,
                              &Layout::Member::tag)
                ->type = frame;
        }
        return merge_layouts(stored_, stored_).encoded();
    }

    LayoutType const own_frame_;
    RowReceiver const& receiver_;
    std::string const initial_fields_;
    Layout stored_;
    Layout readable_;                            // a record with the stored types of `taken_`
    std::map<std::uint32_t, std::string> taken_; // the encoded variables that the program can read
};

} // namespace

std::optional<StoreRow> fit_frame(StoreRow const& row, StateTypes const& types,
                                  RowReceiver const& receiver)
{
    if (!types.is_workflow ||
        (row.layout == types.encoded_fields && !has_foreign_variables(row.bytes))) {
        return std::nullopt;
    }
    std::optional<Layout> stored = Layout::decode(row.layout);
    Option<StoredWorkflow> workflow;
    StateReader hidden(std::string_view(row.bytes), Unknown::skip);
    hidden.read_hidden_field(StoredWorkflow::tag, workflow);
    if (!stored || hidden.failed()) {
        return std::nullopt;
    }
    return FrameFitter(types, receiver, *std::move(stored))
        .run(row, std::move(workflow).unwrap_or(StoredWorkflow()));
}

// -- JSON for the tools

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

// The admin port sends this message. It is defined here, so that the admin port needs only this
// file of the library; see CMakeLists.txt.
janus::WireMessage const janus::type_info<janus::detail::WorkflowCommand>::wire =
    janus::wire_message<janus::detail::WorkflowCommand>();
