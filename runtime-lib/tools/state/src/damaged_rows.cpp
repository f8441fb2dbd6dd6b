#include "damaged_rows.hpp"

#include <map>

#include <fmt/format.h>

#include "codec/change_log.hpp"
#include "delivery/stored_posts.hpp"
#include "workflows/stored_workflow.hpp"

namespace janus::tool {

// -- finding damaged rows

namespace {

using Visitor = std::function<void(StoreKey const&, StoreRow const&)>;

// Reads a store whose indexes cannot be trusted. The checksum of a row covers its key, so each row
// that a scan finds proves itself.
class Rescue {
public:
    Rescue(Command const& command, std::ostream& report) : command_(command), report_(report) {}

    void add(detail::StoreDamage const& damage)
    {
        if (damage.key) {
            damaged_rows_.try_emplace(*damage.key, damage.text);
            return;
        }
        ++damaged_parts_;
        report_ << (command_.as_json ? text_of({{"problem", damage.text}}) : damage.text) << '\n';
    }

    std::size_t run(UnusableRows unusable, Visitor const& visit)
    {
        try {
            command_.store.scan([&](StoreKey const& key, StoreRow row) {
                if (!is_new_and_intact(key, row)) {
                    return;
                }
                if (unusable == UnusableRows::skip) {
                    visit_if_usable(key, visit);
                    return;
                }
                if (auto const named = damaged_rows_.find(key); named != damaged_rows_.end()) {
                    named->second += "; its state was rescued";
                }
                visit(key, row);
            });
        } catch (StoreError const& error) {
            add({fmt::format("not all rows could be read: {}", error.what())});
        }
        for (auto const& [key, text] : damaged_rows_) {
            report_damage(command_, report_, key, text);
        }
        return damaged_parts_ + damaged_rows_.size();
    }

private:
    // Returns false for an erased row too.
    bool is_new_and_intact(StoreKey const& key, StoreRow& row)
    {
        if (!fold_and_verify(key, row)) {
            add({describe_damage(row), key});
            return false;
        }
        auto const [first, is_new] = checksums_.try_emplace(key, row.checksum);
        if (first->second != row.checksum) {
            damaged_rows_[key] = "it has two rows, and the one that was read may be the wrong one";
        }
        return is_new && row.has_state;
    }

    void visit_if_usable(StoreKey const& key, Visitor const& visit)
    {
        if (damaged_rows_.contains(key)) {
            return;
        }
        LoadResult const found = command_.store.read(OpenStore::Keys(&key, 1))[0];
        if (found.status != StoreStatus::done) {
            add({found.failure.text, key});
        } else if (found.row.has_state) {
            visit(key, found.row);
        }
    }

    Command const& command_;
    std::ostream& report_;
    std::size_t damaged_parts_ = 0;
    std::map<StoreKey, std::string> damaged_rows_;
    std::map<StoreKey, std::uint64_t> checksums_; // of the intact rows so far
};

} // namespace

json::value json_of_damaged_key(Command const& command, StoreKey const& key)
try {
    return json_of_row_key(command, command.store.schema_of(key.type), key);
} catch (Problem const&) {
    return "(a key that cannot be decoded)";
}

void report_damage(Command const& command, std::ostream& report, StoreKey const& key,
                   std::string const& problem)
{
    json::value const parts = json_of_damaged_key(command, key);
    report << (command.as_json ? text_of({{"type", key.type}, {"key", parts}, {"problem", problem}})
                               : fmt::format("{} {}: {}", key.type, text_of(parts), problem))
           << '\n';
}

std::size_t rescue_rows(Command const& command, std::ostream& report, UnusableRows unusable,
                        std::span<detail::StoreDamage const> found, Visitor const& visit)
{
    Rescue rescue(command, report);
    for (detail::StoreDamage const& damage : found) {
        rescue.add(damage);
    }
    return rescue.run(unusable, visit);
}

// -- repairing the row of a workflow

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
