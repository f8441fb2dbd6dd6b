//! Replaces old forms in a text, and keeps only the replacements that pass a check.
#pragma once

#include "diagnostics/diagnostics.hpp"

#include <functional>
#include <optional>

namespace janus::syntax {

/// The edits that together make one use of an old form canonical.
using OldUse = std::vector<diagnostics::Edit>;

using FindOldUses = std::function<std::vector<OldUse>(std::string const& text)>;
using AcceptText = std::function<bool(std::string const& text)>;

/// Rewrites what `find` reports until nothing more can be rewritten. The result is either `text`
/// itself, or a text for which `accept` has returned true.
[[nodiscard]] std::string rewrite(std::string text, FindOldUses const& find,
                                  AcceptText const& accept);

/// Returns the syntax tree and the comments of a text, for a comparison, or nothing if the text has
/// syntax errors.
[[nodiscard]] std::optional<std::string> parse_summary(std::string const& text);

/// Rewrites the old syntax wherever the syntax tree stays the same, and keeps the layout.
[[nodiscard]] std::string rewrite_syntax(std::string const& text);

} // namespace janus::syntax
