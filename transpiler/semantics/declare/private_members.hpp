//! Decides which fields and methods only their own file may use.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Makes the members without `pub` private wherever a member beside them has it, and all fields of
/// an `@opaque` struct. Reports a `pub` that cannot have an effect.
void read_private_members(Environment& environment, Declarations const& declarations);

} // namespace janus::semantics
