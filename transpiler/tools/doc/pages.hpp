//! Lays out the pages of `janusc doc`. They need neither a server, a network nor JavaScript.
#pragma once

#include "doc/outline.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace janus::documentation {

/// The folder of the modules' pages, which keeps them apart from `index.html`.
constexpr std::string_view modules_folder = "modules";

/// Every page contains this text, so that a page can be told from a file that the user wrote.
constexpr std::string_view generator_mark = R"(<meta name="generator" content="janusc doc">)";

struct Page {
    std::string path; ///< Such as `modules/chat.room.html`.
    std::string html;
};

/// Returns `index.html` and a page for each module. `title` is the name of the program.
[[nodiscard]] std::vector<Page> render_pages(std::string const& title,
                                             std::span<Outline const> outlines);

} // namespace janus::documentation
