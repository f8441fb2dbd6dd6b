//! Defines what each kind of node does by itself, without its operands and without the Janus code
//! that it calls. All summaries and searches of effects build on this. Pure; any thread.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Returns the effects and flags of the node itself. The result has no places.
Accesses effects_of_node(Expr const& node);
Accesses effects_of_node(Stmt const& node);
Accesses effects_of_node(Pattern const& node);

/// Returns the effects and flags of calling the function, without those of any Janus body.
Accesses effects_of_entering(Function const& function);

/// Returns whether the library may run functions that a value of this type was given earlier.
bool holds_callbacks(TypeRef type);

/// Returns whether a value of this type may contain a function, a trait object or such callbacks.
bool may_hold_code(TypeRef type);

/// Returns whether the function is a method of the library that looks at no element.
bool reads_only_length(Function const& function);

} // namespace janus::semantics
