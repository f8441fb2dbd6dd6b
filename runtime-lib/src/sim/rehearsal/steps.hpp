#pragma once
// The side of a rehearsal that runs in the program. Each step leaves its simulated world running,
// as a killed process would, so its process must exit without running destructors.

#include "sim/rehearsal/step.hpp"
#include "sim/simulate.hpp"

namespace janus::detail::rehearsal {

/// Runs the step that the open file `descriptor` requests, and replaces the file's content with the
/// result. Returns the exit code.
int serve_step(int descriptor, SimSettings const& settings, Options const& options,
               std::vector<ProgramJob> const& jobs);

StepResult record_test(ProgramJob const& job, std::uint64_t seed, SimSettings const& settings,
                       Options const& options);
StepResult load_grains(Snapshot const& snapshot, std::uint64_t seed, Options const& options);
StepResult finish_work(Snapshot const& snapshot, std::uint64_t seed, Options const& options);
StepResult write_script(ProgramJob const& job, SimSettings const& settings, Options const& options);
/// `job` is this version's test with the title of the script, or null if there is none.
StepResult replay_script(StepRequest const& request, Snapshot const& snapshot,
                         ProgramJob const* job, Options const& options);

} // namespace janus::detail::rehearsal
