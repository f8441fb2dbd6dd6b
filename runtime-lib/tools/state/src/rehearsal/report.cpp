#include "report.hpp"

#include <algorithm>
#include <iostream>

#include <fmt/format.h>

namespace janus::tool {

namespace {

std::string_view advice_for_upgrade(DefectKind kind)
{
    switch (kind) {
    case DefectKind::failed_test:
        return "`janusc test --sim` shows the events before the failure";
    case DefectKind::ended_process:
        return "look for an endless loop, `exit` or C++ code in the grains' hooks and handlers";
    case DefectKind::schema:
        return "`janusc schema diff` lists all differences between the versions";
    case DefectKind::unreadable_grain:
        return "keep the stored type, or raise @revision and write a `migrate` for every value";
    case DefectKind::missing_grain:
        return "keep the type of the key, and mark a renamed grain with @name(\"its stored name\")";
    case DefectKind::lost_value:
        return "keep the field, or mark its new name with @was(\"the old name\")";
    case DefectKind::changed_value:
        return "keep the field's type and default, or convert it in a `migrate`";
    case DefectKind::crash:
        return "the new code must cope with the state and the posts that the old version stores";
    case DefectKind::unreadable_post:
        return "keep the receiver's @name, mark a renamed case with @was, give new fields defaults";
    case DefectKind::stranded_post:
        return "keep the sender and the receiver working until `janusc state outbox ls` is empty";
    case DefectKind::returned_post:
    case DefectKind::dead_post:
        return "keep the handler and `on_returned` for one more release after the last such post";
    case DefectKind::repeated_post:
        return "keep the stored names of the sender and the receiver with @name";
    case DefectKind::changed_effect:
        return "pending posts have the old meaning, so add a new case for the new one";
    case DefectKind::stuck_reminder:
    case DefectKind::idle_reminder:
        return "keep handling the reminder in `on_reminder`, under the name that is stored";
    case DefectKind::refused_change:
        return "keep the field, or raise @revision and drop it in a `migrate`";
    case DefectKind::stranded_workflow:
        return "`janusc schema diff` says how to keep the step or the variable";
    case DefectKind::stuck_workflow:
        return "the code after each step must cope with the variables that the old version has set";
    case DefectKind::changed_outcome:
        return "change the code before a step and the code after it in separate releases";
    case DefectKind::forgotten_key:
        return "a client's retry must be the same message; add a case instead of changing this one";
    }
    return {};
}

std::string_view advice_for_rollback(DefectKind kind)
{
    switch (kind) {
    case DefectKind::missing_grain:
    case DefectKind::repeated_post:
        return "rename a grain with @name(\"its stored name\"), so that both versions use one row";
    case DefectKind::lost_value:
    case DefectKind::changed_value:
        return "give a field a new name when its meaning changes; keep a renamed grain's @name";
    case DefectKind::ended_process:
    case DefectKind::changed_outcome:
        return advice_for_upgrade(kind);
    case DefectKind::refused_change:
        return "keep the new data in a new variable, or roll back to a version that declares it";
    default:
        return "first release a version that understands the new data without writing it";
    }
}

} // namespace

bool Report::Finding::is_refusal() const
{
    using enum DefectKind;
    return direction == Direction::rollback &&
           (first.kind == unreadable_grain || first.kind == unreadable_post ||
            first.kind == stranded_post || first.kind == stuck_reminder ||
            first.kind == forgotten_key || first.kind == stuck_workflow ||
            first.kind == refused_change);
}

bool Report::add(Direction direction, Defect const& defect, std::string const& origin)
{
    auto same = std::ranges::find_if(findings_, [&](Finding const& one) {
        return one.direction == direction && one.first.kind == defect.kind &&
               one.first.place == defect.place;
    });
    if (same == findings_.end()) {
        same = findings_.insert(same, {direction, defect, origin});
    }
    if (same->origin == origin) {
        ++same->count;
    }
    return !is_accepted(*same);
}

void Report::note(std::string const& subject, std::string text)
{
    notes_.try_emplace(subject, std::move(text));
}

bool Report::has_finding_at(std::string const& place) const
{
    return std::ranges::any_of(findings_, [&](Finding const& one) {
        return one.first.place == place && one.direction == Direction::upgrade;
    });
}

bool Report::is_accepted(Finding const& finding) const
{
    // To accept the review of a step is not to accept that a rollback stops there.
    bool const stops_workflow =
        finding.is_refusal() && std::ranges::any_of(findings_, [&](Finding const& other) {
            return !other.first.workflow.empty() && other.first.place == finding.first.place;
        });
    return std::ranges::any_of(accepted_, [&](std::string const& word) {
        if (word == no_rollback_word) {
            return finding.is_refusal();
        }
        return !stops_workflow && !word.empty() &&
               (word == finding.first.place || word == finding.first.workflow);
    });
}

bool Report::fails_upgrade() const
{
    return std::ranges::any_of(findings_, [&](Finding const& one) {
        return one.direction == Direction::upgrade && !is_accepted(one);
    });
}

void Report::print(Finding const& finding) const
{
    Defect const& defect = finding.first;
    bool const is_upgrade = finding.direction == Direction::upgrade;
    std::cout << fmt::format(
        "{}  {}: {}{}\n", is_accepted(finding) ? "accepted" : "FAIL",
        is_upgrade             ? "upgrade"
        : finding.is_refusal() ? "no rollback"
                               : "rollback",
        defect.text, finding.count > 1 ? fmt::format(" (and {} more)", finding.count - 1) : "");
    if (is_accepted(finding)) {
        return;
    }
    std::cout << fmt::format("    found {}\n    help: {}\n", finding.origin,
                             is_upgrade ? advice_for_upgrade(defect.kind)
                                        : advice_for_rollback(defect.kind));
    if (finding.is_refusal()) {
        std::cout << "    if you will not roll back: --accept " << no_rollback_word << '\n';
    } else if (!defect.place.empty()) {
        std::cout << fmt::format("    if this is intended: --accept {0}{1}{0}\n",
                                 defect.place.find_first_of("[ ") == std::string::npos ? "" : "'",
                                 defect.place);
    }
}

std::string_view Report::verdict() const
{
    if (fails_upgrade()) {
        return "the upgrade is not safe";
    }
    if (std::ranges::any_of(findings_, [&](Finding const& one) {
            return !is_accepted(one) && !one.is_refusal();
        })) {
        return "the upgrade passed, but a rollback would do damage";
    }
    if (std::ranges::any_of(findings_, &Finding::is_refusal)) {
        return "the upgrade passed, but the old version refuses what the new one stores";
    }
    return findings_.empty() ? "the upgrade and the rollback passed"
                             : "the upgrade and the rollback passed, except for what you accept";
}

// While the upgrade fails, the defects of the rollback are mostly its mirror images.
int Report::print() const
{
    for (auto const& entry : notes_) {
        std::cout << "note  " << entry.second << '\n';
    }
    for (Finding const& finding : findings_) {
        if (finding.direction == Direction::upgrade || !fails_upgrade()) {
            print(finding);
        }
    }
    std::cout << fmt::format("handovers: {}, grains: {}, pending posts: {}, reminders: {}, calls "
                             "with a key: {}, outcomes of workflows: {}\n{}\n",
                             totals.handovers, totals.grains, totals.posts, totals.reminders,
                             totals.calls, totals.outcomes, verdict());
    return std::ranges::all_of(findings_, [&](Finding const& one) { return is_accepted(one); }) ? 0
                                                                                                : 1;
}

} // namespace janus::tool
