//! Renders diagnostics and the source text in them for a terminal, or as JSON for tools. The
//! functions print nothing, and any thread may call them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "diagnostics/diagnostics.hpp"
#include "source/source_file.hpp"

namespace janus::diagnostics {

/// Formats one diagnostic for people: the location, the message, the source line with carets, the
/// notes, the help and the related locations. The result ends with a newline.
[[nodiscard]] std::string render_text(Diagnostic const& diagnostic,
                                      source::SourceSet const& sources);

/// Formats all diagnostics in file order, with a note for each file that had more errors than are
/// shown, and a final line with the totals. Returns the empty string if there are no diagnostics.
[[nodiscard]] std::string render_text(Diagnostics const& diagnostics,
                                      source::SourceSet const& sources);

/// Formats one diagnostic as one line of JSON, including the newline.
[[nodiscard]] std::string render_json(Diagnostic const& diagnostic,
                                      source::SourceSet const& sources);

/// Formats all diagnostics as lines of JSON, without a summary.
[[nodiscard]] std::string render_json(Diagnostics const& diagnostics,
                                      source::SourceSet const& sources);

/// Returns `text` as a JSON string literal. Bytes that are not valid UTF-8 become U+FFFD.
[[nodiscard]] std::string json_string(std::string_view text);

/// Returns how many columns UTF-8 text occupies. Wide East Asian characters and emoji count as two,
/// combining marks as none, and each invalid byte as one.
[[nodiscard]] std::size_t display_width(std::string_view text) noexcept;

/// Returns the text with each tab replaced by four spaces, and each other control character or
/// invalid byte by `?`, so that carets printed below it line up.
[[nodiscard]] std::string printable(std::string_view text);

} // namespace janus::diagnostics
