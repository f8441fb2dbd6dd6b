//! Formats Janus source for `janusc fmt` and for the language server.
#pragma once

#include "source/source_file.hpp"
#include "syntax/ast.hpp"

#include <optional>
#include <string>

namespace janus::syntax {

/// Normalises indentation, spaces and blank lines, and keeps the author's line breaks. No token or
/// comment is added, dropped or moved. Formatting is idempotent. Returns nothing if the file has
/// syntax errors, or if the result would have another syntax tree or other comments.
[[nodiscard]] std::optional<std::string> format(source::SourceFile const& file,
                                                ast::Module const& module);

} // namespace janus::syntax
