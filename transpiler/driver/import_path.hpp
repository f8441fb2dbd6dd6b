//! Conversions between imports, file paths and module paths. They never access the file system.
#pragma once

#include "syntax/ast.hpp"

#include <string>
#include <string_view>

namespace janus::driver {

/// Returns the path of an import with slashes, such as `chat/room`.
[[nodiscard]] std::string import_text(ast::Import const& import);

/// Returns the path without `.`, inner `..` and a final slash.
[[nodiscard]] std::string tidy_path(std::string const& path);

/// Returns whether `path` is inside `folder`. Neither may end with a slash, and both must be
/// absolute or both relative to the same folder.
[[nodiscard]] bool is_below(std::string_view folder, std::string_view path);

/// Returns the module path of `file` relative to `root`, such as `chat/room`. For a file outside of
/// `root`, returns only the file name without `.jan`.
[[nodiscard]] std::string path_below(std::string_view root, std::string_view file);

} // namespace janus::driver
