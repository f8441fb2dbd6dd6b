#pragma once
// Strict UTF-8 decoding, which rejects overlong forms, surrogates and values above U+10FFFF, and
// the quoting of text for JSON. The functions are pure.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace janus::detail {

/// One character from the front of a text.
struct Decoded {
    char32_t character; // U+FFFD if the bytes are not valid UTF-8
    std::size_t size;   // bytes taken, at least 1
    bool valid;
};

/// Decodes the first character. The text must not be empty.
Decoded decode_utf8(std::string_view text) noexcept;

/// Returns whether the whole text is valid UTF-8.
bool is_utf8(std::string_view text) noexcept;
/// Returns the text with U+FFFD in place of each invalid byte.
std::string as_utf8(std::string_view text);

/// Returns false for the further bytes of a character, which have the form 10xxxxxx.
inline bool begins_character(char byte)
{
    return (byte & 0xC0) != 0x80;
}

/// Returns the longest prefix of at most `max_bytes` that does not end inside a character.
inline std::string_view whole_characters(std::string_view text, std::size_t max_bytes)
{
    while (max_bytes > 0 && max_bytes < text.size() && !begins_character(text[max_bytes])) {
        --max_bytes;
    }
    return text.substr(0, max_bytes);
}

/// Returns the text without the byte order mark that Windows puts before UTF-8.
inline std::string_view without_byte_order_mark(std::string_view text)
{
    return text.substr(text.starts_with("\xEF\xBB\xBF") ? 3 : 0);
}

/// Returns a clause such as "it is UTF-16; save it as UTF-8" if the first bytes show that, or "".
std::string_view encoding_problem(std::string_view text);

/// Returns the text with a JSON escape for each control character other than a tab, so that it can
/// neither begin a line nor command a terminal.
std::string escape_controls(std::string_view text);

/// Selects how a control character such as a newline is written. The columns of stored rows use
/// `numeric`, because their bytes must not differ between versions.
enum class ControlEscapes : std::uint8_t { shortest, numeric };

/// Returns `text` as a JSON string. Bytes that are not valid UTF-8 become U+FFFD.
std::string json_quoted(std::string_view text, ControlEscapes escapes = ControlEscapes::shortest);

} // namespace janus::detail
