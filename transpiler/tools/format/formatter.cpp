#include "format/formatter.hpp"

#include <algorithm>
#include <cstdint>
#include <set>
#include <vector>

#include "syntax/concrete_tree.hpp"
#include "syntax/dump/dump.hpp"
#include "syntax/parser.hpp"

namespace janus::syntax {

using K = NodeKind;
using T = TokenKind;

namespace {

bool is_operator(TokenKind kind)
{
    return in_range(kind, T::colon, T::tilde);
}

bool is_opening_bracket(TokenKind kind)
{
    return kind == T::paren_open || kind == T::square_open || kind == T::brace_open;
}

bool is_closing_bracket(TokenKind kind)
{
    return kind == T::paren_close || kind == T::square_close || kind == T::brace_close;
}

// -- Indentation

/// Computes the indentation level of each line from the blocks and brackets of the syntax tree. The
/// caller must pass every line in order.
class Indentation {
public:
    explicit Indentation(ConcreteTree const& tree) : tree_(tree), levels_(tree.list().size())
    {
        for (Node const& node : tree.nodes()) {
            if (node.kind == K::shared_end) {
                if (NodeView const receive = tree.parent(NodeView(&node)).find(K::receive)) {
                    shared_ends_.insert(receive.last() - 1);
                }
            }
        }
    }

    /// Returns the level of the line with the tokens `[first, last)`, and records what the line
    /// opens and closes.
    [[nodiscard]] std::uint32_t next_line(std::uint32_t first, std::uint32_t last)
    {
        std::uint32_t level = inside();
        if (std::size_t const closed = closed_by(first)) {
            level = frames_[frames_.size() - closed].base;
        } else if (divides_block(first)) {
            level = statement_level_ = frames_.back().base;
        } else if (opens(first) && head_of(first) < first) {
            level = levels_[head_of(first)];
        } else if (continues(first)) {
            level = statement_level_ + 1;
            // The body of an arm is a statement, whose own continuation lines go further in.
            if (tree_.kind(first - 2) == T::fat_arrow) {
                statement_level_ = level;
            }
        } else {
            statement_level_ = level;
        }
        for (std::uint32_t token = first; token < last; ++token) {
            levels_[token] = level;
            for (std::size_t closed = closed_by(token); closed > 0; --closed) {
                statement_level_ = frames_.back().statement_level;
                frames_.pop_back();
            }
            if (opens(token)) {
                frames_.push_back({tree_.owner(token), levels_[head_of(token)], statement_level_});
            }
        }
        return level;
    }

    /// Returns the level inside the innermost open block or bracket.
    [[nodiscard]] std::uint32_t inside() const
    {
        return frames_.empty() ? 0 : frames_.back().base + 1;
    }

    /// Returns the level for a comment above the line that begins with token `first`.
    [[nodiscard]] std::uint32_t before(std::uint32_t first) const
    {
        return continues(first) ? statement_level_ + 1 : inside();
    }

private:
    struct Frame {
        NodeView owner;
        std::uint32_t base = 0;            // the level of its closing token
        std::uint32_t statement_level = 0; // of the statement around it
    };

    [[nodiscard]] bool opens(std::uint32_t token) const
    {
        T const kind = tree_.kind(token);
        if (kind == T::keyword_do) {
            // The `do` of an `else if` has no `end` of its own.
            NodeView const owner = tree_.owner(token);
            return owner.is(K::actor) || tree_.own(owner, T::keyword_end) != no_token;
        }
        return is_opening_bracket(kind);
    }

    // Returns how many blocks or brackets the token closes.
    [[nodiscard]] std::size_t closed_by(std::uint32_t token) const
    {
        T const kind = tree_.kind(token);
        bool const closes = kind == T::keyword_end || is_closing_bracket(kind);
        return closes ? std::min(1 + shared_ends_.count(token), frames_.size()) : 0;
    }

