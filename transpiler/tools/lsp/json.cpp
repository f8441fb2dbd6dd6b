#include "lsp/json.hpp"

#include "source/utf8.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <fmt/format.h>
#include <limits>

namespace janus::lsp {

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

std::uint32_t number_at(Json const& value, std::string_view path)
{
    Json const& found = member(value, path);
    if (!found.is_number()) {
        reject_parameter(path, "a number");
    }
    constexpr double max = std::numeric_limits<std::uint32_t>::max();
    return static_cast<std::uint32_t>(std::clamp(found.to_number<double>(), 0.0, max));
}

} // namespace janus::lsp
