//! Completes the word at the cursor.
#pragma once

#include "ide/cursor.hpp"

#include <functional>

namespace janus::ide {

struct Completion {
    std::string name;
    Kind kind{};
    std::string detail; ///< The signature; empty for a keyword.
    std::string documentation;
    std::string text; ///< The plain text to insert.
    /// The text with placeholders for arguments or fields, in the syntax of TextMate's snippets. It
    /// is empty if there is nothing to fill in.
    std::string snippet;
};

struct Completions {
    Span replaced;                 ///< The part of the word that precedes the cursor.
    std::vector<Completion> items; ///< The most likely ones come first.
    bool is_cut = false;           ///< More names match, so the editor must ask again.
};

/// `neighbours` returns the names of the modules in a folder, given relative to the cursor's file.
/// It is called only inside an import.
[[nodiscard]] Completions complete(
    Cursor const& at,
    std::function<std::vector<std::string>(std::string const& folder)> const& neighbours);

} // namespace janus::ide
