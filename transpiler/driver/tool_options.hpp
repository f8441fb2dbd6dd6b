//! The command lines of the commands that build no program, such as `new`, `state` and `cluster`.
#pragma once

#include "driver/command_line.hpp"

#include <CLI/CLI.hpp>

namespace janus::driver {

/// Adds these commands to `app`, which must already have the commands that build programs. Their
/// option `--json` sets `format` to "json".
void add_tools(CLI::App& app, CommandLine& line, std::string& format);

} // namespace janus::driver
