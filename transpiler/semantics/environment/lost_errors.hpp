//! Decides whether a value that the program drops may be or hold an error.
//! Dropping a value may lose an error. Call these functions when the types are final.
#pragma once

#include "semantics/environment/environment.hpp"

#include <unordered_map>

namespace janus::semantics {

/// Returns whether there is a value, and no variable that is used holds it.
bool is_dropped(DroppedValue const& dropped);

/// Returns the type of the part of a dropped value that no other code will see, or null.
TypeRef lost_type(Expr const& value);

/// Returns whether a value of this type is an error, or may hold one at any depth.
bool may_hold_error(Builtins const& builtins, TypeRef type);

/// Returns the dropped values whose type arguments decide whether they hold an error, each with its
/// `lost_type`.
std::unordered_map<Expr const*, TypeRef> dropped_generic_values(Builtins const& builtins,
                                                                std::span<DroppedValue const> all);

} // namespace janus::semantics
