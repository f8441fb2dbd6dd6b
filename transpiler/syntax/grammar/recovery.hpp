//! Error recovery. After a syntax error, parsing resumes at the end of the statement, at the next
//! arm or member, or at the next declaration.
#pragma once

#include "syntax/grammar/combinators.hpp"

#include <algorithm>

namespace janus::grammar {

/// Detects the `else` of `let Some(v) = f() else return`, which does not end a branch.
inline bool let_else_at(TokenInput const& in, std::uint32_t index)
{
    constexpr std::uint32_t max_line_tokens = 200; // keeps parsing linear on very long lines
    for (auto const from = index; !in.list().first_on_line(index);) {
        if (from - --index > max_line_tokens) {
            return false;
        }
        if (in.kind_at(index) == T::brace_close && in.partner(index) < index) {
            index = in.partner(index);
        }
        auto const kind = in.kind_at(index);
        if (kind == T::keyword_if || kind == T::keyword_do || kind == T::keyword_end ||
            kind == T::brace_close) {
            return false;
        }
    }
    return in.kind_at(index) == T::keyword_let || in.kind_at(index) == T::keyword_var;
}

/// Returns how the token changes the number of open blocks: 1, 0 or -1.
inline int block_change(TokenInput const& in, std::uint32_t index)
{
    switch (in.kind_at(index)) {
    case T::keyword_do: {
        // `else do` and `else if c do` share the `end` of their `if`.
        for (auto at = index; at-- > 0 && in.kind_at(at) != T::newline;) {
            if (in.kind_at(at) == T::keyword_else) {
                return let_else_at(in, at) ? 1 : 0;
            }
            if (in.kind_at(at) == T::keyword_do || in.kind_at(at) == T::keyword_end) {
                break;
            }
        }
        return 1;
    }
    case T::keyword_end:
        return in.kind_at(index - 1) == T::dot ? 0 : -1;
    default:
        return 0;
    }
}

/// Returns the end of the line at `index`, skipping any brackets and blocks that open on it. Stops
/// early at the closer of a block that was already open.
inline std::uint32_t skip_statement(TokenInput const& in, std::uint32_t index)
{
    int depth = 0;
    bool inner_if = false; // seen the `if` of `x if a else b`, which owns the next `else`
    auto const start = index;
    for (;; ++index) {
        auto const kind = in.kind_at(index);
        inner_if = inner_if || (kind == T::keyword_if && index > start);
        if (depth == 0 && kind == T::keyword_else &&
            ((inner_if && !in.list().first_on_line(index)) || let_else_at(in, index))) {
            inner_if = false;
            continue;
        }
        if (kind == T::end_of_file) {
            return index;
        }
        bool const outside = depth > 0 && kind != T::at && in.list().first_on_line(index) &&
                             declaration_at(in, index);
        if (outside && indentation(in, index) <= indentation(in, start)) {
            return index;
        }
        if (kind == T::paren_open || kind == T::square_open || kind == T::brace_open) {
            auto const partner = in.partner(index);
            if (partner != no_token && partner > index) {
                // An `if` that was written with braces owns the `else` after its `}`.
                auto const next = partner + (in.kind_at(partner + 1) == T::newline ? 2 : 1);
                bool const has_else = depth == 0 && kind == T::brace_open &&
                                      in.kind_at(start) == T::keyword_if &&
                                      in.kind_at(next) == T::keyword_else;
                index = has_else ? next : partner;
            }
            continue;
        }
        // The head of a `for` from another language has semicolons.
        bool const separates = kind == T::semicolon && in.kind_at(start) != T::keyword_for;
        if (depth == 0 && (kind == T::newline || separates || kind == T::brace_close ||
                           kind == T::keyword_else)) {
            return index;
        }
        int const change = block_change(in, index);
        if (depth + change < 0) {
            return index;
        }
        depth += change;
    }
}

/// Skips a statement with an error. Skipping begins at the start of the statement, because blocks
/// may have been opened before the error. It continues from the error if that is on a later line.
struct statement_recovery {
    static bool skip(TokenInput& in, SyntaxError const& error)
    {
        auto const start = in.token();
        if (error.token > start && in.list().first_on_line(error.token) &&
            declaration_at(in, error.token)) {
            in.move_to(error.token - 1);
            return true;
        }
        auto index = skip_statement(in, start);
        if (index < error.token) {
            index = in.list().first_on_line(error.token) ? error.token
                                                         : skip_statement(in, error.token);
        }
        if (index == start) {
            // Step over a stray closer, because the parser would otherwise make no progress.
            if (in.kind_at(index) == T::end_of_file || in.kind_at(index) == T::keyword_end ||
                in.kind_at(index) == T::brace_close) {
                return false;
            }
            ++index;
        }
        if (index > start && in.list().first_on_line(index)) {
            --index; // leave the line break that separates the next statement
        }
        in.move_to(index > start ? index : start + 1);
        return true;
    }
};

/// Recovers from an error in the head of a block by resuming at the `do` on the same line.
struct head_recovery {
    static bool skip(TokenInput& in, SyntaxError const& error)
    {
        auto const start = in.token();
        for (auto index = std::max(start, error.token);; ++index) {
            switch (in.kind_at(index)) {
            case T::keyword_do:
                if (in.kind_at(index + 1) == T::bar) {
                    return false; // The block of `for xs do |x|` would cause another error.
                }
                in.move_to(index);
                return true;
            case T::newline:
            case T::end_of_file:
            case T::keyword_end:
                return false;
            default:
                break;
            }
        }
    }
};

/// Resumes at the unexpected token if it begins a declaration. Returns whether it does.
inline bool resume_at_declaration(TokenInput& in, SyntaxError const& error)
{
    bool const found = error.token > in.token() && in.list().first_on_line(error.token) &&
                       declaration_at(in, error.token);
    if (found) {
        in.move_to(error.token);
    }
    return found;
}

/// Skips to the next line that begins an arm, a member or an option, or to the end of the list.
template <bool (*Begins)(TokenInput const&, std::uint32_t)> struct member_recovery {
    static bool skip(TokenInput& in, SyntaxError const& error)
    {
        auto const start = in.token();
        auto index = start;
        if (resume_at_declaration(in, error)) {
            return true;
        }
        while (in.kind_at(index) != T::end_of_file) {
            index = skip_statement(in, index);
            bool const closer = in.kind_at(index) == T::keyword_end ||
                                in.kind_at(index) == T::brace_close ||
                                in.kind_at(index) == T::end_of_file;
            if (closer) {
                break;
            }
            ++index;
            if (index >= error.token && in.list().first_on_line(index) && Begins(in, index)) {
                break;
            }
        }
        if (index == start) {
            return false;
        }
        in.move_to(index);
        return true;
    }
};

/// Skips to the next comma after the error if it is on the same line. Otherwise uses `Lines`.
template <class Lines> struct listed_recovery {
    static bool skip(TokenInput& in, SyntaxError const& error)
    {
        auto const start = in.token();
        for (auto index = start;; ++index) {
            switch (in.kind_at(index)) {
            case T::paren_open:
            case T::square_open:
            case T::brace_open:
                index = past_bracket(in, index) - 1;
                break;
            case T::comma:
                if (index < error.token) {
                    break; // this comma precedes the error
                }
                if (index == start) {
                    return Lines::skip(in, error);
                }
                in.move_to(index);
                return true;
            case T::newline:
            case T::semicolon:
            case T::end_of_file:
            case T::keyword_end:
            case T::keyword_do:
            case T::paren_close:
            case T::square_close:
            case T::brace_close:
                return Lines::skip(in, error);
            default:
                break;
            }
        }
    }
};

inline bool arm_begins(TokenInput const& in, std::uint32_t index)
{
    auto const kind = in.kind_at(index);
    return kind == T::bar || kind == T::word_case || kind == T::word_default ||
           kind == T::word_timeout || kind == T::word_after || kind == T::at || arm_at(in, index) ||
           declaration_at(in, index);
}
struct arm_recovery : member_recovery<arm_begins> {};

} // namespace janus::grammar
