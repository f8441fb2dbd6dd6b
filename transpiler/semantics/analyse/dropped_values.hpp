//! Warns about values that the program computes and then drops. The checker collects them in
//! `Environment::dropped_values`; see decision 106.
#pragma once

#include "semantics/environment/environment.hpp"

#include <unordered_map>

namespace janus::semantics {

/// Returns whether a value of this type is an error, or may hold one at any depth.
bool may_hold_error(Builtins const& builtins, TypeRef type);

/// Returns the dropped values whose type arguments decide whether they hold an error, each with
/// the type of the part that is lost.
std::unordered_map<Expr const*, TypeRef> dropped_generic_values(Environment const& environment);

/// Reports each dropped value that is or contains an error (W0008). If the program has no compile
/// errors, it also reports each dropped value of an expression without effects (W0024). Call it
/// after all bodies have been checked.
void warn_of_dropped_values(Environment& environment);

} // namespace janus::semantics