    // Returns whether the token is an `else`, or the `do` of an `else if`, between the branches of
    // one `do … end`.
    [[nodiscard]] bool divides_block(std::uint32_t token) const
    {
        NodeView const owner = tree_.owner(token);
        return owner.is(K::else_branch, K::else_if, K::with_else) && !frames_.empty() &&
               frames_.back().owner == tree_.parent(owner);
    }

    // Returns the token under whose line the block ends, such as the `while` of a long condition.
    [[nodiscard]] std::uint32_t head_of(std::uint32_t opener) const
    {
        NodeView head = tree_.owner(opener);
        head = head.is(K::block) ? tree_.parent(head) : head;
        bool const has_head =
            head.is(K::function, K::hook, K::actor, K::supervisor, K::if_expression, K::else_if,
                    K::while_statement, K::for_statement, K::using_statement, K::with_chain,
                    K::with_block, K::match_expression, K::match_arm, K::receive_arm, K::after,
                    K::select_operation, K::select_timeout, K::select_default);
        return !has_head ? opener : head.first() + (tree_.kind(head.first()) == T::newline ? 1 : 0);
    }

    [[nodiscard]] bool continues(std::uint32_t first) const
    {
        return first >= 2 && (leaves_statement_open(first - 2) ||
                              tree_.owner(first).is(K::binary_operator, K::member, K::catch_handler,
                                                    K::actor_clause, K::clause_with,
                                                    K::clause_where, K::contract, K::return_type));
    }

    // Returns whether a statement must continue after a line that ends with the token `last`.
    [[nodiscard]] bool leaves_statement_open(std::uint32_t last) const
    {
        NodeView const owner = tree_.owner(last);
        switch (tree_.kind(last)) {
        case T::comma: // The elements of a list in brackets are on one level.
            return frames_.empty() || frames_.back().owner != owner;
        case T::equal:
        case T::walrus:
        case T::fat_arrow:
        case T::arrow:
        case T::colon:
        case T::keyword_or:
        case T::keyword_with:
            return true;
        default:
            return owner.is(K::binary_operator, K::assign_operator, K::actor_clause, K::pattern);
        }
    }

    ConcreteTree const& tree_;
    std::set<std::uint32_t> shared_ends_; // the tokens that close both a `receive` and its actor
    std::vector<Frame> frames_;
    std::vector<std::uint32_t> levels_; // for each token so far, the level of its line
    std::uint32_t statement_level_ = 0; // of the line that began the current statement
};

// -- Spacing

/// Decides where spaces go within a line. Where a space changes the meaning, as in `P {` versus
/// `P{` or `>>` versus `> >`, the original spacing is kept.
class Spacing {
public:
    explicit Spacing(ConcreteTree const& tree)
        : tree_(tree), list_(tree.list()), roles_(list_.size(), Role::other)
    {
        classify();
    }

    /// Returns whether a space separates the token from the previous token on its line.
    [[nodiscard]] bool space_before(std::uint32_t token) const
    {
        auto const before = kind(token - 1);
        auto const here = kind(token);
        auto const role = roles_[token];
        auto const last = roles_[token - 1];
        if (std::optional<bool> const space = space_at_brackets(token)) {
            return *space;
        }
        if (before == T::comma || before == T::semicolon) {
            return true;
        }
        if (keeps_original_spacing(token)) {
            return list_.spaced(token);
        }
        if (here == T::colon || role == Role::slice_colon || last == Role::slice_colon) {
            return here == T::colon && before == T::colon && last != Role::slice_colon;
        }
        if (before == T::colon) {
            return true;
        }
        if (might_fuse(token)) {
            return true;
        }
        if (role == Role::bar_close || last == Role::bar_open || last == Role::prefix ||
            last == Role::tight || role == Role::tight || role == Role::directive ||
            last == Role::directive) {
            return false;
        }
        return here != T::question || role != Role::other;
    }

private:
    enum class Role : std::uint8_t {
        other,
        prefix,      // binds to what follows: `-x`, `?T`, `..rest`, `**more`
        infix,       // a space on both sides
        tight,       // no space on either side: `a..b`
        bar_open,    // `|` before closure parameters
        bar_close,   // `|` after closure parameters
        slice_colon, // `a[1:9:2]`
        directive,   // the dots of `{.profile: core.}`
    };

