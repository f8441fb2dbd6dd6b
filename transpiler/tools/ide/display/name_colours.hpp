//! Classifies each name of a file by what it refers to, which a grammar cannot know.
#pragma once

#include "ide/cursor.hpp"

namespace janus::ide {

struct ColouredName {
    Span span;
    Kind kind{};
    bool is_declaration = false;
    bool is_built_in = false;
    bool waits = false; ///< The name is a function that may suspend its caller.
};

/// Returns the names in source order. They do not overlap, and each is on one line.
[[nodiscard]] std::vector<ColouredName> name_colours(driver::Workspace& program,
                                                     std::uint32_t file);

} // namespace janus::ide
