//! The files of templates/zig. The definitions are written at build time by
//! cmake/EmbedTemplates.cmake.
#pragma once

#include <span>
#include <string_view>

namespace janus::driver::zig_templates {

/// Returns the sorted names of the files, such as "entries.zig.in".
std::span<std::string_view const> embedded_template_names();

/// Returns the text of one of these files.
std::string_view embedded_template(std::string_view name);

} // namespace janus::driver::zig_templates
