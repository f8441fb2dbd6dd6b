#include "lowering/spelling/comments.hpp"

#include <algorithm>

namespace janus::lowering {

using Form = ast::Comment::Form;

namespace {

/// Returns the index of the first comment at or after `from`. The comments are sorted by position.
std::size_t first_from(std::vector<ast::Comment> const& all, std::uint32_t from)
{
    auto const first = std::ranges::partition_point(
        all, [from](ast::Comment const& comment) { return comment.span.begin < from; });
    return static_cast<std::size_t>(first - all.begin());
}

} // namespace

Comments::Comments(ast::Module const* module, source::SourceFile const* file)
    : module_(module), file_(file), taken_(module ? module->comments.size() : 0, false)
{
    if (!module || !file) {
        return;
    }
    for (ast::Body const& body : module->bodies) {
        if (body.is_test) {
            tests_.push_back(body.extent);
            tests_.back().begin = gap_before(start_with_annotations(body.extent.begin));
        }
    }
}

void Comments::add_lines(ast::Comment const& comment, std::string_view mark,
                         std::vector<std::string>& lines) const
{
    std::string_view text = comment.text;
    for (;;) {
        // C++ also ends a line at a carriage return that no line feed follows.
        std::size_t end = text.find_first_of("\r\n");
        if (end != std::string_view::npos && text[end] == '\r') {
            end = end + 1 == text.size() ? std::string_view::npos
                                         : end + (text[end + 1] == '\n' ? 1 : 0);
        }
        std::string_view line = text.substr(0, end);
        while (!line.empty() &&
               (line.back() == ' ' || line.back() == '\r' || line.back() == '\t')) {
            line.remove_suffix(1);
        }
        if (end != std::string_view::npos || text.data() != comment.text.data()) {
            // Lines of a block comment lose the indentation they had in the source.
            std::size_t const begin = line.find_first_not_of(" \t");
            line = begin == std::string_view::npos ? std::string_view{} : line.substr(begin);
        }
        // A backslash at the end would swallow the next line.
        bool const joins_next_line = line.ends_with('\\');
        std::string_view const gap = line.empty() || line.starts_with(' ') ? "" : " ";
        lines.push_back(std::string(mark) + std::string(gap) + std::string(line) +
                        (joins_next_line ? "." : ""));
        if (end == std::string_view::npos) {
            return;
        }
        text.remove_prefix(end + 1);
    }
}

std::vector<std::string> Comments::take(std::uint32_t from, std::uint32_t to)
{
    std::vector<std::string> lines;
    if (!module_) {
        return lines;
    }
    auto const& all = module_->comments;
    for (std::size_t i = first_from(all, from); i < all.size() && all[i].span.begin < to; ++i) {
        bool const documents = all[i].form == Form::doc || all[i].form == Form::module_doc;
        if (taken_[i] || documents) {
            continue;
        }
        taken_[i] = true;
        add_lines(all[i], "//", lines);
        std::uint32_t const end = i + 1 < all.size() ? std::min(all[i + 1].span.begin, to) : to;
        if (all[i].span.end < end && end < file_->text().size() &&
            has_empty_line(all[i].span.end, end)) {
            lines.emplace_back();
        }
    }
    return lines;
}

/// Returns the start of the line of `at`, or of the lines above it that hold only an annotation.
std::uint32_t Comments::start_with_annotations(std::uint32_t at) const
{
    std::string_view const text = file_->text();
    std::size_t start = text.substr(0, at).rfind('\n') + 1; // npos + 1 is 0
    while (start > 0) {
        std::size_t const above = text.substr(0, start - 1).rfind('\n') + 1;
        std::string_view line = text.substr(above, start - above);
        line.remove_prefix(line.find_first_not_of(" \t"));
        // `rest` is the position after `@name` or `@name(…)`.
        std::size_t const end = line.find_first_of(" (\r\n");
        std::size_t const rest = line[end] == '(' ? line.find(')') + 1 : end;
        if (!line.starts_with('@') || line.find_first_not_of(" \r\n", rest) != line.npos) {
            break;
        }
        start = above;
    }
    return static_cast<std::uint32_t>(start);
}

bool Comments::begins_line(std::uint32_t at) const
{
    if (!file_) {
        return false;
    }
    std::string_view line = file_->text().substr(0, at);
    line.remove_prefix(line.rfind('\n') + 1);
    line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
    return line.empty() || (line.starts_with('@') && line.find('{') == line.npos);
}

std::vector<std::string> Comments::take_around(source::Span declaration)
{
    if (!module_ || declaration.empty() || declaration.file != module_->file) {
        return {};
    }
    std::size_t const line_end =
        std::min(file_->text().find('\n', declaration.end), file_->text().size());
    return take(gap_before(start_with_annotations(declaration.begin)),
                static_cast<std::uint32_t>(line_end));
}

std::vector<std::string> Comments::take_outside_tests(std::uint32_t from, std::uint32_t to)
{
    std::vector<std::string> lines;
    for (source::Span const test : tests_) {
        if (test.end > from && test.begin < to) {
            std::ranges::move(take(from, test.begin), std::back_inserter(lines));
            from = test.end;
        }
    }
    std::ranges::move(take(from, to), std::back_inserter(lines));
    return lines;
}

std::vector<std::string> Comments::take_opening()
{
    if (!module_ || module_->items.empty()) {
        return {};
    }
    ast::Item const& first = module_->items[0];
    std::uint32_t end = first.span.begin;
    auto const& all = module_->comments;
    for (std::size_t i = first_from(all, end);
         first.statement && i > 0 && !has_empty_line(all[i - 1].span.end, end); --i) {
        end = all[i - 1].span.begin;
    }
    std::vector<std::string> lines = take(0, end);
    if (!lines.empty() && lines.back().empty()) {
        lines.pop_back();
    }
    return lines;
}

/// Returns whether the range holds only white space and contains an empty line.
bool Comments::has_empty_line(std::uint32_t from, std::uint32_t to) const
{
    std::string_view const between = file_->text().substr(from, to - from);
    return between.find_first_not_of(" \t\r\n") == std::string_view::npos &&
           std::count(between.begin(), between.end(), '\n') > 1;
}

std::string Comments::take_trailing(std::uint32_t end)
{
    if (!module_) {
        return {};
    }
    auto const& all = module_->comments;
    for (std::size_t i = first_from(all, end); i < all.size(); ++i) {
        ast::Comment const& comment = all[i];
        std::string_view const between = file_->text().substr(end, comment.span.begin - end);
        // A comment after a closing bracket or `end` belongs to the enclosing construct.
        if (between.find_first_not_of(" \t;,") != std::string_view::npos) {
            return {};
        }
        if (comment.own_line || taken_[i]) {
            continue;
        }
        taken_[i] = true;
        std::vector<std::string> lines;
        add_lines(comment, "//", lines);
        std::string text;
        for (std::string const& line : lines) {
            text += text.empty() ? line : line.substr(2);
        }
        return text;
    }
    return {};
}

std::vector<std::string> Comments::doc(std::uint32_t from, std::uint32_t to) const
{
    std::vector<std::string> lines;
    if (!module_) {
        return lines;
    }
    auto const& all = module_->comments;
    for (std::size_t i = first_from(all, from); i < all.size() && all[i].span.begin < to; ++i) {
        if (all[i].form == Form::doc) {
            add_lines(all[i], "///", lines);
        }
    }
    return lines;
}

std::uint32_t Comments::gap_before(std::uint32_t at) const
{
    if (!module_) {
        return at;
    }
    auto const& all = module_->comments;
    std::string_view const text = file_->text();
    auto const blank = [&](std::uint32_t from, std::uint32_t to) {
        return text.substr(from, to - from).find_first_not_of(" \t\r\n|,;") ==
               std::string_view::npos;
    };
    for (std::size_t i = first_from(all, at); i > 0; --i) {
        ast::Comment const& before = all[i - 1];
        if (!before.own_line || before.span.end > at || !blank(before.span.end, at)) {
            break;
        }
        at = before.span.begin;
    }
    return at;
}

std::string Comments::text(source::Span span) const
{
    if (!file_) {
        return {};
    }
    std::string line;
    for (char const c : file_->text(span)) {
        bool const space = c == ' ' || c == '\n' || c == '\r' || c == '\t';
        if (!space) {
            line += c;
        } else if (!line.empty() && line.back() != ' ') {
            line += ' ';
        }
    }
    return line;
}

std::vector<std::string> Comments::module_doc() const
{
    std::vector<std::string> lines;
    if (!module_) {
        return lines;
    }
    for (ast::Comment const& comment : module_->comments) {
        if (comment.form == Form::module_doc) {
            add_lines(comment, "//!", lines);
        }
    }
    return lines;
}

} // namespace janus::lowering
