#pragma once
// Implements `--sim`, which runs a program's tests, or else its main, once for each seed. Each run
// uses one thread, virtual time and a schedule that the seed determines.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <janus/options.hpp>
#include <janus/system.hpp>

#include "program/job_runner.hpp"

namespace janus::detail {

inline constexpr Duration default_sim_time = minutes(10);

struct SimSettings {
    bool on = false;
    std::uint64_t seeds = 100;
    std::uint64_t first_seed = 1;
    bool one_seed = false;
    std::size_t nodes = 1;
    std::string faults = "none";
    std::string inject; // a FaultPlan, which replaces `faults` unless it is empty
    std::string events; // the selection of a SimHistory
    Duration time = default_sim_time;
    std::string filter; // has selected the tests, and is repeated in the command of a report
    /// The files given to janusc, for the command that reproduces a failure. The string is empty
    /// for a project, and absent if janusc did not start the program.
    std::optional<std::string> repeat_as;
    std::vector<std::string> setting_flags; // the program's settings, for that command too
    /// The socket over which a rehearsal requests its steps, which replace the seeds.
    std::optional<int> rehearsal_step;
};

/// Returns the exit code: 0 if all seeds passed, 1 if one failed, and 2 if the program calls
/// functions that cannot be simulated.
int simulate(SimSettings const& settings, Options const& options,
             std::vector<ProgramJob> const& jobs);

} // namespace janus::detail
