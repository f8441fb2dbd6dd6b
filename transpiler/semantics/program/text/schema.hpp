//! Describes the names and types in the state and the messages of a grain as JSON, for
//! `janusc schema` and `janusc state`.
//!
//!   schema   = {name, revision, migrates: [from], key: type, state: type,
//!               secret_key: [position of a secret part of the key…],
//!               key_names: [parameter, if there are several…], ignores: [name…],
//!               stores: bool, messages: ["actor", protocol…], session: type, types,
//!               work: ["reminders" | "posts" | "posted_to"…],
//!               view: {name, columns: [[name, column type, role, since, origin, stored_as]…],
//!                      indexes: [["index" | "unique", name of a column…]…]},
//!               steps: [step…], refuses_unknown: true, unpublished: true,
//!               in_place: [[stored name…]…], edited: [[stored name…]…],
//!               stored_types: [see `stored_types_of`…],
//!               is_workflow: true, workflow: see schema.cpp,
//!               errors: ["union", [stored name, type]…],
//!               instances: [stored name of an instance of a generic grain…],
//!               arguments: {type parameter: {spelling of an argument: type…}…}}
//!   step     = {from, to, reads: ["struct", member…], tests: [stored name…],
//!               writes: [stored name…]}
//!   type     = "i64" | "String" | … | a key of `types`
//!            | ["option" | "list" | "set" | "map" | "table" | "reply", element]
//!            | ["array", element, length]
//!            | ["tuple", type…] | ["struct" | "union", member…] | ["actor", protocol…]
//!            | ["enum" | "flags", [name, number, stored name]…]
//!   member   = [name, type] | [name, type, stored name, flag…]
//!   flag     = "default" | "secret" | "nonzero"
//!   protocol = [type, name, former name…]
//!
//! `work` accompanies `messages`. It says whether the grain can handle reminders and posts, and
//! whether some grain may post to it. `in_place` and `edited` are those of `Actor`, and `edited`,
//! `instances`, `stored_types` and `workflow` also accompany `messages`. The driver adds `api`;
//! see tools/api/description.hpp. Without `indexes`, each column with the role "indexed" has one.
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

/// Returns whether the grain has a session that expires, for which it needs a row with the time.
inline bool has_expiring_session(Actor const& actor)
{
    return actor.options.expiry_ms && std::ranges::any_of(actor.state, is_session_field);
}

/// Returns whether the actor is a grain that has rows in the store.
bool stores_something(Actor const& actor);

/// Returns the schema that is compiled into a program, which has neither `stores` nor `messages`.
/// The program keeps it in its store unless it is `unpublished`. Returns an empty string for a
/// grain that has nothing to store, transfer or replicate.
std::string schema_of(Program const& program, Actor const& grain);

/// Returns the quoted names of the structs and unions in the grain's rows and its session, and
/// "TYPE.field" for each of their fields whose default may vary.
std::vector<std::string> stored_types_of(Program const& program, Actor const& grain);

/// Returns the whole schema of a grain, which includes every type that its messages can reach.
/// It has the member `session` only if the grain has session fields.
std::string schema_with_messages_of(Program const& program, Actor const& grain,
                                    source::SourceSet const& sources);

} // namespace janus::semantics
