#pragma once

#include "source/source_file.hpp"
#include "syntax/ast.hpp"

#include <string>

namespace janus::syntax {

/// Formats a file for `janusc fmt`. The author's line breaks are kept, while indentation, spaces
/// and blank lines are normalised. No token or comment is added, dropped or moved, so the meaning
/// cannot change, and formatting is idempotent. A file with syntax errors is returned unchanged.
[[nodiscard]] std::string format(source::SourceFile const& file, ast::Module const& module);

} // namespace janus::syntax
