//! Finds structs that a file uses without declaring them. A literal such as `Point { x: 10, y: 20
//! }` defines `Point` well enough if all literals of that name have the same fields.
#pragma once

#include "syntax/lexer/token.hpp"

#include <string_view>
#include <unordered_set>

namespace janus::syntax {

/// Returns the names that this file uses only in literals, always with the same `name: value`
/// fields. The caller must check whether another file declares them.
[[nodiscard]] std::unordered_set<std::string_view> undeclared_records(TokenList const& list,
                                                                      std::string_view text);

} // namespace janus::syntax
