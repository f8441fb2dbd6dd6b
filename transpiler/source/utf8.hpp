//! UTF-8 helpers for the lexer and the diagnostics. They are pure, so any thread may call them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace janus::source {

/// Returns the offset of the first byte that does not belong to valid UTF-8, if there is one.
[[nodiscard]] std::optional<std::size_t> find_invalid_utf8(std::string_view text) noexcept;

/// Returns a clause such as "it is UTF-16; save it as UTF-8" if the first bytes show that, or "".
[[nodiscard]] std::string_view encoding_problem(std::string_view text);

/// Returns `text` with U+FFFD in place of each byte that does not belong to valid UTF-8.
[[nodiscard]] std::string as_utf8(std::string_view text);

/// Returns the length in bytes of the sequence that starts with `lead`. ASCII and continuation
/// bytes yield 1.
[[nodiscard]] std::size_t code_point_size(char lead) noexcept;

/// Returns the first code point of `text`, which must be valid UTF-8 and not empty.
[[nodiscard]] std::uint32_t first_code_point(std::string_view text) noexcept;

void append_utf8(std::string& out, std::uint32_t code_point);

} // namespace janus::source
