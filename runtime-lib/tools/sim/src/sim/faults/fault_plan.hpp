#pragma once
// The faults of one simulated run: the schedule that its seed generates, and the plan with which
// `--inject` repeats the run with fewer faults.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <janus/values/time_values.hpp>

#include "sim/faults/sim_faults.hpp"

namespace janus::detail {

/// A moment in the work of the HTTP handlers, at which `HandlerCrashes` can end them. A site stands
/// for the same moment in all requests of one shape, such as the reply to their second `ask`.
struct HandlerStep {
    std::uint64_t site = 0;
    std::uint64_t visit = 0; ///< 1 for the first time that a handler passes the site

    friend bool operator==(HandlerStep, HandlerStep) = default;
};

/// The number of visits to each site.
using StepCounts = std::map<std::uint64_t, std::uint64_t>;

struct ScheduledFault {
    Duration time; ///< counted from the moment at which the cluster has formed
    FaultKind const* kind = nullptr;
    std::uint64_t seed = 0; ///< determines the fault's victims and its length
    /// Is set for a crash of the HTTP handlers, which has neither a time nor a seed.
    std::optional<HandlerStep> step = {};
};

/// A fault schedule is a plain list of the faults that a run injects. Each fault has its own seed,
/// so any fault can be omitted without changing the choices that the others make.
using FaultSchedule = std::vector<ScheduledFault>;

/// Records what a scheduled fault did.
struct InjectedFault {
    Duration time; ///< on the world's clock
    FaultKind const* kind = nullptr;
    std::string description;
};

/// Plans the faults of the scheduled kinds in `armed`, in the order of their times. The faults of
/// one kind do not depend on which other kinds are armed. All faults begin within 30 s, so that the
/// run eventually settles.
FaultSchedule plan_faults(FaultKinds const& armed, std::uint64_t seed);

/// Plans faults for a program that handles messages at `busy_times` when it is undisturbed. Most
/// faults fall close to those times, so that they hit work in progress however short the run is.
FaultSchedule aim_faults(FaultKinds const& armed, std::uint64_t seed,
                         std::vector<Duration> const& busy_times);

/// Plans crashes of the HTTP handlers, for a program whose undisturbed run has these `counts`. Each
/// site is equally likely, so that a rare kind of request is hit as often as a frequent one.
FaultSchedule aim_handler_crashes(std::uint64_t seed, StepCounts const& counts);

/// A FaultPlan states exactly which faults a run gets, so that the run can be repeated with fewer
/// of them. Its text is the value of `--inject`.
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
