#include "emit/layout.hpp"

#include <algorithm>
#include <utility>

namespace janus::emit {

namespace {

constexpr std::string_view before_comment = "  ";

} // namespace

std::string_view Lines::text(std::size_t line) const
{
    std::size_t const begin = lines_[line].begin;
    std::size_t const end = line + 1 < lines_.size() ? lines_[line + 1].begin : text_.size();
    return std::string_view(text_).substr(begin, end - begin);
}

std::size_t Lines::size(std::size_t line) const
{
    std::size_t const comment = lines_[line].trailing.size();
    return text(line).size() + (comment == 0 ? 0 : before_comment.size() + comment);
}

void Lines::copy(std::size_t line, std::string& to) const
{
    to += text(line);
    if (!lines_[line].trailing.empty()) {
        to.append(before_comment).append(lines_[line].trailing);
    }
}

std::string Lines::joined() const
{
    std::string text;
    for (std::size_t line = 0; line < count(); ++line) {
        copy(line, text);
        text += '\n';
    }
    return text;
}

/// Prints one layout that does not fit on a line.
class LayoutPrinter {
public:
    LayoutPrinter(Layout const& layout, Lines& lines, std::size_t spaces, std::size_t indent)
        : layout_(layout), lines_(lines), spaces_(spaces), indent_(indent)
    {}

    void run()
    {
        lines_.begin(spaces_);
        print_parts({0, layout_.items_.size(), 0, layout_.text_.size()}, Mode{});
    }

private:
    using Item = Layout::Item;
    using Kind = Layout::Kind;

    /// The items and the text of a group or of the whole.
    struct Part {
        std::size_t first;
        std::size_t last;
        std::size_t begin;
        std::size_t end;
    };
    struct Mode {
        int depth = 0;        // the level of indentation after a break
        bool broken = false;  // soft breaks end the line
        bool fill = false;    // a soft break ends the line only if the next piece does not fit
        std::size_t rest = 0; // the columns after the part, up to the next possible break
    };

    [[nodiscard]] std::size_t column() const { return indent_ + lines_.columns(); }

    void new_line(int depth) { lines_.begin(spaces_ + 4 * static_cast<std::size_t>(depth)); }

    void copy(std::size_t begin, std::size_t end)
    {
        lines_.add(std::string_view(layout_.text_).substr(begin, end - begin));
    }

    /// Returns the number of columns from the end of an item to the next possible break.
    [[nodiscard]] std::size_t columns_after(std::size_t at, Part const& part,
                                            Mode const& mode) const
    {
        std::size_t const from = layout_.items_[at].end;
        std::size_t inside = 0; // items before this index are inside a nested group
        for (std::size_t i = layout_.items_[at].next; i < part.last; ++i) {
            Item const& item = layout_.items_[i];
            if (item.kind == Kind::group) {
                inside = std::max(inside, item.next);
            } else if (item.kind == Kind::forced_break || mode.broken || i < inside) {
                return item.begin - from;
            }
        }
        return part.end - from + mode.rest;
    }

    /// Returns whether the text from the soft break `at` to the next break fits on this line.
    [[nodiscard]] bool piece_fits(std::size_t at, Part const& part, Mode const& mode) const
    {
        std::size_t end = part.end + mode.rest;
        for (std::size_t i = at + 1; i < part.last; i = layout_.items_[i].next) {
            Item const& item = layout_.items_[i];
            if (item.first_line != Layout::never) {
                return false;
            }
            if (item.kind != Kind::group) {
                end = item.begin;
                break;
            }
        }
        return column() + end - layout_.items_[at].begin <= line_width;
    }

    /// Returns whether a hanging group, which takes `columns`, should begin on this line.
    [[nodiscard]] bool hangs(Part const& part, int depth, std::size_t columns) const
    {
        std::size_t const next_line = indent_ + spaces_ + 4 * static_cast<std::size_t>(depth + 1);
        if (next_line + columns - 1 <= line_width) {
            return false;
        }
        // The group's last item holds the arguments. The text before their first break must fit.
        std::size_t arguments = part.first;
        while (layout_.items_[arguments].next < part.last) {
            arguments = layout_.items_[arguments].next;
        }
        return arguments + 1 < part.last &&
               column() + layout_.items_[arguments + 1].begin - part.begin <= line_width;
    }

