//! `janusc test --upgrade-from`, which builds two versions of a program and lets `janus-state`
//! rehearse the change between them.
#pragma once

#include "driver/command_line.hpp"

namespace janus::driver {

/// Returns the exit code. No project has been applied to `line`, because each version has its own.
int rehearse_command(CommandLine const& line);

} // namespace janus::driver
