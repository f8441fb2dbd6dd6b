//! The commands of janusc. Each prints its diagnostics on standard error and gives the exit code.
#pragma once

#include "driver/building/build_cache.hpp"
#include "driver/command_line.hpp"
#include "driver/compile.hpp"

namespace janus::driver {

int compile_command(CommandLine const& line);
int check_command(CommandLine const& line);
int emit_command(CommandLine const& line);
/// Rewrites the files in the one layout, or (--check) names those that have another.
int fmt_command(CommandLine const& line);
int explain_command(CommandLine const& line);
int dump_command(CommandLine const& line);
/// Both become the program `janus-state`, but for `schema show`.
int state_command(CommandLine const& line);
int schema_command(CommandLine const& line);
int cache_command(CommandLine const& line);
/// Makes a project from templates/project. Never overwrites a file.
int new_command(CommandLine const& line);
/// Prints what this machine has and lacks. Returns 1 if it cannot build programs.
int doctor_command(CommandLine const& line);
/// Comes back only if the program could not be started, or after `--watch`.
int run_command(CommandLine const& line);
/// Writes an optimised executable. If that fails, the previous one stays in place.
int build_command(CommandLine const& line);

[[nodiscard]] BuildCache cache_of(CommandLine const& line);
/// Prints what is wrong with the named files and the sources; 0, 1 or 2.
int report(Result const& result, bool json);
/// Prints what stands in the way of the command itself; 2.
int fail(std::string const& problem);
/// The same as one text, for printing now or later.
[[nodiscard]] std::string report_text(Result const& result, bool json);

} // namespace janus::driver
