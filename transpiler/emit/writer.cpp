#include "emit/writer.hpp"

#include <algorithm>
#include <array>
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

enum class Part : std::uint8_t { work, end, none };

/// Classifies a line as doing work, or as ending a block and the lifetime of its variables. Labels,
/// comments and opening braces do neither.
Part part_of(std::string_view line)
{
    line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
    if (line.starts_with('}')) {
        return line.starts_with("} else if") ? Part::work : Part::end;
    }
    constexpr std::array<std::string_view, 4> others{"//", "{", "case ", "default:"};
    bool const around = std::any_of(others.begin(), others.end(), [line](std::string_view begin) {
        return line.starts_with(begin);
    });
    return line.empty() || around || line.ends_with(":;") ? Part::none : Part::work;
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
    std::size_t const begin = text_.size();
    text_ += lines;
    count_lines(begin);
}

void Writer::checks(std::vector<lowering::cpp::Check> const& lines)
{
    if (!lines.empty()) {
        text("\n// Compares the `extern` declarations with the headers.\n");
    }
    for (auto const& line : lines) {
        map_begin(line.span);
        text(line.text + "\n");
    }
    unmap();
}

void Writer::count_lines(std::size_t begin)
{
    auto const ends = static_cast<std::uint32_t>(
        std::count(text_.begin() + static_cast<std::ptrdiff_t>(begin), text_.end(), '\n'));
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
    line_directive(line, source_end_);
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
    // Coverage tools count at the head and debuggers stop at the brace, so both map to the first
    // line.
    for (std::string const& part : {head, std::string("{\n")}) {
        if (!header_) {
            map_begin(written);
        }
        text(part);
    }
    body(statements);
    map_end(written);
    text("}\n");
    unmap();
}

void Writer::body(std::vector<lowering::cpp::Stmt> const& statements)
{
    Lines lines;
    add_statements(statements, 4, lines);
    for (std::size_t line = 0; line < lines.count(); ++line) {
        source::Span const origin = lines.origin(line);
        Part const part = part_of(lines.text(line));
        if (part == Part::work) {
            map_begin(origin);
        } else if (part == Part::end) {
            map_end(origin);
        }
        std::size_t const begin = text_.size();
        if (lines.size(line) != 0) {
            text_ += "    ";
            lines.copy(line, text_);
        }
        text_ += '\n';
        count_lines(begin);
    }
    if (header_ && mapped_ != 0) {
        mark(0);
    }
}

} // namespace janus::emit
