//! The files of templates/api. The definitions are written at build time by
//! cmake/EmbedTemplates.cmake.
#pragma once

#include <span>
#include <string_view>

namespace janus::api {

/// Returns the sorted names of these files.
std::span<std::string_view const> embedded_template_names();

/// Returns the text of one of these files.
std::string_view embedded_template(std::string_view name);

} // namespace janus::api
