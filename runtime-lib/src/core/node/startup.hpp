#pragma once
// The runtime's side of <janus/detail/node/startup.hpp>. The state belongs to the process, which
// runs only one `main`. Any thread may use it.

#include <janus/detail/node/startup.hpp>

namespace janus::detail {

class Runtime;

/// Exists while `main` runs. A `main` that has ended early must not release any work.
class RunningMain {
public:
    explicit RunningMain(Runtime& runtime);
    RunningMain(RunningMain const&) = delete;
    RunningMain& operator=(RunningMain const&) = delete;
    ~RunningMain();
};

/// Returns true while recovered work must wait for `main`, and logs a long wait. The end of the
/// wait wakes no cell.
bool poll_wait_for_main(Runtime& runtime);

} // namespace janus::detail
