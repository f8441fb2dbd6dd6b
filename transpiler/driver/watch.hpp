//! Implements `--watch`, which rebuilds and restarts a program whenever one of its files changes.
//! The old process keeps running during the build, and exits before the new process starts.
#pragma once

#include "driver/prepare_program.hpp"

#include <functional>

namespace janus::driver {

/// Calls `prepare` after each change, and then `start` in a child process. `start` must exec the
/// program or return an exit code. `rescan` updates the list of files that `prepare` starts from,
/// and returns whether that list has changed. Returns after SIGINT, SIGTERM or SIGHUP, once the
/// program has exited too.
int watch(std::function<PreparedProgram()> const& prepare,
          std::function<int(Executable const&)> const& start, std::function<bool()> const& rescan);

} // namespace janus::driver
