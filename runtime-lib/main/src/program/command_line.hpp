#pragma once
// Reads the command line of a built program, including options that only some programs have. Call
// these functions before any thread starts.

#include <functional>
#include <string>

#include <janus/options.hpp>

#include "program/settings.hpp"

namespace janus::detail {

// Returns the last component of `argv[0]`.
std::string program_name(int argc, char const* const* argv);

// Works like Options::from_command_line, but lets `describe_more` add further options.
Options read_command_line(int argc, char const* const* argv, std::string program,
                          SettingOptions& settings,
                          std::function<void(CLI::App&)> const& describe_more);

} // namespace janus::detail
