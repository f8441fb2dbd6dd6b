//! From the files of `janusc run`, `test` or `build` to a program that can be started. For each
//! command line the build cache remembers which files were read and which program came out, so an
//! unchanged one starts without being translated again. Driver only.
#pragma once

#include "driver/building/inputs.hpp"
#include "driver/building/process.hpp"
#include "driver/command_line.hpp"

namespace janus::driver {

struct PreparedProgram {
    std::optional<Executable> executable;
    int exit_code = 0; // if there is none
    Inputs inputs;     // also then: what to watch for a change
};

/// Prints warnings and errors on standard error.
[[nodiscard]] PreparedProgram prepare_program(CommandLine const& line);

} // namespace janus::driver
