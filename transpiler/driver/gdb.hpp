//! Finds the gdb that `--gdb` and `janusc dap` start.
#pragma once

#include <string>

namespace janus::driver {

/// Returns the value of JANUS_GDB, or else "gdb".
[[nodiscard]] std::string gdb_program();

/// Runs gdb once, and returns why it cannot serve as a debug adapter and what to do about that.
/// Returns the empty string if it can.
[[nodiscard]] std::string debug_adapter_problem();

} // namespace janus::driver
