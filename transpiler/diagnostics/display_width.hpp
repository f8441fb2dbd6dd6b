#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace janus::diagnostics {

/// Functions for showing source text on a terminal. They are pure, so any thread may call them.

/// Returns how many columns UTF-8 text occupies. Wide East Asian characters and emoji count as two,
/// combining marks as none, and each invalid byte as one.
[[nodiscard]] std::size_t display_width(std::string_view text) noexcept;

/// Returns the text with each tab replaced by four spaces, and each other control character or
/// invalid byte by `?`, so that carets printed below it line up.
[[nodiscard]] std::string printable(std::string_view text);

} // namespace janus::diagnostics
