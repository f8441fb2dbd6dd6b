#pragma once
// The types of the rows that the runtime keeps in a store for itself.

#include <string_view>

namespace janus::detail {

// The type name under which schema rows are stored.
inline constexpr std::string_view schema_type = "@schema";
// The type name of the rows that say where the copies of a session are.
inline constexpr std::string_view session_row_type = "@session";

// The key of a session's row is the type of its grain, a space, and the grain's key. Returns where
// the latter begins, or 0 if the key has another form. The name of a generic type may contain
// spaces, but an encoded key begins with the byte 10.
inline std::size_t grain_key_position(std::string_view session_key)
{
    return session_key.find(" \n") + 1;
}

// Returns whether rows of this type belong to the runtime, and not to a grain.
inline bool is_runtime_row_type(std::string_view type)
{
    return type.starts_with('@');
}

} // namespace janus::detail
