//! Helps while the user types: completes the word at the cursor, and shows the parameters of a
//! call.
#pragma once

#include <functional>

#include "ide/cursor.hpp"
#include "ide/targets.hpp"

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

/// Completes the word at the cursor. `neighbours` returns the names of the modules in a folder,
/// given relative to the cursor's file. It is called only inside an import.
[[nodiscard]] Completions complete(
    Cursor const& at,
    std::function<std::vector<std::string>(std::string const& folder)> const& neighbours);

struct SignatureHelp {
    Signature signature; ///< Without the parameter that the receiver fills.
    std::string documentation;
    std::size_t active = 0; ///< The parameter at the cursor; out of range if there is none.
};

/// Shows the parameters of the call, or the fields of the literal, that the user is typing. Returns
/// one entry for each overload, the chosen one first. Returns none outside of a call.
[[nodiscard]] std::vector<SignatureHelp> signature_help(Cursor const& at);

} // namespace janus::ide
