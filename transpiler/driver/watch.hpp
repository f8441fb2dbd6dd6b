//! `--watch`: builds and starts a program again whenever one of its files has changed. The old one
//! runs on until the new one is built, and has ended before that starts. Linux only, driver only.
#pragma once

#include "driver/prepare_program.hpp"

#include <functional>

namespace janus::driver {

/// `start` is called in a child process and becomes the program, or gives an exit code. Comes back
/// after SIGINT, SIGTERM or SIGHUP, when the program has ended too.
int watch(std::function<PreparedProgram()> const& prepare,
          std::function<int(Executable const&)> const& start);

} // namespace janus::driver
