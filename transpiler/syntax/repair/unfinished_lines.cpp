//! Completes the lines that their author is still writing, with names, operands and closers.

#include "syntax/repair/repair.hpp"

#include "syntax/grammar/input.hpp"

#include <algorithm>
#include <initializer_list>
#include <set>

namespace janus::syntax {

namespace {

using T = TokenKind;

bool is_among(T kind, std::initializer_list<T> kinds)
{
    return std::ranges::find(kinds, kind) != kinds.end();
}

bool is_dot_token(T kind)
{
    return kind == T::dot || kind == T::question_dot;
}

bool is_list_opener(T kind)
{
    return is_among(kind, {T::paren_open, T::square_open, T::interpolation_begin});
}

/// Returns whether the keyword begins a head, which a block must follow.
bool begins_head(T kind)
{
    return is_among(kind, {T::keyword_if, T::keyword_while, T::keyword_for, T::keyword_match,
                           T::keyword_using, T::keyword_func, T::keyword_impl, T::word_actor,
                           T::word_grain, T::word_supervisor});
}

bool is_any_closer(T kind)
{
    return is_among(kind, {T::paren_close, T::square_close, T::brace_close, T::keyword_end,
                           T::interpolation_end});
}

T closer_of(T opener)
{
    switch (opener) {
    case T::paren_open:
        return T::paren_close;
    case T::square_open:
        return T::square_close;
    case T::brace_open:
        return T::brace_close;
    case T::interpolation_begin:
        return T::interpolation_end;
    default:
        return T::keyword_end;
    }
}

/// Returns whether a name or an expression must follow the token. `try` is left out, because
/// `repair_words` recognises a `try` block by it.
bool needs_operand(T kind)
{
    // clang-format off
    return (in_range(kind, T::arrow, T::tilde)) ||
           is_among(kind, {T::dot, T::question_dot, T::colon, T::question_question, T::keyword_and,
                           T::keyword_or, T::keyword_not, T::keyword_await, T::keyword_catch,
                           T::keyword_in, T::keyword_when, T::keyword_unless, T::keyword_if,
                           T::keyword_while, T::keyword_for, T::keyword_match, T::keyword_let,
                           T::keyword_var, T::keyword_spawn, T::keyword_fail, T::keyword_defer,
                           T::interpolation_begin, T::interpolation_middle});
    // clang-format on
}

/// Copies the tokens of a file, and inserts those that an unfinished line lacks.
class LineCompleter {
public:
    LineCompleter(source::SourceFile const& file, TokenList const& list,
                  std::vector<SyntaxError> const& errors)
        : file_(file), list_(list), in_(list, file.text())
    {
        for (SyntaxError const& error : errors) {
            error_tokens_.insert(error.token);
        }
    }

    CompletedLines run() &&
    {
        for (first_ = 0; first_ < list_.size(); first_ = last_ + 1) {
            for (last_ = first_; !is_among(kind(last_), {T::newline, T::end_of_file}); ++last_) {
            }
            if (last_ > first_) {
                line();
            }
            copy(last_);
        }
        pair_brackets(result_.list, file_.text());
        return std::move(result_);
    }

private:
    struct OuterLine {
        std::uint32_t indentation = 0;
        bool has_arms = false;
        bool is_declaration = false; // begins a type with cases, or an import
    };

    [[nodiscard]] T kind(std::uint32_t token) const { return in_.kind_at(token); }
    [[nodiscard]] T next_kind() const { return kind(last_ + 1); }

    /// Returns the indentation of the token's line, which is 0 at the end of the file.
    [[nodiscard]] std::uint32_t indent(std::uint32_t token) const
    {
        return kind(token) == T::end_of_file ? 0 : grammar::indentation(in_, token);
    }

    [[nodiscard]] bool line_has(std::initializer_list<T> kinds) const
    {
        return std::any_of(&list_.kinds[first_], &list_.kinds[last_],
                           [kinds](T one) { return is_among(one, kinds); });
    }

    void copy(std::uint32_t token)
    {
        result_.list.kinds.push_back(kind(token));
        result_.list.tokens.push_back({list_.tokens[token].begin, list_.tokens[token].end});
    }