    void classify()
    {
        for (std::uint32_t token = 0; token < list_.size(); ++token) {
            auto const here = kind(token);
            if (here == T::bar) {
                classify_bar(token);
            } else if (here == T::colon && tree_.owner(token).is(K::slice, K::type_pointer)) {
                roles_[token] = Role::slice_colon;
            } else if (here == T::dot && tree_.owner(token).is(K::profile)) {
                roles_[token] = Role::directive;
            } else if (is_operator(here)) {
                classify_operator(token);
            }
        }
    }

    // Distinguishes closure parameters `|x, y|` from the operator `a | b` and from the `|` of an
    // arm.
    void classify_bar(std::uint32_t token)
    {
        NodeView const owner = tree_.owner(token);
        if (owner.is(K::closure_parameters, K::catch_handler, K::nursery, K::with_else)) {
            bool const is_first = owner.is(K::closure_parameters)
                                      ? token == owner.first()
                                      : !tree_.owner(token - 1).is(K::name);
            roles_[token] = is_first ? Role::bar_open : Role::bar_close;
        } else {
            roles_[token] = Role::infix;
        }
    }

    void classify_operator(std::uint32_t token)
    {
        bool const operand = token > 0 && !list_.first_on_line(token) && ends_operand(token - 1);
        bool const continues = token > 1 && list_.first_on_line(token);
        bool const before = list_.spaced(token);
        bool const after = list_.spaced(token + 1);
        switch (kind(token)) {
        case T::minus: // At the start of a line, the space makes it a subtraction.
            roles_[token] = operand || (continues && after) ? Role::infix : Role::prefix;
            return;
        case T::ampersand:
        case T::star_star:
            roles_[token] = operand ? Role::infix : Role::prefix;
            return;
        case T::question_question: // the binary operator, or the type `??T`
            roles_[token] = operand || continues ? Role::infix : Role::prefix;
            return;
        case T::star:
            roles_[token] = operand || continues ? Role::infix : Role::prefix;
            if (token > 0 && kind(token - 1) == T::dot) {
                roles_[token] = Role::tight;
            }
            return;
        case T::exclamation:
            roles_[token] = operand && !(before && !after) ? Role::infix : Role::prefix;
            return;
        case T::question:
            roles_[token] = operand && !(before && !after) ? Role::other : Role::prefix;
            return;
        case T::at: // `name @ pattern`, or one of several annotations
            roles_[token] = operand && is_name(kind(token - 1)) && !in_annotation(token - 1)
                                ? Role::infix
                                : Role::prefix;
            return;
        case T::dot_dot:
        case T::dot_dot_less:
        case T::dot_dot_equal:
            roles_[token] = operand ? Role::tight : Role::prefix;
            return;
        case T::tilde:
        case T::dot_dot_dot:
            roles_[token] = Role::prefix;
            return;
        case T::dot:
            roles_[token] = operand ? Role::tight : Role::prefix;
            return;
        case T::question_dot:
        case T::colon_colon:
            roles_[token] = Role::tight;
            return;
        case T::colon:
            return;
        default:
            roles_[token] = Role::infix;
            return;
        }
    }

    // Returns whether the token ends an operand, so that an operator after it is binary.
    [[nodiscard]] bool ends_operand(std::uint32_t token) const
    {
        switch (kind(token)) {
        case T::keyword_end:
        case T::keyword_nursery:
        case T::keyword_true:
        case T::keyword_false:
        case T::keyword_null:
        case T::interpolation:
        case T::interpolation_end:
        case T::question:
            return true;
        case T::star:
            return token > 0 && kind(token - 1) == T::dot;
        case T::paren_close:
            return !tree_.owner(token).is(K::annotation);
        default:
            return kind(token) == T::identifier || is_closing_bracket(kind(token)) ||
                   in_range(kind(token), T::integer, T::string_regex) ||
                   (is_name(kind(token)) &&
                    tree_.owner(token).is(K::hook, K::child, K::select_timeout));
        }
    }

