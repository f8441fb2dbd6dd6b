#pragma once

#include "ide/cursor.hpp"

namespace janus::ide {

/// A change that the editor offers to the user.
struct Fix {
    std::string title;
    std::vector<Edit> edits;
};

} // namespace janus::ide
