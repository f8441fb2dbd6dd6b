//! Writes the clients of a program's exposed grains: on request, and for each build of a project.
#pragma once

#include "driver/command_line.hpp"

namespace janus::driver {

/// Implements `janusc api`.
int api_command(CommandLine const& line);

/// Brings the files that `clients` in janus.toml names up to date. Replaces only files that janusc
/// has written. If that fails, prints the reason and returns false.
bool write_clients(CommandLine const& line);

} // namespace janus::driver