    void add(std::initializer_list<T> kinds)
    {
        std::uint32_t const at = result_.list.tokens.back().end;
        for (T const one : kinds) {
            result_.list.kinds.push_back(one);
            result_.list.tokens.push_back({at, at});
        }
        source::Span const line{file_.id(), list_.tokens[first_].begin, at};
        if (result_.lines.empty() || result_.lines.back() != line) {
            result_.lines.push_back(line);
        }
    }

    /// Returns whether the token closes a bracket that a completed line would have opened later on.
    [[nodiscard]] bool has_lost_its_opener(std::uint32_t token) const
    {
        return !result_.lines.empty() && is_among(kind(token), {T::paren_close, T::square_close}) &&
               in_.partner(token) == no_token && !needs_operand(kind(token - 1));
    }

    /// Copies the current line, and completes it if it is unfinished.
    void line()
    {
        std::uint32_t const indentation = indent(first_);
        std::erase_if(outer_, [&](OuterLine const& one) { return one.indentation >= indentation; });
        if (indentation == 0 && grammar::declaration_at(in_, first_)) {
            open_.clear();
        }
        for (std::uint32_t token = first_; token < last_; ++token) {
            if (!has_lost_its_opener(token)) {
                copy(token);
            }
            track(token);
            if (token + 1 < last_ && lacks_member(token)) {
                add({T::identifier});
            }
        }
        // A guess at the rest of a declaration would cause errors wherever the declaration is used.
        bool const is_declaration = grammar::declaration_at(in_, first_);
        bool const may_guess =
            is_dot_token(kind(last_ - 1)) ||
            (!is_declaration && (outer_.empty() || !outer_.back().is_declaration));
        has_added_block_ = false;
        if (may_guess && is_unfinished()) {
            bool const expects_element = is_among(kind(last_ - 1), {T::comma, T::paren_open}) &&
                                         !open_.empty() && kind(open_.back()) == T::paren_open;
            bool const is_keyword_member =
                last_ - first_ > 1 && is_word(kind(last_ - 1)) && is_dot_token(kind(last_ - 2));
            if (expects_element || head_takes_next_line() ||
                (needs_operand(kind(last_ - 1)) && !is_keyword_member)) {
                add({T::identifier});
            }
            close(/*is_line_unfinished=*/true);
            finish_statement();
        } else if (may_guess) {
            close(/*is_line_unfinished=*/false);
        }
        while (!open_.empty() && begins_head(kind(open_.back())) &&
               !needs_operand(kind(last_ - 1))) {
            open_.pop_back();
        }
        bool const has_arms = line_has({T::keyword_match}) ||
                              (kind(first_) == T::word_receive && opens_block(kind(first_ + 1)));
        bool const lists_cases =
            is_declaration && line_has({T::keyword_enum, T::word_message, T::word_error});
        outer_.push_back({indentation, has_arms, lists_cases});
    }

    /// Updates `open_` with what the token opens or closes. A keyword after a dot is only a name.
    void track(std::uint32_t token)
    {
        T const one = kind(token);
        if (token > 0 && is_word(one) && is_dot_token(kind(token - 1)) &&
            !lacks_member(token - 1)) {
            return;
        }
        bool const opens = one == T::keyword_do || one == T::brace_open;
        bool const ends_head = opens || is_among(one, {T::keyword_else, T::fat_arrow,
                                                       T::keyword_return, T::keyword_fail});
        bool const shares_end = kind(first_) == T::keyword_else && one != T::brace_open;
        if (ends_head && !open_.empty() && begins_head(kind(open_.back()))) {
            open_.pop_back();
        }
        bool const is_head =
            begins_head(one) && (is_keyword(one) || grammar::declaration_at(in_, token));
        if (is_any_closer(one)) {
            pop_through(one);
        } else if (is_list_opener(one) || is_head || (opens && !shares_end)) {
            open_.push_back(token);
        }
    }

    void pop_through(T closer)
    {
        // The search is bounded to keep the time linear.
        constexpr std::size_t max_unclosed = 64;
        for (std::size_t at = open_.size(); at > 0 && open_.size() - at < max_unclosed; --at) {
            T const opener = kind(open_[at - 1]);
            if (!begins_head(opener) && closer_of(opener) == closer) {
                open_.resize(at - 1);
                return;
            }
        }
    }

