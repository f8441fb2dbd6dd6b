#pragma once
// Forked copies of this process: those that the simulator makes, and those of a host program.

#include <functional>
#include <optional>
#include <string>

#include <janus/values/time_values.hpp>

namespace janus::detail {

struct ForkedResult {
    std::optional<std::string> value; // what the function returned, unless the child ended earlier
    std::string abnormal_end;         // the cause, unless the child exited with code 0
    bool has_timed_out = false;
};

// Runs a function in a forked copy of this process, which must be single-threaded, and waits for
// it. The child is killed after `limit`. It exits without running destructors.
ForkedResult run_forked(std::function<std::string()> const& function, Duration limit);

/// Returns a number that is higher in a forked child than in its parent. Any thread may call it.
unsigned fork_depth() noexcept;

/// Makes a forked child close the descriptor, so that a lock or a port is free as soon as this
/// process has ended. Call `forget_close_on_fork` before closing a file. A socket may simply be
/// closed, because the child recognises that the number now belongs to something else.
void close_on_fork(int fd);
void forget_close_on_fork(int fd);

} // namespace janus::detail
