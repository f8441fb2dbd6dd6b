//! Explains the name or the expression at the cursor.
#pragma once

#include "ide/cursor.hpp"

namespace janus::ide {

struct Hover {
    Span span;
    std::string code; ///< The declaration, or the type of an expression.
    std::string text; ///< Markdown that says whether a call waits, and the documentation.
};

[[nodiscard]] std::optional<Hover> hover(Cursor const& at);

} // namespace janus::ide
