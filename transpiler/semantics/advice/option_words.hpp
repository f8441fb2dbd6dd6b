//! Reads the literal settings in a supervisor's options and in the arguments of annotations.
#pragma once

#include "syntax/ast.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace janus::semantics {

/// Returns the word in a value such as `reject` or `.reject`, or an empty string for other values.
std::string_view option_word(ast::Expr const* value);

/// Formats the words as "`a`, `b` or `c`" for a message, each with `prefix` in front.
std::string option_choices(std::vector<std::string_view> const& words,
                           std::string_view prefix = "");

/// Returns the milliseconds of a literal such as `1500` or `30.seconds`. Returns nothing for any
/// other expression, and on overflow.
std::optional<std::int64_t> literal_milliseconds(ast::Expr const* value);

} // namespace janus::semantics