    /// Returns whether the token is a dot in the middle of a line without a name after it.
    bool lacks_member(std::uint32_t dot) const
    {
        T const next = kind(dot + 1);
        if (!is_dot_token(kind(dot))) {
            return false;
        }
        if (next == T::brace_close) { // A directive ends with `.}`.
            std::uint32_t const opener = in_.partner(dot + 1);
            return opener == no_token || kind(opener + 1) != T::dot || list_.spaced(opener + 1);
        }
        if (list_.spaced(dot + 1) && opens_block(next)) {
            return true;
        }
        return !is_word(next) && !is_among(next, {T::integer, T::star, T::question, T::question_dot,
                                                  T::brace_open, T::square_open});
    }

    /// Returns whether the bracket is never closed, or has taken the closer of an outer bracket.
    bool is_unpaired(std::uint32_t opener) const
    {
        if (kind(opener) == T::interpolation_begin) {
            return true;
        }
        if (!is_list_opener(kind(opener)) && kind(opener) != T::brace_open) {
            return false;
        }
        std::uint32_t const partner = in_.partner(opener);
        return partner == no_token ||
               (list_.first_on_line(partner) && indent(partner) < indent(opener));
    }

    bool lacks_arrow() const
    {
        return !outer_.empty() && outer_.back().has_arms && !line_has({T::fat_arrow, T::arrow}) &&
               !is_any_closer(kind(first_)) &&
               !is_among(kind(first_), {T::at, T::word_after, T::word_case});
    }

    /// Returns whether the token opens the only branch of an `if` that the line assigns.
    bool lacks_else(std::uint32_t opener) const
    {
        if (kind(opener) != T::keyword_do || line_has({T::keyword_else})) {
            return false;
        }
        for (std::uint32_t token = opener; token-- > first_ + 1 && kind(token) != T::keyword_do;) {
            if (kind(token) == T::keyword_if) {
                return is_among(kind(token - 1), {T::equal, T::walrus});
            }
        }
        return false;
    }

    /// Returns whether a head such as `if n >` takes the next statement for its missing operand.
    bool head_takes_next_line() const
    {
        T const last = kind(last_ - 1);
        auto const error = error_tokens_.upper_bound(last_);
        if (open_.empty() || !begins_head(kind(open_.back())) || error == error_tokens_.end() ||
            (!needs_operand(last) && last != T::greater) || indent(last_ + 1) > indent(first_)) {
            return false;
        }
        std::uint32_t next_break = last_ + 1;
        while (next_break < *error && kind(next_break) != T::newline) {
            ++next_break;
        }
        return next_break == *error;
    }

    /// Returns whether the line ends with a dot, is blamed for a syntax error at its end, or leaves
    /// a bracket open that no later line can close.
    bool is_unfinished() const
    {
        T const last = kind(last_ - 1);
        auto const error = error_tokens_.lower_bound(lacks_arrow() ? first_ : last_);
        // The parser reports a missing operand at the first token of the next line.
        std::uint32_t const last_blamed = needs_operand(last) ? last_ + 1 : last_;
        if (is_dot_token(last) || (error != error_tokens_.end() && *error <= last_blamed) ||
            head_takes_next_line()) {
            return true;
        }
        for (auto opener = open_.rbegin(); opener != open_.rend() && *opener >= first_; ++opener) {
            bool const is_in_head = opener + 1 != open_.rend() && begins_head(kind(opener[1]));
            if (is_unpaired(*opener) &&
                (is_in_head || ends_here(*opener, /*is_line_unfinished=*/false))) {
                return true;
            }
        }
        return false;
    }

    /// Returns whether the bracket or block must be closed at the end of the current line.
    bool ends_here(std::uint32_t opener, bool is_line_unfinished) const
    {
        bool const is_own = opener >= first_;
        bool const is_list = is_list_opener(kind(opener));
        if (!is_list && !is_own) {
            return false;
        }
        if (!is_line_unfinished && !is_unpaired(opener)) {
            return false;
        }
        if (is_line_unfinished && is_own && is_list && is_unpaired(opener)) {
            return true;
        }
        std::uint32_t const next = indent(last_ + 1);
        bool const continues = is_any_closer(next_kind()) || next_kind() == T::keyword_else;
        return next < indent(opener) || (next == indent(opener) && !continues);
    }

