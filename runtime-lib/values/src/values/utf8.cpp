// Unicode text: the UTF-8 encoding, quoting for JSON, and the classes and cases of characters.

#include "values/utf8.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <iterator>
#include <span>

#include <fmt/format.h>

#include <janus/values/arithmetic/integer_types.hpp>
#include <janus/values/text/characters.hpp>
#include <janus/values/text/text.hpp>

#include "values/unicode_tables.hpp"

namespace janus::detail {

// -- UTF-8

namespace {

// What the first byte of a character says about it (RFC 3629, section 3). The size is 0 if no
// character of several bytes can begin with that byte.
struct Lead {
    std::size_t size;
    char32_t bits;
    char32_t least; // the smallest character of this size, for rejecting overlong forms
};

Lead read_lead(unsigned char byte)
{
    if (byte >= 0xC2 && byte <= 0xDF) {
        return {2, static_cast<char32_t>(byte & 0x1F), 0x80};
    }
    if (byte >= 0xE0 && byte <= 0xEF) {
        return {3, static_cast<char32_t>(byte & 0x0F), 0x800};
    }
    if (byte >= 0xF0 && byte <= 0xF4) {
        return {4, static_cast<char32_t>(byte & 0x07), 0x10000};
    }
    return {0, 0, 0};
}

} // namespace

Decoded decode_utf8(std::string_view text) noexcept
{
    auto const first = static_cast<unsigned char>(text[0]);
    if (first < 0x80) {
        return {first, 1, /*valid=*/true};
    }
    Decoded const wrong{0xFFFD, 1, /*valid=*/false};
    Lead const lead = read_lead(first);
    if (lead.size == 0 || lead.size > text.size()) {
        return wrong;
    }
    char32_t character = lead.bits;
    for (std::size_t i = 1; i < lead.size; ++i) {
        auto const next = static_cast<unsigned char>(text[i]);
        if ((next & 0xC0) != 0x80) {
            return wrong;
        }
        character = (character << 6) | (next & 0x3F);
    }
    if (character < lead.least || !is_unicode_scalar(character)) {
        return wrong;
    }
    return {character, lead.size, /*valid=*/true};
}

void write_char(std::string& out, char32_t value)
{
    char32_t const c = is_unicode_scalar(value) ? value : 0xFFFD;
    if (c < 0x80) {
        out += static_cast<char>(c);
    } else if (c < 0x800) {
        out += static_cast<char>(0xC0 | (c >> 6));
        out += static_cast<char>(0x80 | (c & 0x3F));
    } else if (c < 0x10000) {
        out += static_cast<char>(0xE0 | (c >> 12));
        out += static_cast<char>(0x80 | ((c >> 6) & 0x3F));
        out += static_cast<char>(0x80 | (c & 0x3F));
    } else {
        out += static_cast<char>(0xF0 | (c >> 18));
        out += static_cast<char>(0x80 | ((c >> 12) & 0x3F));
        out += static_cast<char>(0x80 | ((c >> 6) & 0x3F));
        out += static_cast<char>(0x80 | (c & 0x3F));
    }
}

std::string as_utf8(std::string_view text)
{
    if (is_utf8(text)) {
        return std::string(text);
    }
    std::string made;
    while (!text.empty()) {
        Decoded const next = decode_utf8(text);
        made += next.valid ? text.substr(0, next.size) : "\uFFFD";
        text.remove_prefix(next.size);
    }
    return made;
}

std::string_view encoding_problem(std::string_view text)
{
    if (text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF")) {
        return "it is UTF-16; save it as UTF-8";
    }
    return text.starts_with("\x1F\x8B") ? "it is compressed with gzip; unpack it" : "";
}

std::string escape_controls(std::string_view text)
{
    std::string made;
    for (Decoded next{}; !text.empty(); text.remove_prefix(next.size)) {
        next = decode_utf8(text);
        auto const code = static_cast<std::uint32_t>(next.character);
        if ((code >= ' ' && code < 0x7F) || code >= 0xA0 || code == '\t') {
            made += next.valid ? text.substr(0, next.size) : "\uFFFD";
        } else {
            made += code == '\n' ? "\\n" : fmt::format("\\u{:04x}", code);
        }
    }
    return made;
}

// Each rule of RFC 3629, section 4, concerns a byte and the three before it, so sixteen bytes are
// checked at once. Zeros surround the text, and reveal a character that is cut off at the end.
bool is_utf8(std::string_view text) noexcept
{
    using Block = unsigned char __attribute__((vector_size(16)));
    using Signed = signed char __attribute__((vector_size(16)));
    constexpr std::size_t context = 3;
    Signed wrong{};
    for (std::size_t at = 0; at <= text.size(); at += sizeof(Block)) {
        char padded[context + sizeof(Block)];
        char const* bytes = text.data() + at;
        if (at == 0 || text.size() - at < sizeof(Block)) [[unlikely]] {
            std::size_t const known = at == 0 ? 0 : context;
            std::ranges::fill(padded, '\0');
            text.copy(padded + context - known, known + sizeof(Block), at - known);
            bytes = padded + context;
        }
        auto const before = [bytes](std::ptrdiff_t distance) {
            Block block;
            std::memcpy(&block, bytes - distance, sizeof block);
            return block;
        };
        auto const has = [](Block block, unsigned char bits) { return (block & bits) == bits; };
        Block const byte = before(0);
        Block const last = before(1);
        auto const value = std::bit_cast<Signed>(byte); // SSE2 compares only signed bytes.
        wrong |= (value < std::int8_t(0xC0)) ^
                 (has(last, 0xC0) | has(before(2), 0xE0) | has(before(3), 0xF0));
        wrong |= ((byte & 0xFE) == 0xC0) | (byte >= 0xF5);
        // 0xE0 and 0xF0 need a high second byte, because the form would be overlong. 0xED and 0xF4
        // need a low one, because of the surrogates and the end of Unicode.
        wrong |= last == (std::bit_cast<Block>((value > std::int8_t(0x9F)) & 0x0D) | 0xE0);
        wrong |= last == (std::bit_cast<Block>((value > std::int8_t(0x8F)) & 0x04) | 0xF0);
    }
    return std::bit_cast<u128>(wrong) == 0;
}

// -- quoting for JSON

namespace {

/// Whether a byte is printable ASCII that needs no escape.
constexpr auto is_plain_byte = [] {
    std::array<bool, 256> plain{};
    for (std::size_t byte = ' '; byte <= '~'; ++byte) {
        plain[byte] = byte != '"' && byte != '\\';
    }
    return plain;
}();

/// Copies the text, and returns true if no byte needs an escape or a check. It examines eight bytes
/// at a time: the top bit of a byte is set by subtracting more than its value.
inline bool copy_plain_text(std::string_view text, char* out)
{
    constexpr std::uint64_t ones = 0x0101'0101'0101'0101;
    std::uint64_t word = 0;
    std::uint64_t special = 0;
    if (text.size() < sizeof word) {
        return std::ranges::all_of(text, [&](char byte) {
            *out++ = byte;
            return is_plain_byte[static_cast<unsigned char>(byte)];
        });
    }
    for (std::size_t next = 0; next < text.size(); next += sizeof word) {
        std::size_t const at = std::min(next, text.size() - sizeof word); // The last word overlaps.
        std::memcpy(&word, text.data() + at, sizeof word);
        std::memcpy(out + at, &word, sizeof word);
        special |= word | (word - ones * ' ') | ((word ^ ones * '"') - ones) |
                   ((word ^ ones * '\\') - ones);
    }
    return (special & ones * 0x80) == 0;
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

// Appends a JSON string. The comma before it and the colon after it have the size 0 or 1.
inline void append_between(std::string& out, std::size_t comma, std::string_view text,
                           std::size_t colon)
{
    std::size_t const start = out.size() + comma;
    std::size_t const end = start + text.size() + 2;
    bool is_plain = false;
    out.resize_and_overwrite(end + colon, [&](char* bytes, std::size_t size) {
        bytes[start - comma] = ',';
        bytes[size - 1] = ':';
        bytes[start] = bytes[end - 1] = '"';
        is_plain = copy_plain_text(text, bytes + start + 1);
        return is_plain ? size : start;
    });
    if (!is_plain) {
        append_json_string(out, text, ControlEscapes::shortest);
        out.append(colon, ':');
    }
}

} // namespace

void write_json_text(std::string& out, std::string_view text)
{
    append_between(out, 0, text, 0);
}

void write_json_key(std::string& out, std::string_view text, bool is_first)
{
    append_between(out, is_first ? 0 : 1, text, 1);
}

std::string json_quoted(std::string_view text, ControlEscapes escapes)
{
    std::string quoted;
    append_json_string(quoted, text, escapes);
    return quoted;
}

} // namespace janus::detail

namespace janus::characters {

// -- classes and cases

namespace {

// Returns the run that contains the character, or null.
tables::Run const* find_run(std::span<tables::Run const> table, char32_t c)
{
    auto const run = std::ranges::lower_bound(table, c, {}, &tables::Run::last);
    return run != table.end() && run->first <= c && (c - run->first) % run->step == 0 ? &*run
                                                                                      : nullptr;
}

char32_t map_case(std::span<tables::Run const> table, char32_t c)
{
    tables::Run const* const run = find_run(table, c);
    return run ? static_cast<char32_t>(static_cast<int>(c) + run->offset) : c;
}

} // namespace

Option<std::int64_t> to_digit(char32_t c, std::int64_t radix, std::source_location where)
{
    constexpr std::int64_t max_radix = 36; // ten digits and 26 letters
    if (radix < 2 || radix > max_radix) {
        panic("P004", fmt::format("a radix must lie between 2 and 36, not {}", radix), where);
    }
    if (!is_ascii_alphanumeric(c)) {
        return none;
    }
    std::int64_t const value = is_ascii_digit(c) ? c - U'0' : to_ascii_lowercase(c) - U'a' + 10;
    return value < radix ? some(value) : none;
}

bool is_digit(char32_t c, std::int64_t radix, std::source_location where)
{
    return to_digit(c, radix, where).is_some();
}

// These are the characters with the property White_Space in Unicode's PropList.txt.
bool is_whitespace(char32_t c)
{
    return c == ' ' || (c >= '\t' && c <= '\r') || c == 0x85 || c == 0xA0 || c == 0x1680 ||
           (c >= 0x2000 && c <= 0x200A) || c == 0x2028 || c == 0x2029 || c == 0x202F ||
           c == 0x205F || c == 0x3000;
}

bool is_numeric(char32_t c)
{
    return find_run(tables::numeric, c) != nullptr;
}

bool is_alphabetic(char32_t c)
{
    return is_ascii(c) ? is_ascii_alphabetic(c) : find_run(tables::alphabetic, c) != nullptr;
}

bool is_alphanumeric(char32_t c)
{
    return is_alphabetic(c) || is_numeric(c);
}

bool is_uppercase(char32_t c)
{
    return is_ascii(c) ? is_ascii_uppercase(c) : find_run(tables::uppercase, c) != nullptr;
}

bool is_lowercase(char32_t c)
{
    return is_ascii(c) ? is_ascii_lowercase(c) : find_run(tables::lowercase, c) != nullptr;
}

char32_t to_uppercase(char32_t c)
{
    return is_ascii(c) ? to_ascii_uppercase(c) : map_case(tables::to_uppercase, c);
}

char32_t to_lowercase(char32_t c)
{
    return is_ascii(c) ? to_ascii_lowercase(c) : map_case(tables::to_lowercase, c);
}

} // namespace janus::characters
