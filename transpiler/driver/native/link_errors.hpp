//! Explains undefined symbols in terms of the Janus program.
#pragma once

#include "build/program_builder.hpp"
#include "driver/compile.hpp"

namespace janus::driver {

/// Returns the lines to print for a build. An undefined symbol is reported at its `extern`, and the
/// linker's own output is left out if that explains every symbol.
[[nodiscard]] std::string build_messages(BuiltProgram const& built, Result const& result,
                                         bool json);

} // namespace janus::driver
