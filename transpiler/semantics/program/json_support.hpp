//! Which types can be written as JSON, and which of those can be read back. The rules match
//! <janus/json.hpp> and <janus/json_decode.hpp>. A type parameter is assumed to be supported.
#pragma once

#include "semantics/program/type.hpp"

#include <optional>
#include <string>

namespace janus::semantics {

/// Returns null if values of `type` can be written as JSON, and otherwise the reason.
std::optional<std::string> why_not_json_encodable(TypeTable& types, TypeRef type);

/// Returns null if decoding the JSON of a value of `type` yields that value, and otherwise the
/// reason.
std::optional<std::string> why_not_json_decodable(TypeTable& types, TypeRef type);

} // namespace janus::semantics
