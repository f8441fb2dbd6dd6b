#pragma once
// Splits the text of an SQLite statement into tokens, for which SQLite has no interface.

#include <string_view>
#include <vector>

namespace janus::detail {

/// A word, a parameter, a quoted name or literal, or any other single character.
struct SqliteToken {
    /// Returns whether the token is this keyword or character, in any case.
    bool is(std::string_view word) const;

    std::string_view text; ///< A part of the statement.
};

/// Leaves out spaces and comments.
std::vector<SqliteToken> sqlite_tokens(std::string_view code);

} // namespace janus::detail
