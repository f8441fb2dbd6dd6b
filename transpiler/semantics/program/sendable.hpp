//! Decides which types can leave their owner: in a message, in the state of a grain, as JSON, or as
//! a parameter or a row of SQL.
#pragma once

#include "semantics/program/program.hpp"

#include <optional>
#include <string>

namespace janus::semantics {

// -- messages and state
// A message is moved or deeply copied, so none of its parts may refer back to the sender.

/// Returns whether `type` is a function, or a C++ type without `@serializable`. A field of such a
/// type has no encoding, and is left out of the text and the JSON of its struct.
bool is_local_object(TypeRef type);

/// Returns whether the copies of a value of `type` lead to something that only one thread may use
/// at a time. The parts of the value are not examined. No such type is sendable.
bool is_single_threaded(TypeRef type);

/// Returns why a value of the type cannot be part of a message, as the text of a note, or null if
/// it can. A type parameter counts as sendable, because its arguments are checked for each
/// instance.
std::optional<std::string> why_not_sendable(TypeRef type);

/// Returns why a value of the type cannot be in the state of a grain, or null if it can. It must be
/// sendable, and keep its meaning after the process has ended.
std::optional<std::string> why_not_storable(TypeRef type);

/// Returns why a value of the type cannot be sent to another node, or null if it can.
std::optional<std::string> why_not_encodable(TypeTable& types, TypeRef type);

/// Returns why the fields of an error type stay behind when an `Error` is stored or sent as a
/// reply, or null if they travel with it.
std::optional<std::string> why_error_stays_local(Variants const& error);

/// Returns why a storable type cannot be the key of a grain, or null if it can. A key must always
/// have the same encoding.
std::optional<std::string> why_not_grain_key(TypeTable& types, TypeRef type);

// -- JSON
// The rules match <janus/json.hpp> and <janus/json_decode.hpp>. A type parameter is assumed to be
// supported.

/// Returns null if values of `type` can be written as JSON, and otherwise the reason.
std::optional<std::string> why_not_json_encodable(TypeTable& types, TypeRef type);

/// Returns null if decoding the JSON of a value of `type` yields that value, and otherwise the
/// reason.
std::optional<std::string> why_not_json_decodable(TypeTable& types, TypeRef type);

// -- SQL
// The rules match janus/detail/sql.

/// Returns why a statement cannot take the type as a parameter, or nothing if it can.
std::optional<std::string> why_not_sql_value(TypeRef type);
/// Returns why the type cannot hold a row of a result, or nothing if it can.
std::optional<std::string> why_not_sql_row(TypeTable& types, TypeRef type);

} // namespace janus::semantics
