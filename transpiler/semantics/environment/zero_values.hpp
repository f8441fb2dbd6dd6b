//! Decides which types have a zero value, and which code creating that value runs.
//! A `var` without an initialiser starts with the zero value of its type: 0, "", an empty list,
//! null, or a struct whose fields have zero values or defaults.
#pragma once

#include "semantics/environment/environment.hpp"

#include <optional>
#include <string>
#include <vector>

namespace janus::semantics {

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

} // namespace janus::semantics
