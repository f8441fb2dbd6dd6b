#include "workflows/stored_workflow.hpp"

#include <fmt/format.h>

#include "codec/encoded_fields.hpp"
#include "values/error_text.hpp"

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
    std::size_t size = max_error_text_bytes;
    while (size > 0 && (text[size] & 0xc0) == 0x80) { // inside a character
        --size;
    }
    return String(fmt::format("{}…", text.substr(0, size)));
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

} // namespace janus::detail
