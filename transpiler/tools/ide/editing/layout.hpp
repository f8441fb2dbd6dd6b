//! The layout of a file, which inserted lines follow.
#pragma once

#include "source/source_file.hpp"

#include <string>
#include <string_view>

namespace janus::ide {

constexpr std::string_view indentation_step = "    ";

/// Returns the white space at the start of the line that contains the offset.
[[nodiscard]] inline std::string indentation_at(source::SourceFile const& file,
                                                std::uint32_t offset)
{
    std::string_view const line = file.line_text(file.position(offset).line);
    return std::string(line.substr(0, line.find_first_not_of(" \t")));
}

[[nodiscard]] inline std::string_view line_break_of(source::SourceFile const& file)
{
    return file.text().find("\r\n") == std::string_view::npos ? "\n" : "\r\n";
}

} // namespace janus::ide
