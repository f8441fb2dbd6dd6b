//! The prelude is part of janusc, but editors can show only files. A part of the prelude is
//! therefore copied to the cache folder when the user asks for a declaration in it.
#pragma once

#include "source/source_file.hpp"

namespace janus::lsp {

/// Writes the part to a read-only file, and returns its path. Throws RequestError if that fails.
[[nodiscard]] std::string write_prelude_file(source::SourceFile const& part);

/// Returns whether a real path is such a copy. Only the prelude may use its syntax, so checking the
/// copy as a program would report errors.
[[nodiscard]] bool is_prelude_file(std::string const& path);

} // namespace janus::lsp
