//! Describes the names and types in the state and the messages of a grain as JSON, for
//! `janusc schema` and `janusc state`.
//!
//!   schema   = {name, was: [former name], revision, migrates: [from], key: type, state: type,
//!               secret_key: [position of a secret part of the key…],
//!               stores: bool, messages: ["actor", protocol…], session: type, types,
//!               view: {name, columns: [[name, column type, role]…]}}
//!   type     = "i64" | "String" | … | a key of `types`
//!            | ["option" | "list" | "set" | "map" | "reply", element] | ["array", element, length]
//!            | ["tuple", type…] | ["struct" | "union", member…] | ["actor", protocol…]
//!            | ["enum" | "flags", [name, number, stored name]…]
//!   member   = [name, type] | [name, type, stored name, flag…]
//!   flag     = "default" | "secret"
//!   protocol = [type, name, former name…]
#pragma once

#include "semantics/program/program.hpp"

#include <string>
#include <vector>

namespace janus::semantics {

/// Returns whether a state field of a grain belongs to its session (`Session.Replicated`).
inline bool is_session_field(Field const& field)
{
    return field.mutable_ && field.tag == MemoryTag::session_replicated;
}

/// Returns the schema that a program keeps in its store, which has neither `stores` nor `messages`.
/// Returns an empty string unless the actor is a grain that stores something.
std::string schema_of(Actor const& actor);

/// Returns the whole schema of a grain, which includes every type that its messages can reach.
/// It has the member `session` only if the grain has session fields.
std::string schema_with_messages_of(Actor const& grain);

/// Returns the present and the former names by which nodes identify a message type.
std::vector<std::string> wire_names_of(Variants const& message);

/// Returns the name that identifies an error type of the program inside an `Error` or an
/// `AskError`.
std::string stored_name_of_error(Variants const& error);

} // namespace janus::semantics
