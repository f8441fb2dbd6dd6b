#include "format/formatter.hpp"

#include "format/indentation.hpp"
#include "format/spacing.hpp"
#include "syntax/canonical/rewrite.hpp"
#include "syntax/parser.hpp"

#include <algorithm>

namespace janus::syntax {

using T = TokenKind;

namespace {

class Formatter {
public:
    explicit Formatter(ConcreteTree const& tree)
        : file_(tree.file()), list_(tree.list()), comments_(tree.comments()), spacing_(tree),
          indentation_(tree)
    {}

    std::string run()
    {
        std::uint32_t token = 0;
        while (token < list_.size() && list_.kinds[token] != T::end_of_file) {
            if (list_.kinds[token] == T::newline) {
                ++token;
                continue;
            }
            token = line(token);
        }
        own_line_comments(static_cast<std::uint32_t>(file_.text().size()), indentation_.inside());
        return std::move(out_);
    }

private:
    // Writes the line that starts at token `first`, with its comments. Returns the token after it.
    std::uint32_t line(std::uint32_t first)
    {
        std::uint32_t last = first;
        while (list_.kinds[last] != T::newline && list_.kinds[last] != T::end_of_file) {
            ++last;
        }
        own_line_comments(list_.tokens[first].begin, indentation_.before(first));
        blank_line(list_.tokens[first].begin);
        auto const level = indentation_.next_line(first, last);
        indent(level);
        for (std::uint32_t token = first; token < last; ++token) {
            bool const after_comment = inner_comments(list_.tokens[token].begin, token > first);
            if (token > first && !after_comment && spacing_.space_before(token)) {
                out_ += ' ';
            }
            out_ += text(list_.tokens[token].begin, list_.tokens[token].end);
        }
        written_ = list_.tokens[last - 1].end;
        trailing_comments(list_.tokens[last].begin);
        out_ += '\n';
        return last;
    }

    [[nodiscard]] std::string_view text(std::uint32_t begin, std::uint32_t end) const
    {
        return file_.text({file_.id(), begin, end});
    }

    void indent(std::uint32_t level) { out_.append(static_cast<std::size_t>(level) * 4, ' '); }

    // At most one blank line is kept, and none at the top of the file.
    void blank_line(std::uint32_t next)
    {
        auto const gap = text(written_, next);
        bool const wanted = std::count(gap.begin(), gap.end(), '\n') > 1;
        if (wanted && !out_.empty()) {
            out_ += '\n';
        }
        written_ = next;
    }

    [[nodiscard]] bool comment_before(std::uint32_t offset) const
    {
        return next_comment_ < comments_.size() && comments_[next_comment_].span.begin < offset;
    }

    void put_comment()
    {
        auto const& comment = comments_[next_comment_++];
        out_ += text(comment.span.begin, comment.span.end);
        written_ = comment.span.end;
    }

    void own_line_comments(std::uint32_t next, std::uint32_t level)
    {
        while (comment_before(next)) {
            // A block comment right before code stays on that line.
            auto const& comment = comments_[next_comment_];
            auto const rest = text(comment.span.end, next);
            if (rest.find('\n') == std::string_view::npos && next < file_.text().size() &&
                comment.form == ast::Comment::Form::block) {
                return;
            }
            blank_line(comment.span.begin);
            indent(level);
            put_comment();
            out_ += '\n';
        }
    }

    bool inner_comments(std::uint32_t next, bool after_token)
    {
        bool any = false;
        while (comment_before(next)) {
            out_ += after_token ? " " : "";
            put_comment();
            out_ += after_token ? "" : " ";
            any = true;
        }
        if (any && after_token) {
            out_ += ' ';
        }
        return any;
    }

    void trailing_comments(std::uint32_t line_end)
    {
        while (comment_before(line_end)) {
            out_ += "  ";
            put_comment();
        }
    }

    source::SourceFile const& file_;
    TokenList const& list_;
    std::vector<ast::Comment> const& comments_;
    Spacing spacing_;
    Indentation indentation_;
    std::string out_;
    std::size_t next_comment_ = 0;
    std::uint32_t written_ = 0;
};

std::string laid_out(std::string const& text)
{
    source::SourceFile const file{0, "", "", text};
    std::optional<ConcreteTree> const tree = parse_concrete(file);
    return tree ? Formatter(*tree).run() : text;
}

} // namespace

std::string lay_out(source::SourceFile const& file, ast::Module const& module)
{
    std::string const text{file.text()};
    return module.complete ? laid_out(text) : text;
}

std::optional<std::string> format(source::SourceFile const& file, ast::Module const& module)
{
    if (!module.complete) {
        return std::nullopt;
    }
    std::string const text{file.text()};
    // The layout comes first too, because odd indentation could make a rewrite fail with P0030.
    std::string const tidy = laid_out(text);
    std::string const canonical = rewrite_syntax(tidy);
    std::string const result = canonical == tidy ? tidy : laid_out(canonical);
    if (result != text && parse_summary(result) != parse_summary(text)) {
        return std::nullopt;
    }
    return result;
}

} // namespace janus::syntax
