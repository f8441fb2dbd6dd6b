#include "diagnostics/render.hpp"

#include <algorithm>
#include <cstdint>
#include <span>

#include <fmt/format.h>

#include "source/utf8.hpp"

namespace janus::diagnostics {

// -- Display width

namespace {

struct Range {
    char32_t first;
    char32_t last;
};

// These tables list whole Unicode blocks. That is imprecise, but good enough to align carets.
constexpr Range zero_width[] = {{0x0300, 0x036F}, {0x0483, 0x0489}, {0x0591, 0x05BD},
                                {0x0610, 0x061A}, {0x064B, 0x065F}, {0x200B, 0x200F},
                                {0x20D0, 0x20FF}, {0xFE00, 0xFE0F}, {0xFE20, 0xFE2F}};
constexpr Range double_width[] = {{0x1100, 0x115F},   {0x2E80, 0x303E},  {0x3041, 0x33FF},
                                  {0x3400, 0x4DBF},   {0x4E00, 0x9FFF},  {0xA000, 0xA4CF},
                                  {0xAC00, 0xD7A3},   {0xF900, 0xFAFF},  {0xFF00, 0xFF60},
                                  {0x1F300, 0x1FAFF}, {0x20000, 0x3FFFD}};

bool within(std::span<Range const> ranges, char32_t character) noexcept
{
    return std::ranges::any_of(
        ranges, [&](Range range) { return range.first <= character && character <= range.last; });
}

struct Decoded {
    char32_t character;
    std::size_t size;
    bool valid;
};

/// Decodes the first character. A byte that begins no valid sequence counts as one character.
Decoded decode(std::string_view text) noexcept
{
    std::size_t const size = source::code_point_size(text.front());
    if (source::find_invalid_utf8(text.substr(0, size))) {
        return {.character = U'\uFFFD', .size = 1, .valid = false};
    }
    return {.character = source::first_code_point(text), .size = size, .valid = true};
}

} // namespace

std::size_t display_width(std::string_view text) noexcept
{
    std::size_t width = 0;
    while (!text.empty()) {
        auto const [character, size, valid] = decode(text);
        if (!within(zero_width, character)) {
            width += within(double_width, character) ? 2 : 1;
        }
        text.remove_prefix(size);
    }
    return width;
}

std::string printable(std::string_view text)
{
    std::string result;
    result.reserve(text.size());
    while (!text.empty()) {
        auto const [character, size, valid] = decode(text);
        if (character == '\t') {
            result += "    ";
        } else if (!valid || character < U' ' || character == U'\x7F') {
            result += '?';
        } else {
            result += text.substr(0, size);
        }
        text.remove_prefix(size);
    }
    return result;
}

// -- Text

namespace {

// Longer lines are truncated, so that a diagnostic stays readable for any input.
constexpr std::size_t max_line_bytes = 400;

std::string place_text(source::Span span, source::SourceSet const& sources)
{
    if (span.file >= sources.size()) {
        return "<unknown>";
    }
    auto const& file = sources[span.file];
    auto const position = file.position(span.begin);
    return fmt::format("{}:{}:{}", file.path(), position.line, position.column);
}

struct Excerpt {
    std::string before;
    std::string marked;
    std::string after;
};

Excerpt excerpt_of(source::SourceFile const& file, source::Span span)
{
    auto const position = file.position(span.begin);
    auto line = file.line_text(position.line);
    std::size_t begin = std::min<std::size_t>(position.column - 1, line.size());
    std::size_t end = std::min<std::size_t>(begin + span.size(), line.size());
    if (line.size() > max_line_bytes) {
        std::size_t const cut = begin > max_line_bytes / 2 ? begin - max_line_bytes / 2 : 0;
        line = line.substr(cut, max_line_bytes);
        begin -= cut;
        end = std::min(end - cut, line.size());
    }
    return {printable(line.substr(0, begin)), printable(line.substr(begin, end - begin)),
            printable(line.substr(end))};
}

void append_source_line(std::string& out, source::SourceFile const& file, source::Span span)
{
    auto const excerpt = excerpt_of(file, span);
    std::string const number = fmt::format("{:>3} ", file.position(span.begin).line);
    std::string const beside(number.size(), ' ');
    std::string const padding(display_width(excerpt.before), ' ');
    std::string const carets(std::max<std::size_t>(display_width(excerpt.marked), 1), '^');
    out += beside + "|\n";
    out += fmt::format("{}| {}{}{}\n", number, excerpt.before, excerpt.marked, excerpt.after);
    out += fmt::format("{}| {}{}\n", beside, padding, carets);
}

} // namespace

std::string render_text(Diagnostic const& diagnostic, source::SourceSet const& sources)
{
    std::string out =
        fmt::format("{}: {}[{}]: {}\n", place_text(diagnostic.span, sources),
                    name_of(diagnostic.severity), name_of(diagnostic.code), diagnostic.message);
    if (diagnostic.span.file < sources.size()) {
        append_source_line(out, sources[diagnostic.span.file], diagnostic.span);
    }
    for (auto const& note : diagnostic.notes) {
        out += fmt::format("  = {}\n", note);
    }
    if (!diagnostic.help.empty()) {
        out += fmt::format("  help: {}\n", diagnostic.help);
    }
    if (!diagnostic.replacement.empty()) {
        out += fmt::format("        {}\n", diagnostic.replacement);
    }
    for (auto const& place : diagnostic.places) {
        if (place.span.file >= sources.size()) {
            continue; // built-in declarations have no source file
        }
        out += fmt::format("  --> {}: {}\n", place_text(place.span, sources), place.text);
    }
    return out;
}

std::string render_text(Diagnostics const& diagnostics, source::SourceSet const& sources)
{
    std::string out;
    auto const entries = diagnostics.sorted();
    for (std::size_t at = 0; at < entries.size(); ++at) {
        out += render_text(entries[at], sources);
        auto const file = entries[at].span.file;
        bool const last_of_file = at + 1 == entries.size() || entries[at + 1].span.file != file;
        if (auto const hidden = diagnostics.hidden_errors(file); last_of_file && hidden != 0) {
            out += fmt::format("{}: note: {} more errors in this file are not shown\n",
                               file < sources.size() ? sources[file].path() : "<unknown>", hidden);
        }
    }
    if (!entries.empty()) {
        out += fmt::format("{}: {} errors, {} warnings generated\n",
                           diagnostics.has_errors() ? "error" : "warning",
                           diagnostics.error_count(), diagnostics.warning_count());
    }
    return out;
}

// -- JSON

namespace {

std::string location(source::Span span, source::SourceSet const& sources)
{
    if (span.file >= sources.size()) {
        return R"({"file":"","line":1,"column":1,"end_line":1,"end_column":1})";
    }
    auto const& file = sources[span.file];
    auto const begin = file.position(span.begin);
    auto const end = file.position(span.end);
    return fmt::format(R"({{"file":{},"line":{},"column":{},"end_line":{},"end_column":{}}})",
                       json_string(file.path()), begin.line, begin.column, end.line, end.column);
}

std::string fixes(Diagnostic const& diagnostic, source::SourceSet const& sources)
{
    if (diagnostic.help.empty() && diagnostic.replacement.empty()) {
        return "[]";
    }
    std::string out = fmt::format(R"([{{"description":{})", json_string(diagnostic.help));
    if (!diagnostic.replacement.empty()) {
        out += fmt::format(R"(,"replacement":{},"location":{})",
                           json_string(diagnostic.replacement), location(diagnostic.span, sources));
    }
    return out + "}]";
}

} // namespace

std::string render_json(Diagnostic const& diagnostic, source::SourceSet const& sources)
{
    std::string explanation;
    for (auto const& note : diagnostic.notes) {
        explanation += explanation.empty() ? note : "\n" + note;
    }
    std::string related;
    for (auto const& place : diagnostic.places) {
        if (place.span.file >= sources.size()) {
            continue;
        }
        related += fmt::format(R"({}{{"location":{},"text":{}}})", related.empty() ? "" : ",",
                               location(place.span, sources), json_string(place.text));
    }
    return fmt::format(
        R"({{"schema_version":1,"code":"{}","severity":"{}","location":{},"summary":{},)"
        R"("explanation":{},"fixes":{},"related":[{}]}})"
        "\n",
        name_of(diagnostic.code), name_of(diagnostic.severity), location(diagnostic.span, sources),
        json_string(diagnostic.message), json_string(explanation), fixes(diagnostic, sources),
        related);
}

std::string render_json(Diagnostics const& diagnostics, source::SourceSet const& sources)
{
    std::string out;
    for (auto const& entry : diagnostics.sorted()) {
        out += render_json(entry, sources);
    }
    return out;
}

} // namespace janus::diagnostics
