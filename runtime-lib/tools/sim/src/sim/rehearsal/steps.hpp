#pragma once
// The side of a rehearsal that runs in the program. Each step leaves its simulated world running,
// as a killed process would, so its process must exit without running destructors.

#include "sim/rehearsal/step.hpp"
#include "sim/simulate.hpp"

namespace janus::detail::rehearsal {

/// Runs each step that is requested over `socket` in a forked process, and replies with its result,
/// until the socket is closed. Returns the exit code.
int serve_steps(int socket, SimSettings const& settings, Options const& options,
                std::vector<ProgramJob> const& jobs);

/// These three run the steps `work`, `script` and `replay`.
StepResult finish_work(Snapshot const& snapshot, std::uint64_t seed, Options const& options);
StepResult write_script(ProgramJob const& job, SimSettings const& settings, Options const& options);
/// `job` is this version's test with the title of the script, or null if there is none.
StepResult replay_script(StepRequest const& request, Snapshot const& snapshot,
                         ProgramJob const* job, Options const& options);

} // namespace janus::detail::rehearsal
