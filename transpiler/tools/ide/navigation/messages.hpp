//! Connects the places that send a message with the arms that handle it.
#pragma once

#include "ide/cursor.hpp"

namespace janus::ide {

/// Returns the case of a message that the cursor names, or that the surrounding `send`, `ask` or
/// `post` sends. Returns null if there is none.
[[nodiscard]] semantics::Case const* message_at(Cursor const& at);

/// Returns whether the cursor is in the pattern of an arm of a `receive`.
[[nodiscard]] bool is_in_arm(Cursor const& at);

/// Returns the patterns of the arms that name the case. For an actor that has no such arm, returns
/// the arm that takes all its other messages.
[[nodiscard]] std::vector<Span> find_handlers(driver::Workspace& program,
                                              semantics::Case const& message);

/// Returns the calls that send the case.
[[nodiscard]] std::vector<Span> find_senders(driver::Workspace& program,
                                             semantics::Case const& message);

} // namespace janus::ide
