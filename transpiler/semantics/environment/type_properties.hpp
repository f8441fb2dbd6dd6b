//! Properties that a type has only if its parts allow it: having a zero value, holding an error,
//! and being a valid key of a grain.
#pragma once

#include "semantics/environment/environment.hpp"

#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

namespace janus::semantics {

// -- zero values
// A `var` without an initialiser starts with the zero value of its type: 0, "", an empty list,
// null, or a struct whose fields have zero values or defaults.

/// Returns null if the type has a zero value, and otherwise the reason, which names the part that
/// has neither a zero value nor a default. A type parameter is assumed to have one.
std::optional<std::string> why_no_zero_value(TypeTable& types, TypeRef type);

/// Returns the field defaults that creating the zero value evaluates. It may return too many.
std::vector<Expr*> defaults_in_zero(TypeRef type);

/// Returns whether the zero value of the type contains no value of its type arguments.
inline bool starts_empty(TypeRef type)
{
    return type->kind == TypeKind::option || (type->structure && type->structure->builtin);
}

// -- lost errors
// Dropping a value may lose an error (decision 106). Call these functions when the types are final.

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

// -- keys of grains
// A grain is identified by the encoding of its key, so `==` on keys must agree with that encoding.

/// Returns why equal values of `type` may name two grains, or unequal values one, together with
/// advice. Returns null if neither can happen.
std::optional<std::string> why_key_is_ambiguous(Environment& environment, TypeRef type);

} // namespace janus::semantics
