#pragma once
// Runs a program's jobs with one seed, each in a simulated world of its own.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/faults/fault_plan.hpp"
#include "sim/simulate.hpp"

namespace janus::detail {

/// Describes one run of a program's jobs.
struct SimRun {
    enum class Detail {
        none,    ///< only finds out whether the run fails
        history, ///< also describes the events before a failure
        output,  ///< also shows the program's output and log
    };

    SimSettings const* settings = nullptr;
    Options const* options = nullptr;
    std::vector<ProgramJob> jobs;
    std::uint64_t seed = 0;
    std::optional<FaultPlan> plan; ///< if empty, the seed chooses from `settings->faults`
    Detail detail = Detail::none;
};

struct SimFailure {
    std::size_t job = 0; ///< an index into `SimRun::jobs`
    std::string text;
    std::string place;
    FaultPlan plan;      ///< the faults of the failed job
    std::string details; ///< lines that list the faults and the last events
};

struct SimOutcome {
    std::uint64_t digest = 0;
    std::uint64_t turns = 0;
    std::optional<SimFailure> failure;
    /// Says why the process ended without a result, and is empty if it has one.
    std::string abnormal_end;
};

/// Runs the jobs on this thread until one fails. After a failure the process must exit without
/// running destructors, because the failed world cannot be shut down.
SimOutcome run_in_this_process(SimRun const& run);

/// Runs the jobs in a child process, so that no state is left over for the next run.
SimOutcome run_in_child_process(SimRun const& run);

/// Plans the faults of the `armed` kinds for one job. The job is rehearsed without scheduled faults
/// in a child process, so that most faults can be placed where the program is busy.
FaultPlan plan_for_job(SimRun const& run, ProgramJob const& job, FaultKinds const& armed,
                       std::uint64_t schedule_seed);

} // namespace janus::detail
