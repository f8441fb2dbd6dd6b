//! Reads `@name` and `@was` on message types. Nodes identify a message type by these names.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Sets the names of all message types, and reports two types that share a name.
void read_message_names(Environment& environment, Declarations const& declarations);

} // namespace janus::semantics
