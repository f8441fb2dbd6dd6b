//! Quick fixes: the edits that resolve a diagnostic or add the missing arms of an actor.
#pragma once

#include "ide/cursor.hpp"

namespace janus::ide {

/// A change that the editor offers to the user.
struct Fix {
    std::string title;
    std::vector<Edit> edits;
};

/// Adds the arms that the `receive` of an actor lacks. The cursor is at the actor's name or in the
/// first line of that `receive`. Each new arm binds its fields and calls `todo()`.
[[nodiscard]] std::optional<Fix> add_missing_handlers(Cursor const& at);

/// Returns the fixes for a diagnostic of the program, the likeliest first. Most hints need a
/// decision by the user, and have none.
[[nodiscard]] std::vector<Fix> quick_fixes(driver::Workspace& program,
                                           diagnostics::Diagnostic const& problem);

} // namespace janus::ide
