//! Checks the initialisers of module-level values.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Reads the type and checks the initialiser of a `let` or `var`, and stores both in `global`.
void check_value(Environment& environment, GlobalSyntax const& syntax, Global& global);

/// Checks the initialiser and infers the type, once. A recursive call, for a value that depends on
/// itself, leaves the type unknown.
void check_global(Environment& environment, Global& global);

} // namespace janus::semantics
