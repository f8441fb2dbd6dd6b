#include "lsp/positions.hpp"

#include <algorithm>

namespace janus::lsp {

namespace {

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

} // namespace janus::lsp
