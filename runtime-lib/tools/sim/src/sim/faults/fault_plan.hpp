#pragma once
// A FaultPlan states exactly which faults a run gets, so that the run can be repeated with fewer of
// them. Its text is the value of `--inject`.

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "sim/faults/fault_schedule.hpp"

namespace janus::detail {

struct FaultPlan {
    FaultKinds kinds; ///< the armed kinds, which include those of all scheduled faults
    FaultSchedule schedule;

    /// Parses a text that `to_text` has written. Returns nothing if the text is invalid.
    static std::optional<FaultPlan> parse(std::string_view text);
    /// Returns a list such as `store,crash@120ms:4711`, or `none`. A scheduled fault is written as
    /// its kind, its time and its seed, or like `crash@handler4711:2` with its site and its visit.
    std::string to_text() const;
    /// Returns the armed kinds that have no scheduled fault.
    std::vector<FaultKind const*> unscheduled_kinds() const;
    /// Counts the scheduled faults and the unscheduled kinds.
    std::size_t size() const { return schedule.size() + unscheduled_kinds().size(); }
};

/// The experiments that `shrink` may make.
struct ShrinkTrials {
    /// Returns whether the run still fails in the same way with this plan.
    std::function<bool(FaultPlan const&)> fails;
    /// Returns a new plan for these kinds, which differs for each number.
    std::function<FaultPlan(FaultKinds const&, std::uint64_t number)> replan;
};

/// Returns a plan for which `trials.fails` is true, as it must be for `plan`, and from which no
/// fault and no kind can be omitted.
FaultPlan shrink(FaultPlan plan, ShrinkTrials const& trials);

} // namespace janus::detail
