//! A pretty printer that works by groups. A `Layout` is text with positions where a line may break.
//! A group is printed on one line if it fits; otherwise, all its own breaks become line ends,
//! indented by four. A group with forced line ends (the body of a lambda) fits if its first line
//! does. The text is stored in one string, so that the common case of a single line is one copy.
#pragma once

#include "source/span.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace janus::emit {

/// The number of columns that a line of generated code should not exceed.
inline constexpr std::size_t line_width = 100;

/// A sequence of output lines, stored in one string without line ends.
class Lines {
public:
    void begin(std::size_t spaces)
    {
        lines_.push_back({text_.size(), place_, {}});
        text_.append(spaces, ' ');
    }
    void add(std::string_view text) { text_ += text; }
    /// Sets the Janus statement from which all following lines are generated.
    void set_place(source::Span statement) { place_ = statement; }
    [[nodiscard]] source::Span place() const { return place_; }
    /// Sets the Janus statement from which one line is generated.
    void set_origin(std::size_t line, source::Span span) { lines_[line].origin = span; }
    /// Sets the comment at the end of the line. `text` must outlive this object.
    void set_trailing(std::size_t line, std::string_view text) { lines_[line].trailing = text; }

    [[nodiscard]] std::size_t count() const { return lines_.size(); }
    /// Returns the length of the last line.
    [[nodiscard]] std::size_t columns() const { return text_.size() - lines_.back().begin; }
    [[nodiscard]] source::Span origin(std::size_t line) const { return lines_[line].origin; }
    /// Returns the line without its comment.
    [[nodiscard]] std::string_view text(std::size_t line) const;
    /// Returns the length of the line, including its comment.
    [[nodiscard]] std::size_t size(std::size_t line) const;
    /// Appends the line, with its comment.
    void copy(std::size_t line, std::string& to) const;
    /// Returns all lines, with a line end after each.
    [[nodiscard]] std::string joined() const;
    /// Returns whether the line ends in a comment, so that no code can follow on it.
    [[nodiscard]] bool has_comment(std::size_t line) const
    {
        return !lines_[line].trailing.empty();
    }

private:
    struct Line {
        std::size_t begin;
        source::Span origin;
        std::string_view trailing;
    };

    std::string text_;
    std::vector<Line> lines_;
    source::Span place_;
};

class Layout {
public:
    void text(std::string_view text) { text_ += text; }
    /// Adds a position where the line may break. If it does not break, `otherwise` is printed.
    void soft_break(std::string_view otherwise);
    /// Ends the line. `indent` is relative to the statement, and `origin` is the Janus statement
    /// from which the next line is generated.
    void forced_break(int indent, source::Span origin = {});
    void open_group() { open(Style::all); }
    /// Opens a group that fills its lines. If the group does not fit, its first break is taken, and
    /// each further break only if the whole next piece would not fit, or the last one has not.
    void open_fill() { open(Style::fill); }
    /// Opens a group for the call or braced list after a `=`. Its only break is not taken if the
    /// arguments need lines of their own anyway.
    void open_hanging() { open(Style::hanging); }
    /// Returns by how many levels the open groups are likely to indent the next text.
    [[nodiscard]] std::size_t nesting() const;
    void close();
    void clear();

    /// Returns the whole text on one line, whatever its length.
    [[nodiscard]] std::string flat() const;

    /// Appends the lines, indented by `spaces`. The caller later indents them by `indent` more.
    void print(Lines& lines, std::size_t spaces, std::size_t indent) const;
    /// Returns the lines, with a line end after each.
    [[nodiscard]] std::string lines(std::size_t indent) const;

    std::size_t column = 4; // the column of the statement, for indenting the bodies of lambdas

private:
    friend class LayoutPrinter;

    enum class Kind : std::uint8_t { soft_break, forced_break, group };
    enum class Style : std::uint8_t { all, fill, hanging };
    static constexpr std::size_t never = SIZE_MAX;

    /// A break or a group. Plain text has no item, and is whatever lies between the items.
    struct Item {
        Kind kind = Kind::group;
        Style style = Style::all; // for a group
        int indent = 0;           // for a forced break
        source::Span origin = {}; // for a forced break
        std::size_t begin = 0;    // the offset in `text_`
        std::size_t end = 0;      // the offset after the group, or after a soft break's text
        std::size_t next = 0;     // the index of the first item after this one and its contents
        std::size_t first_line = never; // for a group: the offset of its first forced break
    };

    void open(Style style);

    std::string text_;
    std::vector<Item> items_;
    std::vector<std::size_t> open_; // the groups not closed yet
    bool forced_ = false;           // there is a forced break
};

} // namespace janus::emit
