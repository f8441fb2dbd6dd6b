#include "lsp/protocol.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <limits>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "source/utf8.hpp"

namespace janus::lsp {

// -- JSON

namespace {

constexpr std::size_t escape_size = 6; // \uXXXX

/// Returns the UTF-16 code unit of the `\u` escape at an offset, or 0 if there is none.
unsigned escaped_unit(std::string const& text, std::size_t at)
{
    unsigned unit = 0;
    if (at + escape_size <= text.size() && text.compare(at, 2, "\\u") == 0) {
        std::from_chars(text.data() + at + 2, text.data() + at + escape_size, unit, 16);
    }
    return unit;
}

/// Replaces each half of a surrogate pair that stands alone with U+FFFD. An editor that stores
/// UTF-16 can send one, and Boost.JSON would reject the whole text of the document.
void replace_lone_surrogates(std::string& text)
{
    auto const is_high = [](unsigned unit) { return (unit & 0xFC00U) == 0xD800U; };
    auto const is_low = [](unsigned unit) { return (unit & 0xFC00U) == 0xDC00U; };
    for (std::size_t at = text.find('\\'); at != text.npos; at = text.find('\\', at + 2)) {
        unsigned const unit = escaped_unit(text, at);
        if (is_high(unit) && is_low(escaped_unit(text, at + escape_size))) {
            at += escape_size;
        } else if (is_high(unit) || is_low(unit)) {
            text.replace(at, escape_size, "\\ufffd");
        }
    }
}

[[noreturn]] void reject_parameter(std::string_view path, std::string_view kind)
{
    throw RequestError(ErrorCode::invalid_params,
                       fmt::format("the parameter '{}' must be {}", path, kind));
}

} // namespace

std::optional<Json> parse_json(std::string text)
{
    replace_lone_surrogates(text);
    boost::json::parse_options options;
    // Neovim sends the bytes of its buffer. The lexer reports those that are not UTF-8.
    options.allow_invalid_utf8 = true;
    std::error_code error;
    Json value = boost::json::parse(text, error, {}, options);
    if (error) {
        return std::nullopt;
    }
    return std::optional<Json>(std::in_place, std::move(value));
}

std::string json_text(Json const& value)
{
    std::string text = boost::json::serialize(value);
    return source::find_invalid_utf8(text) ? source::as_utf8(text) : text;
}

Json const& member(Json const& value, std::string_view path)
{
    static Json const absent;
    std::size_t const dot = path.find('.');
    Json const* const found =
        value.is_object() ? value.get_object().if_contains(path.substr(0, dot)) : nullptr;
    if (!found) {
        return absent;
    }
    return dot == path.npos ? *found : member(*found, path.substr(dot + 1));
}

Array const& array_at(Json const& value, std::string_view path)
{
    static Array const empty;
    Array const* const found = member(value, path).if_array();
    return found ? *found : empty;
}

bool is_true_at(Json const& value, std::string_view path)
{
    bool const* const found = member(value, path).if_bool();
    return found && *found;
}

std::string_view string_at(Json const& value, std::string_view path)
{
    boost::json::string const* const found = member(value, path).if_string();
    if (!found) {
        reject_parameter(path, "a string");
    }
    return {found->data(), found->size()};
}

// -- Positions

namespace {

/// Returns the number at `path`, clamped to the range of the result. Throws RequestError if there
/// is none.
std::uint32_t number_at(Json const& value, std::string_view path)
{
    Json const& found = member(value, path);
    if (!found.is_number()) {
        reject_parameter(path, "a number");
    }
    constexpr double max = std::numeric_limits<std::uint32_t>::max();
    return static_cast<std::uint32_t>(std::clamp(found.to_number<double>(), 0.0, max));
}

bool continues_character(char byte)
{
    return (byte & '\xC0') == '\x80';
}

/// Returns the columns that a byte adds. In UTF-16, the first byte counts for its whole character.
std::uint32_t columns_of(char byte, Encoding encoding)
{
    if (encoding == Encoding::utf8) {
        return 1;
    }
    bool const needs_surrogates = static_cast<unsigned char>(byte) >= 0xF0;
    return continues_character(byte) ? 0 : needs_surrogates ? 2 : 1;
}

} // namespace

std::uint32_t column_count(std::string_view text, Encoding encoding)
{
    std::uint32_t count = 0;
    for (char const byte : text) {
        count += columns_of(byte, encoding);
    }
    return count;
}

std::uint32_t Positions::offset(Json const& position) const
{
    std::uint32_t const number = number_at(position, "line");
    std::uint32_t const wanted = number_at(position, "character");
    if (number >= file_.line_count()) {
        return file_.whole().end;
    }
    std::string_view const text = file_.line_text(number + 1);
    std::uint32_t size = 0;
    for (std::uint32_t columns = 0;
         size < text.size() && (columns < wanted || continues_character(text[size])); ++size) {
        columns += columns_of(text[size], encoding_);
    }
    return file_.line_begin(number + 1) + size;
}

source::Span Positions::span(Json const& range) const
{
    std::uint32_t const begin = offset(member(range, "start"));
    return {file_.id(), begin, std::max(begin, offset(member(range, "end")))};
}

std::uint32_t Positions::line(std::uint32_t offset) const
{
    return file_.position(offset).line - 1;
}

std::uint32_t Positions::column(std::uint32_t offset) const
{
    source::Position const place = file_.position(offset);
    return column_count(file_.line_text(place.line).substr(0, place.column - 1), encoding_);
}

Object Positions::position(std::uint32_t offset) const
{
    return {{"line", line(offset)}, {"character", column(offset)}};
}

Object Positions::range(source::Span span) const
{
    return {{"start", position(span.begin)}, {"end", position(span.end)}};
}

// -- URIs

std::optional<std::string> path_of_uri(std::string_view uri)
{
    for (std::string_view const prefix : {"file://localhost/", "file:///", "file:/"}) {
        if (uri.starts_with(prefix)) {
            uri.remove_prefix(prefix.size() - 1);
            break;
        }
    }
    if (!uri.starts_with('/') || uri.starts_with("//")) {
        return std::nullopt;
    }
    std::string path;
    for (std::size_t at = 0; at < uri.size(); ++at) {
        unsigned char byte = 0;
        char const* const digits = uri.data() + at + 1;
        bool const is_escape = uri[at] == '%' && at + 2 < uri.size() &&
                               std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
        path += is_escape ? static_cast<char>(byte) : uri[at];
        at += is_escape ? 2 : 0;
    }
    return path.find('\0') == path.npos ? std::optional{path} : std::nullopt;
}

std::string uri_of_path(std::string_view path)
{
    return "file://" + percent_encoded(path);
}

std::string percent_encoded(std::string_view text)
{
    constexpr std::string_view marks = "/-._~";
    std::string encoded;
    for (char const c : text) {
        auto const byte = static_cast<unsigned char>(c);
        if (std::isalnum(byte) != 0 || marks.find(c) != marks.npos) {
            encoded += c;
        } else {
            encoded += fmt::format("%{:02X}", byte);
        }
    }
    return encoded;
}

// -- Capabilities

Client::Client(Json const& capabilities)
{
    auto const lists = [&](std::string_view path, char const* word) {
        return std::ranges::any_of(array_at(capabilities, path), [&](Json const& element) {
            return element.is_string() && element.get_string() == word;
        });
    };
    Json const& text = member(capabilities, "textDocument");
    encoding = lists("general.positionEncodings", "utf-8") ? Encoding::utf8 : Encoding::utf16;
    has_snippets = is_true_at(text, "completion.completionItem.snippetSupport");
    has_markdown = lists("textDocument.hover.contentFormat", "markdown");
    has_nested_symbols = is_true_at(text, "documentSymbol.hierarchicalDocumentSymbolSupport");
    has_parameter_offsets = is_true_at(
        text, "signatureHelp.signatureInformation.parameterInformation.labelOffsetSupport");
    has_versioned_edits = is_true_at(capabilities, "workspace.workspaceEdit.documentChanges");
}

} // namespace janus::lsp
