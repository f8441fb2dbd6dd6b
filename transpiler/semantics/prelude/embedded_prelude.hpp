//! The .jan files of this folder as text inside the program. cmake/EmbedTemplates.cmake writes the
//! definitions at build time. Any thread may call these functions.
#pragma once

#include <span>
#include <string_view>

namespace janus::semantics {

/// Returns the sorted file names, such as "actors.jan".
std::span<std::string_view const> embedded_template_names();

/// Returns the text of one file, or an empty string for an unknown name.
std::string_view embedded_template(std::string_view name);

} // namespace janus::semantics
