//! Whether a `var` of a type may be declared without a value: 0, "", an empty list, null, and
//! structs of these or with defaults. And what is run to make one. Pure; any thread.
#pragma once

#include "semantics/environment/environment.hpp"

#include <optional>
#include <string>
#include <vector>

namespace janus::semantics {

/// Returns null if the type has a zero value, and otherwise the reason, which names the part that
/// has neither a zero value nor a default. A type parameter is assumed to have one.
std::optional<std::string> why_no_zero_value(TypeTable& types, TypeRef type);

/// The defaults of fields that a zero value is made of, and perhaps some more.
std::vector<Expr*> defaults_in_zero(TypeRef type);

} // namespace janus::semantics
