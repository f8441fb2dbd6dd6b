//! Adds the arms that a `receive` or a `match` lacks. Each new arm binds its fields and calls
//! `todo()`.
#pragma once

#include "ide/editing/fix.hpp"

namespace janus::ide {

/// Returns the fix for the actor whose name, or the first line of whose `receive`, is at the
/// cursor.
[[nodiscard]] std::optional<Fix> add_missing_handlers(Cursor const& at);

/// Returns the fix for the `match` with exactly this span, if some value matches none of its arms.
[[nodiscard]] std::optional<Fix> add_missing_arms(driver::Workspace& program, Span match);

} // namespace janus::ide
