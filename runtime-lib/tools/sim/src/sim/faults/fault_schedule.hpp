#pragma once
// A fault schedule is a plain list of the faults that a run injects. Each fault has its own seed,
// so any fault can be omitted without changing the choices that the others make.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <janus/values/time_values.hpp>

#include "sim/faults/fault_table.hpp"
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

} // namespace janus::detail
