#include "emit/writer.hpp"

#include <algorithm>
#include <initializer_list>
#include <utility>

namespace janus::emit {
namespace {

std::string directive_end(std::string_view path)
{
    std::string text = " \"";
    for (char const c : path) {
        if (c == '"' || c == '\\') {
            text += '\\';
        }
        text += c;
    }
    return text + "\"\n";
}

constexpr std::size_t max_line_length = 100;
constexpr std::string_view body_indent = "    ";

std::size_t indent_of(std::string_view line)
{
    return std::min(line.find_first_not_of(' '), line.size());
}

std::string_view trimmed(std::string_view line)
{
    return line.substr(indent_of(line));
}

bool starts_with_any(std::string_view line, std::initializer_list<std::string_view> prefixes)
{
    return std::ranges::any_of(prefixes, [line](auto prefix) { return line.starts_with(prefix); });
}

/// Returns whether the text has more than comments and blank lines.
bool has_code(std::string_view text)
{
    while (text.starts_with('\n') || text.starts_with("//")) {
        text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
    }
    return !text.empty();
}

/// Returns the line with the closing brace if an `if` without an `else` begins at `first`, or 0.
std::size_t end_of_if(Lines const& lines, std::size_t first)
{
    std::string_view const head = lines.text(first);
    if (!trimmed(head).starts_with("if (") || !head.ends_with(") {")) {
        return 0;
    }
    std::size_t last = first + 1;
    while (last + 1 < lines.count() && indent_of(lines.text(last)) > indent_of(head)) {
        ++last;
    }
    return trimmed(lines.text(last)) == "}" ? last : 0;
}

enum class Part : std::uint8_t { work, end, none };

/// Classifies a line as doing work, or as ending a block and the lifetime of its variables. Labels,
/// comments and opening braces do neither.
Part part_of(std::string_view line)
{
    if (line.starts_with('}')) {
        return line.starts_with("} else if") ? Part::work : Part::end;
    }
    bool const around = starts_with_any(line, {"//", "{", "case ", "default:", "[[fallthrough]]"});
    bool const is_label = line.ends_with(":;") || line.ends_with(':');
    return line.empty() || around || is_label ? Part::none : Part::work;
}

} // namespace

Writer::Writer(source::SourceSet const& sources, LineNames const& names)
    : sources_(sources), enabled_(names.enabled), header_(names.header),
      source_end_(directive_end(names.source)),
      generated_end_(names.generated.empty() ? "" : directive_end(names.generated)),
      path_of_(names.path_of)
{}

void Writer::text(std::string_view lines)
{
    if (has_code(lines)) {
        unmap();
    }
    append(lines);
}

void Writer::checks(std::vector<lowering::cpp::Check> const& lines)
{
    if (!lines.empty()) {
        append("\n// Compares the `extern` declarations with the headers.\n");
    }
    for (auto const& line : lines) {
        if (!line.span.empty()) {
            mapped_ = 0; // The previous directive may be in a block that `#ifndef` skips.
            map_begin(line.span);
        }
        append(line.text + "\n");
    }
}

std::string Writer::take()
{
    // Compilers attribute the initialisation of a file's variables to its last line.
    unmap();
    return std::move(text_);
}

void Writer::append(std::string_view lines)
{
    text_ += lines;
    auto const ends = static_cast<std::uint32_t>(std::ranges::count(lines, '\n'));
    line_ += ends;
    if (mapped_ != 0) {
        mapped_ += ends;
    }
}

void Writer::line_directive(std::uint32_t line, std::string const& file)
{
    text_ += "#line ";
    text_ += std::to_string(line);
    text_ += file;
}

void Writer::mark(std::uint32_t line)
{
    marked_.push_back({line_, line});
    mapped_ = line;
}

void Writer::map(source::SourceFile const& file, std::uint32_t offset)
{
    std::uint32_t const line = file.position(offset).line;
    if (!header_ && path_of_ && std::exchange(mapped_file_, &file) != &file) {
        source_end_ = directive_end(path_of_(file));
        mapped_ = 0;
    }
    if (!enabled_ || mapped_ == line) {
        return;
    }
    if (header_) {
        return mark(line);
    }
    line_directive(line, mapped_ == 0 ? source_end_ : "\n");
    ++line_;
    mapped_ = line;
}

void Writer::unmap()
{
    if (mapped_ == 0 || generated_end_.empty()) {
        return;
    }
    ++line_;
    mapped_ = 0;
    line_directive(line_, generated_end_);
}

void Writer::map_begin(source::Span written)
{
    if (!written.empty()) {
        map(sources_[written.file], written.begin);
    }
}

// A header maps only the lines that can panic, and closing braces cannot.
void Writer::map_end(source::Span written)
{
    if (!written.empty() && !header_) {
        map(sources_[written.file], written.end - 1);
    }
}

void Writer::function(std::string const& head, std::vector<lowering::cpp::Stmt> const& statements,
                      source::Span written)
{
    Lines const lines = body_lines(statements, body_indent.size());
    if (written.empty() || !writes_directives()) {
        text(head + "{\n");
    } else if (std::ranges::count(head, '\n') == 1 && head.size() < max_line_length) {
        // Coverage tools count at the head and debuggers stop at the brace, so both must map to the
        // first line. One directive is enough if they share a line.
        std::string const opening = head.substr(0, head.size() - 1) + " {";
        source::Span const end{written.file, written.end - 1, written.end};
        if (begin_on_same_line(written, end) && join(opening, written, lines, 0, lines.count())) {
            return;
        }
        map_begin(written);
        append(opening + "\n");
    } else {
        map_begin(written);
        append(head);
        map_begin(written);
        append("{\n");
    }
    body(lines);
    map_end(written);
    append("}\n");
}

bool Writer::begin_on_same_line(source::Span a, source::Span b) const
{
    return !a.empty() && !b.empty() && a.file == b.file &&
           sources_[a.file].position(a.begin).line == sources_[b.file].position(b.begin).line;
}

bool Writer::join(std::string opening, source::Span origin, Lines const& lines, std::size_t begin,
                  std::size_t end)
{
    for (std::size_t line = begin; line < end; ++line) {
        std::string_view const code = trimmed(lines.text(line));
        if (!begin_on_same_line(origin, lines.origin(line)) || lines.has_comment(line) ||
            code.starts_with("//") || !code.ends_with(';')) {
            return false;
        }
        opening.append(" ") += code;
    }
    opening += " }";
    if (opening.size() > max_line_length) {
        return false;
    }
    map_begin(origin);
    append(opening + "\n");
    return true;
}

void Writer::body(Lines const& lines)
{
    std::size_t unreached_end = lines.count(); // the `}` of an `if` that only returns or throws
    bool is_in_assertion = false;
    std::string copy;
    for (std::size_t line = 0; line < lines.count(); ++line) {
        copy = lines.size(line) != 0 ? body_indent : "";
        lines.copy(line, copy);
        if (std::size_t const last = writes_directives() ? end_of_if(lines, line) : 0) {
            if (!lines.has_comment(line) && !lines.has_comment(last) &&
                join(copy, lines.origin(line), lines, line + 1, last)) {
                line = last;
                continue;
            }
            if (starts_with_any(trimmed(lines.text(line + 1)),
                                {"return ", "co_return ", "throw "})) {
                unreached_end = last;
            }
        }
        std::string_view const code = trimmed(lines.text(line));
        // No error is reported at the message of a `static_assert`, and it produces no code.
        bool const is_message = is_in_assertion && code.starts_with('"');
        is_in_assertion =
            (is_in_assertion || code.starts_with("static_assert(")) && !code.ends_with(';');
        Part const part = part_of(code);
        if (part == Part::work && !is_message) {
            map_begin(lines.origin(line));
        } else if (part == Part::end && line != unreached_end) {
            map_end(lines.origin(line));
        }
        append(copy += '\n');
    }
    if (header_ && mapped_ != 0) {
        mark(0);
    }
}

} // namespace janus::emit