    /// Returns the token after the lines that are indented under `head`, if that token has the same
    /// indentation as `head`. Returns `end_of_file` otherwise.
    T closer_of_indented_lines(std::uint32_t head) const
    {
        std::uint32_t const level = indent(head);
        std::uint32_t token = last_ + 1;
        while (token < list_.size() && !(list_.first_on_line(token) && indent(token) <= level)) {
            ++token;
        }
        return indent(token) == level ? kind(token) : T::end_of_file;
    }

    /// Adds the closers of the brackets and blocks that end with this line, innermost first. On an
    /// unfinished line, a head also gets its block.
    void close(bool is_line_unfinished)
    {
        for (; !open_.empty(); open_.pop_back()) {
            std::uint32_t const opener = open_.back();
            if (begins_head(kind(opener)) && is_line_unfinished) {
                add_block(opener);
            } else if (!begins_head(kind(opener)) && ends_here(opener, is_line_unfinished)) {
                if (is_line_unfinished && lacks_else(opener)) {
                    add({T::keyword_else, T::identifier});
                }
                add({closer_of(kind(opener))});
            } else {
                return;
            }
            if (has_added_block_) {
                return;
            }
        }
    }

    /// Adds the opener of the block after a head, and its `end` too unless the block is already
    /// there.
    void add_block(std::uint32_t head)
    {
        if (opens_block(next_kind())) {
            return;
        }
        if (kind(head + 1) == T::keyword_let && !line_has({T::equal})) {
            add({T::equal, T::identifier});
        }
        T const closer = closer_of_indented_lines(head);
        has_added_block_ = is_among(closer, {T::brace_close, T::keyword_end, T::keyword_else}) ||
                           kind(first_) == T::keyword_else;
        add({closer == T::brace_close ? T::brace_open : T::keyword_do});
        if (!has_added_block_) {
            add({T::keyword_end});
        }
    }

    /// Adds what a statement, an arm or an element of a list needs after its brackets are closed.
    void finish_statement()
    {
        if (has_added_block_) {
            return;
        }
        bool const has_body = indent(last_ + 1) > indent(first_);
        T const closer = has_body ? closer_of_indented_lines(first_) : T::end_of_file;
        bool const has_block = closer == T::keyword_end || closer == T::brace_close;
        T const opener = closer == T::brace_close ? T::brace_open : T::keyword_do;
        bool const is_in_list = !open_.empty() && is_list_opener(kind(open_.back()));
        if (lacks_arrow() && !is_in_list) {
            add({T::fat_arrow});
            if (has_block || !has_body) {
                add({has_block ? opener : T::identifier});
            }
            return;
        }
        if (kind(first_) == T::keyword_let && !is_in_list && !line_has({T::equal, T::walrus})) {
            return add({T::equal, T::identifier});
        }
        if (!is_dot_token(kind(last_ - 1))) {
            return;
        }
        // Any expression can be followed by `catch` and a block, which keeps the indented lines.
        if (has_block) {
            add({T::keyword_catch, opener});
        } else if (is_in_list && !is_any_closer(next_kind()) && !needs_operand(next_kind())) {
            add({T::comma});
        }
    }

    source::SourceFile const& file_;
    TokenList const& list_;
    grammar::TokenInput in_;
    std::set<std::uint32_t> error_tokens_;
    std::uint32_t first_ = 0;         // the first token of the current line
    std::uint32_t last_ = 0;          // the line break after the current line
    std::vector<std::uint32_t> open_; // brackets, blocks, and heads that still lack their block
    std::vector<OuterLine> outer_;    // the lines that the current one is indented under
    bool has_added_block_ = false;
    CompletedLines result_;
};

} // namespace

CompletedLines complete_lines(source::SourceFile const& file, TokenList const& list,
                              std::vector<SyntaxError> const& errors)
{
    return LineCompleter(file, list, errors).run();
}

} // namespace janus::syntax
