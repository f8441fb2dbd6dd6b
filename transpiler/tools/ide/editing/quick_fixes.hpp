//! Turns the hint of a diagnostic into edits.
#pragma once

#include "ide/editing/fix.hpp"

namespace janus::ide {

/// Returns the fixes for a diagnostic of the program, the likeliest first. Most hints need a
/// decision by the user, and have none.
[[nodiscard]] std::vector<Fix> quick_fixes(driver::Workspace& program,
                                           diagnostics::Diagnostic const& problem);

} // namespace janus::ide
