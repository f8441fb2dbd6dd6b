//! The files of templates/project, from which `janusc new` makes a project. The definitions are
//! written at build time by cmake/EmbedTemplates.cmake.
#pragma once

#include <span>
#include <string_view>

namespace janus::driver {

/// Returns the sorted paths below templates/project, such as "service/src/main.jan.in".
std::span<std::string_view const> embedded_template_names();

/// Returns the text of one of these files.
std::string_view embedded_template(std::string_view name);

} // namespace janus::driver
