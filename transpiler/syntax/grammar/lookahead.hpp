#pragma once

#include "syntax/grammar/combinators.hpp"

/// Predicates that look ahead at tokens instead of trying a rule. They keep parsing linear, because
/// no construct that may contain statements is ever parsed twice.
namespace janus::grammar {

/// Returns the index after the bracket that matches `index`, or `index + 1` if there is none.
inline std::uint32_t past_bracket(TokenInput const& in, std::uint32_t index)
{
    auto const partner = in.partner(index);
    return partner == no_token || partner < index ? index + 1 : partner + 1;
}

/// Returns whether `=>` or `arrow` follows on the line of `index`, outside of brackets.
inline bool arm_with(TokenInput const& in, std::uint32_t index, TokenKind arrow)
{
    if (in.kind_at(index) == T::fat_arrow) {
        return false; // no pattern
    }
    for (;;) {
        switch (in.kind_at(index)) {
        case T::fat_arrow:
            return true;
        case T::arrow:
            if (arrow == T::arrow) {
                return true;
            }
            break;
        case T::paren_open:
        case T::square_open:
        case T::brace_open:
            index = past_bracket(in, index);
            continue;
        case T::newline:
        case T::end_of_file:
        case T::semicolon:
        case T::comma:
        case T::keyword_do:
        case T::keyword_end:
        case T::paren_close:
        case T::square_close:
        case T::brace_close:
        case T::equal:
        case T::walrus:
            return false;
        default:
            break;
        }
        ++index;
    }
}

/// Returns whether a `match` arm or a `receive` arm begins at `index`.
inline bool arm_at(TokenInput const& in, std::uint32_t index)
{
    return arm_with(in, index, T::arrow);
}

/// Returns whether the line is an arm that begins with `|`, so an `end` is missing before it.
inline bool bar_arm_ahead(TokenInput const& in)
{
    return in.kind() == T::bar && in.list().first_on_line(in.token()) && arm_at(in, in.token() + 1);
}

inline bool label_at(TokenInput const& in, std::uint32_t index)
{
    if (!syntax::is_name(in.kind_at(index)) || in.kind_at(index + 1) != T::colon) {
        return false;
    }
    index += 2;
    if (in.kind_at(index) == T::newline) {
        ++index;
    }
    auto const kind = in.kind_at(index);
    return kind == T::keyword_while || kind == T::keyword_for || kind == T::word_loop;
}
inline bool label_ahead(TokenInput const& in)
{
    return label_at(in, in.token());
}

/// Detects `(key):` in a map literal.
inline bool computed_key_at(TokenInput const& in, std::uint32_t index)
{
    return in.kind_at(index) == T::paren_open && in.kind_at(past_bracket(in, index)) == T::colon;
}
inline bool computed_key_ahead(TokenInput const& in)
{
    return computed_key_at(in, in.token());
}

/// Returns whether the next `{` opens a table (`key: value` or `..base`) rather than a block.
inline bool table_ahead(TokenInput const& in)
{
    if (in.kind() != T::brace_open) {
        return false;
    }
    auto index = in.token() + 1;
    if (in.kind_at(index) == T::newline) {
        ++index;
    }
    auto const kind = in.kind_at(index);
    if (kind == T::dot_dot || computed_key_at(in, index)) {
        return true;
    }
    bool const key = syntax::is_word(kind) || syntax::is_string(kind) || kind == T::integer;
    return key && in.kind_at(index + 1) == T::colon && !label_at(in, index);
}

/// Returns whether the `{` at `index` opens a block with parameters, as in `{ |x| …`.
inline bool block_parameters_at(TokenInput const& in, std::uint32_t index)
{
    ++index;
    if (in.kind_at(index) == T::newline) {
        ++index;
    }
    return in.kind_at(index) == T::bar || in.kind_at(index) == T::bar_bar;
}
inline bool closure_brace_ahead(TokenInput const& in)
{
    return in.kind() == T::brace_open && block_parameters_at(in, in.token());
}
inline bool closure_do_ahead(TokenInput const& in)
{
    return in.kind() == T::keyword_do && (in.kind(1) == T::bar || in.kind(1) == T::bar_bar);
}

inline std::uint32_t past_members(TokenInput const& in, std::uint32_t index)
{
    while (in.kind_at(index) == T::dot && syntax::is_word(in.kind_at(index + 1))) {
        index += 2;
    }
    return index;
}

/// Detects `{ x: 1`. A block cannot begin like this, except with a labelled loop.
inline bool named_field_at(TokenInput const& in, std::uint32_t brace)
{
    std::uint32_t const first = brace + (in.kind_at(brace + 1) == T::newline ? 2 : 1);
    return syntax::is_word(in.kind_at(first)) && in.kind_at(first + 1) == T::colon &&
           !label_at(in, first);
}

/// Returns whether the name just parsed begins a struct literal: `{` follows after any `.name`s and
/// at most one `[…]`. Directly before a block (`head`), the brace counts only if no space precedes
/// it or a named field follows it.
inline bool literal_ahead(TokenInput const& in, bool head)
{
    auto index = past_members(in, in.token());
    if (in.kind_at(index) == T::square_open && !in.list().spaced(index)) {
        index = past_members(in, past_bracket(in, index));
    }
    return in.kind_at(index) == T::brace_open &&
           (!head || !in.list().spaced(index) || named_field_at(in, index)) &&
           !block_parameters_at(in, index);
}

/// Detects a contract statement whose condition begins with `not` or a parenthesis.
inline bool contract_ahead(TokenInput const& in)
{
    auto const& word = in.list().tokens[in.token()];
    return (in.kind(1) == T::keyword_not || in.kind(1) == T::paren_open) &&
           in.list().spaced(in.token() + 1) &&
           (in.kind() == T::word_requires || in.kind() == T::word_ensures ||
            in.text().substr(word.begin, word.end - word.begin) == "invariant");
}

/// Detects a command call such as `print "x"`: a path, followed by a literal or a name.
inline bool command_ahead(TokenInput const& in)
{
    if (!syntax::is_name(in.kind()) || in.kind() == T::word_comptime) {
        return false;
    }
    auto const index = past_members(in, in.token() + 1);
    auto const kind = in.kind_at(index);
    return syntax::in_range(kind, T::integer, T::interpolation_begin) ||
           (syntax::is_name(kind) && kind != T::word_as && kind != T::word_then) ||
           contract_ahead(in);
}

/// Returns whether a `.name` on the next line continues the expression. It does not if it begins an
/// arm or a literal with named fields, or if its capital letter shows it to be a variant.
inline bool chain_ahead(TokenInput const& in)
{
    if (in.kind() != T::newline) {
        return false;
    }
    auto const next = in.kind(1);
    if (next != T::dot) {
        return next == T::question_dot;
    }
    auto const initial = in.text().substr(in.list().tokens[in.token() + 2].begin, 1);
    bool const is_value = (initial >= "A" && initial <= "Z") ||
                          (in.kind(3) == T::brace_open && named_field_at(in, in.token() + 3));
    return !is_value && !arm_at(in, in.token() + 1);
}

/// Returns whether a list of statements ends here.
inline bool block_end_ahead(TokenInput const& in)
{
    switch (in.kind()) {
    case T::end_of_file:
    case T::brace_close:
    case T::keyword_end:
    case T::keyword_else:
        return true;
    case T::bar:
        return bar_arm_ahead(in);
    default:
        return false;
    }
}
struct block_end : check<block_end_ahead> {};

} // namespace janus::grammar
