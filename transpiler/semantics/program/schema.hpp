//! Describes the names and types in the stored state of a grain as JSON, for `janusc schema` and
//! `janusc state`.
//!
//!   schema = {name, was: [former name], revision, migrates: [from], key: type, state: type, types}
//!   type   = "i64" | "String" | … | a key of `types`
//!          | ["option" | "list" | "set" | "map", element] | ["array", element, length]
//!          | ["tuple", type…] | ["struct" | "union", [name, type, stored name if another]…]
//!          | ["enum" | "flags", [name, number]…]
#pragma once

#include "semantics/program/program.hpp"

#include <string>

namespace janus::semantics {

/// Returns the schema, or an empty string unless the actor is a grain that stores something.
std::string schema_of(Actor const& actor);

} // namespace janus::semantics
