//! Turns the files of `janusc run`, `test` or `build` into an executable. For each command line,
//! the build cache records the files that were read and the resulting executable, so an unchanged
//! program starts without being translated again.
#pragma once

#include "build/inputs.hpp"
#include "build/process.hpp"
#include "driver/command_line.hpp"

namespace janus::driver {

struct PreparedProgram {
    std::optional<Executable> executable;
    int exit_code = 0; // used if there is no executable
    Inputs inputs;     // the files to watch, even if the build failed
    bool stores_grains = false;
};

/// Builds the program or finds it in the cache. Prints warnings and errors on standard error.
[[nodiscard]] PreparedProgram prepare_program(CommandLine const& line);

} // namespace janus::driver
