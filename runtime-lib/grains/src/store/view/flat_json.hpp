#pragma once
// Edits JSON objects whose members are scalars, and whose names need no escapes. Values stay in
// their textual form, so that no number is rounded. The functions are pure.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace janus::detail {

struct JsonMember {
    std::string_view name;
    std::string_view value; ///< The JSON text, with the quotes of a string.
};

/// Returns the members of `object`, up to the first one that is malformed.
std::vector<JsonMember> members_of_json(std::string_view object);
std::optional<std::string_view> find_json_member(std::string_view object, std::string_view name);
/// Appends a member to `object`, which must be `{}` or end with a member and `}`.
void add_json_member(std::string& object, std::string_view name, std::string_view value);

/// Returns the text of a JSON string. It returns nothing if an escape stands for a character
/// outside ASCII, because neither `json_quoted` nor PostgreSQL writes such an escape.
std::optional<std::string> unquote_json(std::string_view json);

} // namespace janus::detail
