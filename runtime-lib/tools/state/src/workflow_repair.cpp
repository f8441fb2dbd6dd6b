#include "workflow_repair.hpp"

#include <fmt/format.h>

#include "codec/change_log.hpp"
#include "commands.hpp"
#include "delivery/post_state.hpp"
#include "workflows/join_notice.hpp"
#include "workflows/stored_workflow.hpp"

namespace janus::tool {

namespace {

using detail::StoredWorkflow;

StoredWorkflow workflow_in(StoreRow const& row)
{
    Option<StoredWorkflow> workflow;
    StateReader(row.bytes, Unknown::skip).read_field(StoredWorkflow::tag, workflow);
    return std::move(workflow).unwrap_or(StoredWorkflow());
}

bool waits_for_grain(StoredWorkflow const& workflow)
{
    return workflow.is_at(StepKind::ask, detail::StepPhase::in_flight) ||
           workflow.is_at(StepKind::join, detail::StepPhase::waiting);
}

} // namespace

void require_restorable_step(StoreRow const& present, StoreRow const& dumped)
{
    StoredWorkflow const former = workflow_in(dumped);
    StoredWorkflow const current = workflow_in(present);
    if (waits_for_grain(former) &&
        !(waits_for_grain(current) && current.step_id() == former.step_id() &&
          current.step.call == former.step.call)) {
        throw Problem(fmt::format(
            "in this dump the workflow waits at the step '{}' for another grain, which may have "
            "replied since and would not reply again; use another dump, or `rm` to reset it",
            former.step.name.view()));
    }
}

void carry_over_joiners(StoreRow const& replaced, StoreRow& restored)
{
    auto const joiners = workflow_in(replaced).joiners;
    if (joiners.is_empty()) {
        return;
    }
    StoredWorkflow workflow = workflow_in(restored);
    workflow.joiners = joiners;
    StateWriter writer;
    writer.write_field(StoredWorkflow::tag, workflow);
    if (!restored.has_fields() ||
        !detail::try_replace_field(restored.bytes, StoredWorkflow::tag, writer.take())) {
        throw Problem("another workflow waits for this one, which has no state in this dump; use "
                      "another dump, or `rm` to reset it");
    }
    restored.next_reminder = restored.next_reminder.or_earlier(RowTime(workflow.due_time()));
}

void dismiss_joiners(StoreRow const& removed, Option<detail::StoredPosts>& posts, Timestamp now)
{
    for (auto const joiners = workflow_in(removed).joiners; auto const& [parent, step] : joiners) {
        detail::PostState state(posts.unwrap_or(detail::StoredPosts()));
        state.add(detail::JoinNotice::of_removed_child(parent, step), now);
        posts = state.stored();
    }
}

} // namespace janus::tool
