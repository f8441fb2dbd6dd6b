//! Sendable types: their values may leave an actor. A message is moved or copied deep, so its parts
//! must be values that keep no way back to the sender; the state of a grain must besides be
//! storable. Pure; any thread.
#pragma once

#include "semantics/program/program.hpp"

#include <optional>
#include <string>

namespace janus::semantics {

/// Returns whether `type` is a function, or a C++ type without `@serializable`. A field of such a
/// type has no encoding, and is left out of the text and the JSON of its struct.
bool is_local_object(TypeRef type);

/// Null if a value of the type may be part of a message; else the reason, for a note:
/// "field `run` of `Job` is a function". A type parameter is sendable: its arguments are checked.
std::optional<std::string> why_not_sendable(TypeRef type);

/// The same for the state of a grain: sendable, and outlives the process.
std::optional<std::string> why_not_storable(TypeRef type);

/// Returns why a storable type cannot be the key of a grain, or null if it can. A key must always
/// have the same encoding.
std::optional<std::string> why_not_grain_key(TypeTable& types, TypeRef type);

} // namespace janus::semantics
