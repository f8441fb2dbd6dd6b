#include "values/json_string.hpp"

#include <array>
#include <iterator>

#include <fmt/format.h>

#include <janus/values/text.hpp>

#include "values/utf8.hpp"

namespace janus::detail {

namespace {

/// Whether a byte is printable ASCII that needs no escape.
constexpr auto is_plain_byte = [] {
    std::array<bool, 256> plain{};
    for (std::size_t byte = ' '; byte <= '~'; ++byte) {
        plain[byte] = byte != '"' && byte != '\\';
    }
    return plain;
}();

/// Appends a short text in quotes, in one step. Returns false, and appends nothing, unless all its
/// bytes are plain.
bool try_append_plain_quoted(std::string& out, std::string_view text)
{
    constexpr std::size_t max_length = 62; // enough for names and most values
    if (text.size() > max_length) {
        return false;
    }
    std::array<char, max_length + 2> quoted;
    quoted[0] = '"';
    for (std::size_t at = 0; at < text.size(); ++at) {
        char const byte = text[at];
        if (!is_plain_byte[static_cast<unsigned char>(byte)]) {
            return false;
        }
        quoted[at + 1] = byte;
    }
    quoted[text.size() + 1] = '"';
    out.append(quoted.data(), text.size() + 2);
    return true;
}

void append_json_string(std::string& out, std::string_view text, ControlEscapes escapes)
{
    if (!is_utf8(text)) {
        append_json_string(out, as_utf8(text), escapes);
        return;
    }
    // RFC 8259, section 7, has a short escape for each of these characters.
    constexpr std::string_view escaped = "\"\\\b\f\n\r\t";
    constexpr std::string_view letters = "\"\\bfnrt";
    out += '"';
    std::size_t written = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        auto const byte = static_cast<unsigned char>(text[at]);
        if (byte >= 0x20 && byte != '"' && byte != '\\') {
            continue;
        }
        out.append(text, written, at - written) += '\\';
        written = at + 1;
        if (std::size_t const index = escaped.find(text[at]);
            index != escaped.npos && (byte >= 0x20 || escapes == ControlEscapes::shortest)) {
            out += letters[index];
        } else {
            fmt::format_to(std::back_inserter(out), "u{:04x}", byte);
        }
    }
    out.append(text, written) += '"';
}

} // namespace

void write_json_text(std::string& out, std::string_view text)
{
    if (!try_append_plain_quoted(out, text)) {
        append_json_string(out, text, ControlEscapes::shortest);
    }
}

std::string json_quoted(std::string_view text, ControlEscapes escapes)
{
    std::string quoted;
    append_json_string(quoted, text, escapes);
    return quoted;
}

} // namespace janus::detail