    void print_parts(Part const& part, Mode const& mode)
    {
        std::size_t piece_line = 0; // the line on which the last piece began, counted from 1
        std::size_t begin = part.begin;
        for (std::size_t i = part.first; i < part.last; i = layout_.items_[i].next) {
            Item const& item = layout_.items_[i];
            copy(begin, item.begin);
            begin = item.end;
            switch (item.kind) {
            case Kind::forced_break:
                new_line(base_ + item.indent);
                if (!item.origin.empty()) {
                    lines_.set_origin(lines_.count() - 1, item.origin);
                }
                break;
            case Kind::soft_break: {
                bool taken = mode.broken;
                if (mode.fill && mode.broken && piece_line == lines_.count()) {
                    taken = !piece_fits(i, part, mode);
                }
                if (taken) {
                    new_line(mode.depth);
                } else {
                    copy(item.begin, item.end);
                }
                piece_line = lines_.count();
                break;
            }
            case Kind::group:
                print_group(i, mode.depth, columns_after(i, part, mode));
                break;
            }
        }
        copy(begin, part.end);
    }

    void print_group(std::size_t at, int depth, std::size_t rest)
    {
        Item const& group = layout_.items_[at];
        bool const one_line = group.first_line == Layout::never;
        std::size_t const columns =
            one_line ? group.end - group.begin + rest : group.first_line - group.begin;
        bool const fits = column() + columns <= line_width;
        if (fits && one_line) {
            return copy(group.begin, group.end);
        }
        Part const part{at + 1, group.next, group.begin, group.end};
        if (!fits && group.style == Layout::Style::hanging && hangs(part, depth, columns)) {
            return print_parts(part, {.depth = depth, .rest = rest});
        }
        int const base = base_;
        if (!fits) {
            base_ = depth + 1;
        }
        print_parts(part,
                    {fits ? depth : depth + 1, !fits, group.style == Layout::Style::fill, rest});
        base_ = base;
    }

    Layout const& layout_;
    Lines& lines_;
    std::size_t spaces_;
    std::size_t indent_;
    int base_ = 0; // the level to which the indentation of a forced break is relative
};

void Layout::soft_break(std::string_view otherwise)
{
    std::size_t const begin = text_.size();
    text_ += otherwise;
    items_.push_back(
        {Kind::soft_break, Style::all, 0, {}, begin, text_.size(), items_.size() + 1, never});
}

void Layout::forced_break(int indent, source::Span origin)
{
    std::size_t const begin = text_.size();
    for (std::size_t const group : open_) {
        items_[group].first_line = std::min(items_[group].first_line, begin);
    }
    items_.push_back(
        {Kind::forced_break, Style::all, indent, origin, begin, begin, items_.size() + 1, never});
    forced_ = true;
}

void Layout::open(Style style)
{
    open_.push_back(items_.size());
    items_.push_back({Kind::group, style, 0, {}, text_.size(), 0, 0, never});
}

std::size_t Layout::nesting() const
{
    return static_cast<std::size_t>(std::ranges::count_if(
        open_, [&](std::size_t group) { return items_[group].style != Style::hanging; }));
}

void Layout::close()
{
    Item& group = items_[open_.back()];
    group.end = text_.size();
    group.next = items_.size();
    open_.pop_back();
}

void Layout::clear()
{
    text_.clear();
    items_.clear();
    forced_ = false;
}

std::string Layout::flat() const
{
    std::string line;
    std::size_t begin = 0;
    for (Item const& item : items_) {
        if (item.kind != Kind::forced_break) {
            continue;
        }
        line.append(text_, begin, item.begin - begin);
        line += ' ';
        begin = item.begin;
    }
    return line.append(text_, begin);
}

void Layout::print(Lines& lines, std::size_t spaces, std::size_t indent) const
{
    if (forced_ || indent + spaces + text_.size() > line_width) {
        return LayoutPrinter(*this, lines, spaces, indent).run();
    }
    lines.begin(spaces);
    lines.add(text_);
}

std::string Layout::lines(std::size_t indent) const
{
    Lines printed;
    print(printed, 0, indent);
    return printed.joined();
}

} // namespace janus::emit
