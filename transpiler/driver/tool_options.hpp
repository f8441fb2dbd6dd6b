#pragma once
//! The command lines of `state`, `schema`, `cluster` and `cert`, which a tool of the runtime obeys.

#include "driver/command_line.hpp"

#include <CLI/CLI.hpp>

namespace janus::driver {

/// `format` becomes "json" with `--json`.
void add_tools(CLI::App& app, CommandLine& line, std::string& format);

} // namespace janus::driver
