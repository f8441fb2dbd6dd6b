//! Keeps stored state readable, and messages understood by older nodes, when a name changes.
#pragma once

#include "ide/cursor.hpp"

namespace janus::ide {

/// Returns the edits to the `@was` annotations of a declaration that is renamed to `new_name`.
/// There are none if the name is neither stored nor sent, or if an annotation already fixes it.
[[nodiscard]] std::vector<Edit> keep_former_name(driver::Workspace& program,
                                                 semantics::Target const& target,
                                                 std::string_view new_name);

/// Returns the actor that has the local as a state field, or null.
[[nodiscard]] semantics::Actor const* actor_with_state(semantics::Program const& program,
                                                       semantics::Local const* local);

} // namespace janus::ide
