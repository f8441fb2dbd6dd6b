//! Adds the arms that a `receive` or a `match` lacks. Each new arm binds its fields and calls
//! `todo()`.
#pragma once

#include "ide/editing/fix.hpp"

namespace janus::ide {

/// Returns the fix for the actor whose name, or the first line of whose `receive`, is at the
/// cursor.
[[nodiscard]] std::optional<Fix> add_missing_handlers(Cursor const& at);

/// Returns the fix for the diagnostic of a `match` that is not exhaustive, which must have an edit.
[[nodiscard]] Fix add_missing_arms(driver::Workspace& program,
                                   diagnostics::Diagnostic const& problem);

} // namespace janus::ide
