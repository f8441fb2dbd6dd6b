//! The files of templates/cpp as text inside the program, so that janusc needs no data folder and
//! may be moved anywhere. cmake/EmbedTemplates.cmake writes the definitions at build time.
#pragma once

#include <span>
#include <string_view>

namespace janus::emit {

/// Returns the sorted file names, such as "class.hpp.in".
std::span<std::string_view const> embedded_template_names();

/// Returns the text of one file. The `data()` of the result is null only for an unknown name.
std::string_view embedded_template(std::string_view name);

} // namespace janus::emit