    // Returns whether the token is part of an annotation's name, such as `@persist` or `@net.raw`.
    [[nodiscard]] bool in_annotation(std::uint32_t name) const
    {
        while (name > 1 && kind(name - 1) == T::dot) {
            name -= 2;
        }
        return name > 0 && kind(name - 1) == T::at;
    }

    // Returns whether removing the space before the token could merge two operators into one.
    [[nodiscard]] bool might_fuse(std::uint32_t token) const
    {
        auto const before = kind(token - 1);
        auto const here = kind(token);
        return list_.spaced(token) && is_operator(before) && is_operator(here);
    }

    // Decides the space next to a bracket or before a separator. Returns nothing elsewhere.
    [[nodiscard]] std::optional<bool> space_at_brackets(std::uint32_t token) const
    {
        auto const before = kind(token - 1);
        auto const here = kind(token);
        if (before == T::paren_open || before == T::square_open || here == T::paren_close ||
            here == T::square_close || here == T::comma || here == T::semicolon) {
            return false;
        }
        if (before == T::brace_open || here == T::brace_close) {
            bool const empty = before == T::brace_open && here == T::brace_close;
            bool const directive =
                roles_[token] == Role::directive || roles_[token - 1] == Role::directive;
            return !empty && !directive;
        }
        if (here == T::interpolation_middle || here == T::interpolation_end ||
            before == T::interpolation_begin || before == T::interpolation_middle) {
            // Two braces in a row would be an escape.
            return here == T::brace_open || (before == T::brace_close && list_.spaced(token));
        }
        return std::nullopt;
    }

    // Returns whether the space before the token may be significant, as it is between an operand
    // and an opening bracket.
    [[nodiscard]] bool keeps_original_spacing(std::uint32_t token) const
    {
        auto const before = kind(token - 1);
        auto const here = kind(token);
        if (before == T::greater && (here == T::greater || here == T::greater_equal)) {
            return true;
        }
        if (before == T::square_close &&
            (is_word(here) || is_opening_bracket(here) || here == T::question)) {
            return true;
        }
        if (!is_opening_bracket(here)) {
            return false;
        }
        bool const function_type = before == T::keyword_func || before == T::keyword_fn;
        return ends_operand(token - 1) || function_type;
    }

    [[nodiscard]] TokenKind kind(std::uint32_t token) const { return list_.kinds[token]; }

    ConcreteTree const& tree_;
    TokenList const& list_;
    std::vector<Role> roles_;
};

// -- The formatter

/// Prints the tokens and the comments of one file with their new spacing and indentation.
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
        bool has_comments = false;
        while (comment_before(next)) {
            out_ += after_token ? " " : "";
            put_comment();
            out_ += after_token ? "" : " ";
            has_comments = true;
        }
        if (has_comments && after_token) {
            out_ += ' ';
        }
        return has_comments;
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

/// Returns the syntax tree and the comments of a file as text, for a comparison.
std::string summary(source::SourceFile const& file, ast::Module const& module)
{
    std::string text = dump(module);
    for (ast::Comment const& comment : module.comments) {
        text.append(file.text(comment.span)).append("\n");
    }
    return text;
}

} // namespace

std::optional<std::string> format(source::SourceFile const& file, ast::Module const& module)
{
    std::optional<ConcreteTree> const tree = module.complete ? parse_concrete(file) : std::nullopt;
    if (!tree) {
        return std::nullopt;
    }
    std::string result = Formatter(*tree).run();
    if (result == file.text()) {
        return result;
    }
    source::SourceFile const formatted{0, "", "", result};
    diagnostics::Diagnostics unused;
    ast::Module const after = parse(formatted, unused);
    if (!after.complete || summary(formatted, after) != summary(file, module)) {
        return std::nullopt;
    }
    return result;
}

} // namespace janus::syntax
