//! Settings that are one word of a few: a supervisor's options, an annotation's arguments.
#pragma once

#include "syntax/ast.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace janus::semantics {

/// The bare or dotted word a value is: `reject`, `.reject`; empty if it is something else.
std::string_view option_word(ast::Expr const* value);

/// For a message: "`a`, `b` or `c`", each word with `prefix` in front.
std::string option_choices(std::vector<std::string_view> const& words,
                           std::string_view prefix = "");

/// The milliseconds that `1500` or `30.seconds` say; nothing if it is no such literal, or too
/// large.
std::optional<std::int64_t> literal_milliseconds(ast::Expr const* value);

} // namespace janus::semantics
