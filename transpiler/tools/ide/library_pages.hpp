//! The pages of docs/reference/library. The definitions are written at build time by
//! cmake/EmbedTemplates.cmake.
#pragma once

#include <span>
#include <string_view>

namespace janus::ide {

/// Returns the sorted names of the pages, such as "collections.md".
std::span<std::string_view const> embedded_template_names();

/// Returns the text of one page.
std::string_view embedded_template(std::string_view name);

} // namespace janus::ide
