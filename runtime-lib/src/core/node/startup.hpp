#pragma once
// The runtime's side of <janus/detail/node/startup.hpp>. The state belongs to the process, which
// runs only one `main`. Any thread may use it.

#include <janus/detail/node/startup.hpp>

namespace janus::detail {

class Runtime;

/// Limits the time for which recovered work is held back, while the object exists. That is while
/// `main` runs, because a `main` that has ended early must not release any work.
class MainTimeLimit {
public:
    explicit MainTimeLimit(Runtime& runtime);
    MainTimeLimit(MainTimeLimit const&) = delete;
    MainTimeLimit& operator=(MainTimeLimit const&) = delete;
    ~MainTimeLimit();
};

/// Returns true while recovered work must wait for `main`, and logs a long wait. The end of the
/// wait wakes no cell.
bool poll_wait_for_main(Runtime& runtime);

} // namespace janus::detail
