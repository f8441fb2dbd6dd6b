//! Checks the initialisers of module-level values, and orders them by their dependencies rather
//! than by their position in the source.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Reads the type and checks the initialiser of a `let` or `var`, and stores both in `global`.
void check_value(Environment& environment, GlobalSyntax const& syntax, Global& global);

/// Checks the initialiser and infers the type, once. A recursive call, for a value that depends on
/// itself, leaves the type unknown.
void check_global(Environment& environment, Global& global);

/// Sorts the values of each module so that each comes after the values that it reads, directly or
/// through calls. Reports S2002 for a cycle. All bodies must have been checked.
void order_globals(Environment& environment);

} // namespace janus::semantics
