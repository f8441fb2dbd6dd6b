//! The building blocks of the grammar: its combinators, and the predicates that look ahead.
#pragma once

#include <algorithm>
#include <cstddef>

#include "syntax/grammar/input.hpp"

namespace janus::grammar {

// -- Combinators

// The grammar needs these in addition to PEGTL's: terminals over token kinds, rules that produce a
// record, and rules that raise an error instead of backtracking.

using pegtl::at;
using pegtl::not_at;
using pegtl::opt;
using pegtl::plus;
using pegtl::seq;
using pegtl::sor;
using pegtl::star;
using K = NodeKind;

/// One token of any of the given kinds.
template <TokenKind... Kinds> struct tok {
    using rule_t = tok;
    using subs_t = pegtl::empty_list;
    [[nodiscard]] static bool match(TokenInput& in)
    {
        if (((in.kind() == Kinds) || ...)) {
            in.bump();
            return true;
        }
        return false;
    }
};

/// One token for which `Test` holds.
template <bool (*Test)(TokenKind)> struct tok_if {
    using rule_t = tok_if;
    using subs_t = pegtl::empty_list;
    [[nodiscard]] static bool match(TokenInput& in)
    {
        if (Test(in.kind())) {
            in.bump();
            return true;
        }
        return false;
    }
};

/// Succeeds without consuming input if `Test` holds at the current position.
template <bool (*Test)(TokenInput const&)> struct check {
    using rule_t = check;
    using subs_t = pegtl::empty_list;
    [[nodiscard]] static bool match(TokenInput& in) { return Test(in); }
};

/// A sequence that produces a record (see syntax/node.hpp) when it matches.
template <NodeKind Kind, class... Rules> struct node : seq<Rules...> {
    static constexpr NodeKind node_kind = Kind;
};

/// A string literal that can be a template argument.
template <std::size_t Size> struct FixedString {
    constexpr FixedString(char const (&text)[Size]) { std::copy_n(text, Size, characters); }

    char characters[Size]{};
};

/// The `Message` of a rule: the code of its error, and the words that follow "expected".
template <Code ErrorCode, FixedString Words> struct expected {
    static constexpr Code code = ErrorCode;
    static constexpr char const* text = Words.characters;
};

/// Matches `Rules`, or throws a SyntaxError with the `code` and `text` of `Message`.
template <class Message, class... Rules> struct need {
    using rule_t = need;
    using subs_t = pegtl::type_list<Rules...>;

    template <pegtl::apply_mode Apply, pegtl::rewind_mode, template <class...> class Action,
              template <class...> class Control>
    [[nodiscard]] static bool match(TokenInput& in)
    {
        auto const start = in.token();
        if (!Control<seq<Rules...>>::template match<Apply, pegtl::rewind_mode::required, Action,
                                                    Control>(in)) {
            raise(in, start);
        }
        return true;
    }

private:
    [[noreturn]] static void raise(TokenInput const& in, std::uint32_t start)
    {
        if (in.lacks_operand_after(start)) {
            throw SyntaxError{Code::P0002, in.missing_operand(), no_token, "an expression"};
        }
        throw SyntaxError{Message::code, start, no_token, Message::text};
    }
};

/// Returns the error for a bracket or a block whose closer is missing at the current position.
inline SyntaxError unclosed_error(TokenInput const& in, std::uint32_t opening)
{
    auto const kind = in.list().kinds[opening];
    bool const bracket = kind == T::paren_open || kind == T::square_open;
    bool const closed_later = (bracket || kind == T::brace_open) &&
                              in.partner(opening) != no_token && !foreign_declaration_ahead(in);
    auto const found = in.token();
    bool const stray_brace = in.kind() == T::brace_close && in.partner(found) == no_token;
    if (kind == T::keyword_do && (in.kind() == T::keyword_else || stray_brace)) {
        return {Code::P0001, found, no_token, "`end`"};
    }
    // If the bracket has a closer further on, the mistake is here and not at the opener.
    if (closed_later) {
        if (in.lacks_operand_after(found)) {
            return {Code::P0002, in.missing_operand(), no_token, "an expression"};
        }
        char const* const closer = kind == T::paren_open    ? "`,` or `)`"
                                   : kind == T::square_open ? "`,` or `]`"
                                                            : "`}`";
        return {Code::P0001, found, no_token, closer};
    }
    // An inner block has probably taken this block's closer, as its indentation shows.
    if (!bracket && in.misplaced_opening != no_token && in.misplaced_opening > opening) {
        opening = in.misplaced_opening;
    }
    auto const code = kind == T::paren_open    ? Code::P0007
                      : kind == T::square_open ? Code::P0009
                                               : Code::P0008;
    return {code, found, opening, ""};
}

/// Matches `Open Body Close`. A missing closer is an error. It is reported at the opener, unless
/// the bracket is closed further on.
template <class Open, class Body, class Close> struct enclosed {
    using rule_t = enclosed;
    using subs_t = pegtl::type_list<Open, Body, Close>;

    template <pegtl::apply_mode Apply, pegtl::rewind_mode Mode, template <class...> class Action,
              template <class...> class Control>
    [[nodiscard]] static bool match(TokenInput& in)
    {
        auto guard = in.template mark<Mode>();
        auto const opening = in.token();
        if (!Control<Open>::template match<Apply, caller_rewinds, Action, Control>(in) ||
            !Control<Body>::template match<Apply, caller_rewinds, Action, Control>(in)) {
            return guard(false);
        }
        auto const closing = in.token();
        if (!Control<Close>::template match<Apply, pegtl::rewind_mode::required, Action, Control>(
                in)) {
            throw unclosed_error(in, opening);
        }
        note_layout(in, opening, closing);
        return guard(true);
    }

private:
    static void note_layout(TokenInput& in, std::uint32_t opening, std::uint32_t closing)
    {
        bool const closer =
            in.kind_at(closing) == T::keyword_end || in.kind_at(closing) == T::brace_close;
        if (closer && in.list().first_on_line(closing) &&
            indentation(in, opening) > indentation(in, closing)) {
            in.misplaced_opening = opening;
        }
    }
};

constexpr std::uint32_t max_depth = 500;
struct TooDeep {
    std::uint32_t token;
};
/// Counts nesting, and throws `TooDeep`, so that no input can exhaust the stack.
template <class... Rules> struct nested {
    using rule_t = nested;
    using subs_t = pegtl::type_list<Rules...>;

    template <pegtl::apply_mode Apply, pegtl::rewind_mode Mode, template <class...> class Action,
              template <class...> class Control>
    [[nodiscard]] static bool match(TokenInput& in)
    {
        struct Guard {
            std::uint32_t& depth;
            ~Guard() { --depth; }
        };
        if (++in.depth > max_depth) {
            --in.depth;
            throw TooDeep{in.token()};
        }
        Guard const guard{in.depth};
        return Control<seq<Rules...>>::template match<Apply, Mode, Action, Control>(in);
    }
};

/// Matches `Rules` with error recovery. After a SyntaxError, `Recovery::skip(in)` skips the invalid
/// tokens, and a record of kind `Kind` takes their place.
template <NodeKind Kind, class Recovery, class... Rules> struct recovering {
    using rule_t = recovering;
    using subs_t = pegtl::type_list<Rules...>;

    template <pegtl::apply_mode Apply, pegtl::rewind_mode Mode, template <class...> class Action,
              template <class...> class Control>
    [[nodiscard]] static bool match(TokenInput& in)
    {
        auto const start = in.cursor();
        auto const depth = in.depth;
        try {
            return Control<seq<Rules...>>::template match<Apply, Mode, Action, Control>(in);
        } catch (SyntaxError const& error) {
            in.record(error);
            in.restore(start);
            in.depth = depth;
            if (!Recovery::skip(in, error)) {
                throw;
            }
            in.note_skipped(start.token, Kind == K::error_member);
        }
        auto const node = in.open_node();
        in.close_node(node, Kind, start.token);
        return true;
    }
};

/// Matches `Rules` with commas interpreted according to `Meaning`.
template <Commas Meaning, class... Rules> struct with_commas {
    using rule_t = with_commas;
    using subs_t = pegtl::type_list<Rules...>;

    template <pegtl::apply_mode Apply, pegtl::rewind_mode Mode, template <class...> class Action,
              template <class...> class Control>
    [[nodiscard]] static bool match(TokenInput& in)
    {
        struct Guard {
            Commas& place;
            Commas saved;
            ~Guard() { place = saved; }
        };
        Guard const guard{in.commas, in.commas};
        in.commas = Meaning;
        return Control<seq<Rules...>>::template match<Apply, Mode, Action, Control>(in);
    }
};

/// Replaces an opener that is missing at the end of a line. It records an error and succeeds.
template <class Message, bool (*Test)(TokenInput const&)> struct missing_opening {
    using rule_t = missing_opening;
    using subs_t = pegtl::empty_list;
    [[nodiscard]] static bool match(TokenInput& in)
    {
        if (!Test(in)) {
            return false;
        }
        in.record({Message::code, in.token(), no_token, Message::text});
        return true;
    }
};

// -- Common terminals

// The lexer merges consecutive line breaks into one token.
using nl = opt<tok<T::newline>>;
struct sep : tok<T::newline, T::semicolon> {};
struct seps : star<sep> {};
struct comma : seq<nl, tok<T::comma>, nl> {};
struct name_token : tok_if<syntax::is_name> {};
struct word_token : tok_if<syntax::is_word> {};

template <class Rule> using comma_list = seq<Rule, star<comma, Rule>>;

[[nodiscard]] inline bool next_not_spaced(TokenInput const& in)
{
    return !in.list().spaced(in.token());
}
struct no_space : check<next_not_spaced> {};

/// Names that produce a record. Only `any_name` accepts keywords, as is needed after a dot.
struct name : node<K::name, name_token> {};
struct any_name : node<K::name, word_token> {};

inline bool keyword_before(TokenInput const& in, bool (*follows)(TokenKind))
{
    return syntax::is_keyword(in.kind()) && follows(in.kind(1));
}
inline bool field_name_ahead(TokenInput const& in)
{
    return syntax::is_name(in.kind()) || keyword_before(in, [](TokenKind kind) {
               return kind == T::colon || kind == T::comma || kind == T::equal ||
                      kind == T::brace_close;
           });
}
struct field_name : seq<check<field_name_ahead>, any_name> {};

inline bool greater_twice_ahead(TokenInput const& in)
{
    return in.kind() == T::greater && in.kind(1) == T::greater && !in.list().spaced(in.token() + 1);
}
struct shift_right : seq<check<greater_twice_ahead>, tok<T::greater>, tok<T::greater>> {};

// -- Looking ahead

// Predicates that look ahead at tokens instead of trying a rule. They keep parsing linear, because
// no construct that may contain statements is ever parsed twice.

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
inline bool computed_key_ahead(TokenInput const& in)
{
    return in.kind() == T::paren_open && in.kind_at(past_bracket(in, in.token())) == T::colon;
}

/// Detects `{ |x| …`, which is a closure of another language and not the fields of a literal.
inline bool block_parameters_at(TokenInput const& in, std::uint32_t index)
{
    ++index;
    if (in.kind_at(index) == T::newline) {
        ++index;
    }
    return in.kind_at(index) == T::bar || in.kind_at(index) == T::bar_bar;
}

inline std::uint32_t past_members(TokenInput const& in, std::uint32_t index)
{
    while (in.kind_at(index) == T::dot && syntax::is_word(in.kind_at(index + 1))) {
        index += 2;
    }
    return index;
}

/// Detects `{ x: 1`, unless the name is the label of a loop.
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

/// Detects a statement such as `requires n > 0`. Before anything else, these words are names.
inline bool contract_ahead(TokenInput const& in)
{
    auto const next = in.kind(1);
    bool const has_condition = syntax::in_range(next, T::integer, T::interpolation_begin) ||
                               (syntax::is_name(next) && next != T::word_as) ||
                               next == T::keyword_not ||
                               (next == T::paren_open && in.list().spaced(in.token() + 1));
    return has_condition && (in.kind() == T::word_requires || in.kind() == T::word_ensures ||
                             in.kind() == T::word_invariant);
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
