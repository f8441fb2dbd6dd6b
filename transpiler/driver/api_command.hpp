//! Writes the clients of a program's exposed grains: on request, and for each build of a project.
#pragma once

#include "driver/command_line.hpp"

namespace janus::driver {

struct Result;

/// Implements `janusc api`.
int api_command(CommandLine const& line);

/// Brings the files that `clients` in janus.toml names up to date. Replaces only files that janusc
/// has written. If that fails, prints the reason and returns false. `compiled` is the program
/// without errors, or null if the caller has not compiled it.
bool write_clients(CommandLine const& line, Result const* compiled);

} // namespace janus::driver
