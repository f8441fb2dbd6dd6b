//! Replaces old forms in a text, and keeps only the replacements that pass a check.
#pragma once

#include "diagnostics/diagnostic.hpp"
#include "syntax/canonical/old_forms.hpp"

#include <functional>
#include <optional>

namespace janus::syntax {

/// One use of an old form.
struct OldUse {
    OldForm const* form = nullptr;
    source::Span span;
    /// The edits that together make this use canonical. Empty if they might change its meaning.
    std::vector<diagnostics::Edit> edits;
};

using FindOldUses = std::function<std::vector<OldUse>(std::string const& text)>;
using AcceptText = std::function<bool(std::string const& text)>;

/// Rewrites what `find` reports until nothing more can be rewritten. The result is either `text`
/// itself, or a text for which `accept` has returned true.
[[nodiscard]] std::string rewrite(std::string text, FindOldUses const& find,
                                  AcceptText const& accept);

/// Returns the syntax tree and the comments of a text, for a comparison, or nothing if the text has
/// syntax errors. The forms whose rewriting is `up_to` or simpler do not affect the result.
[[nodiscard]] std::optional<std::string> parse_summary(std::string const& text, Rewriting up_to);

/// Rewrites the old syntax whose rewriting is `up_to` or simpler, and keeps the layout.
[[nodiscard]] std::string rewrite_syntax(std::string const& text, Rewriting up_to);

} // namespace janus::syntax
