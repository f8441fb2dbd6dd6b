//! Expressions. An `expression` record is a flat list of operands, with their prefixes, suffixes
//! and tails (such as `catch` and `as`), and the operators between them. The builder applies
//! precedence, because a rule for each level would cost a stack frame. `Head` is true directly
//! before a block (after `if`, `while`, `in`, …), where some literals need parentheses.
#pragma once

#include "syntax/grammar/combinators.hpp"
#include "syntax/grammar/types.hpp"

namespace janus::grammar {

struct expect_expression : expected<Code::P0002, "an expression"> {};

template <bool Head> struct operand;
template <bool Head> struct primary;
struct statements;
struct block;
struct parameters;
struct return_type;

// -- Operators

/// Returns the number of tokens in the binary operator at `index`, or 0 if there is none. After a
/// line break, only some operators continue the expression.
inline std::uint32_t operator_size(TokenInput const& in, std::uint32_t index, bool after_break)
{
    switch (in.kind_at(index)) {
    case T::keyword_or:
    case T::keyword_and:
    case T::bar_greater:
    case T::question_question:
    case T::equal_equal:
    case T::not_equal:
    case T::less_equal:
    case T::greater_equal:
    case T::less:
    case T::plus:
    case T::plus_plus:
    case T::star:
    case T::slash:
    case T::percent:
        return 1;
    case T::greater: {
        auto const next = in.kind_at(index + 1);
        bool const touches = !in.list().spaced(index + 1);
        if (touches && next == T::greater_equal) {
            return 0; // `>>=`
        }
        bool const shift = touches && next == T::greater;
        return shift ? (after_break ? 0 : 2) : 1;
    }
    case T::minus: // At the start of a line, `- x` subtracts and `-x` is a new statement.
        return !after_break || (in.list().spaced(index + 1) && !arm_at(in, index)) ? 1 : 0;
    case T::bar:
    case T::caret:
    case T::ampersand:
    case T::less_less:
    case T::star_star:
    case T::ampersand_ampersand:
    case T::bar_bar:
        return after_break ? 0 : 1;
    default:
        return 0;
    }
}

struct binary_operator_tokens {
    using rule_t = binary_operator_tokens;
    using subs_t = pegtl::empty_list;
    [[nodiscard]] static bool match(TokenInput& in)
    {
        bool const after_break = in.kind() == T::newline;
        auto const index = in.after_newline();
        auto const size = operator_size(in, index, after_break);
        if (size == 0) {
            return false;
        }
        in.move_to(index + size);
        in.move_to(in.after_newline());
        return true;
    }
};
struct binary_operator : node<K::binary_operator, binary_operator_tokens> {};
struct range_operator
    : node<K::range_operator, tok<T::dot_dot, T::dot_dot_less, T::dot_dot_equal>> {};

/// Returns whether the operator may also end another construct, as in `|n|`. A missing
/// operand after such an operator is not an error.
inline bool operand_may_miss(TokenKind kind)
{
    return kind == T::bar || kind == T::ampersand || kind == T::star;
}

/// The operand after a binary operator. Its absence is an error unless `operand_may_miss` holds.
template <bool Head> struct right_operand {
    using rule_t = right_operand;
    using subs_t = pegtl::type_list<operand<Head>>;

    template <pegtl::apply_mode Apply, pegtl::rewind_mode, template <class...> class Action,
              template <class...> class Control>
    [[nodiscard]] static bool match(TokenInput& in)
    {
        auto const start = in.token();
        using rule = seq<opt<range_operator>, operand<Head>>;
        if (Control<rule>::template match<Apply, pegtl::rewind_mode::required, Action, Control>(
                in)) {
            return true;
        }
        auto before = start - 1;
        if (in.kind_at(before) == T::newline) {
            --before;
        }
        if (!operand_may_miss(in.kind_at(before))) {
            throw SyntaxError{Code::P0002, start, no_token, expect_expression::text};
        }
        in.note_missing_operand(start);
        return false;
    }
};

template <bool Head>
struct expression_in
    : node<K::expression, nested<opt<range_operator>, operand<Head>,
                                 star<sor<seq<binary_operator, right_operand<Head>>,
                                          seq<range_operator, opt<operand<Head>>>>>>> {};
using expression = expression_in<false>;
using head_expression = expression_in<true>;
struct need_expression : need<expect_expression, expression> {};
struct need_head_expression : need<expect_expression, head_expression> {};

// -- Lists in brackets

struct paren_open : seq<tok<T::paren_open>, nl> {};
struct paren_close : seq<nl, tok<T::paren_close>> {};
struct square_open : seq<tok<T::square_open>, nl> {};
struct square_close : seq<nl, tok<T::square_close>> {};
struct brace_open : seq<tok<T::brace_open>, nl> {};
struct brace_close : seq<nl, tok<T::brace_close>> {};

template <class Open, class Element, class Close>
using bracketed =
    with_commas<Commas::in_list,
                enclosed<Open, opt<comma_list<Element>, opt<nl, tok<T::comma>>>, Close>>;

inline bool argument_end_ahead(TokenInput const& in)
{
    switch (in.kind_at(in.after_newline())) {
    case T::comma:
    case T::paren_close:
    case T::square_close:
    case T::colon:
        return true;
    default:
        return in.commas != Commas::in_list;
    }
}
struct argument_end : check<argument_end_ahead> {};

/// Detects tuple types that cannot be tuples of values, such as `(String, ?i64)` or `([]i64,
/// bool)`.
inline bool tuple_type_ahead(TokenInput const& in)
{
    constexpr std::uint32_t max_lookahead = 64;
    int depth = 0;
    for (std::uint32_t at = 0; at < max_lookahead && in.kind() == T::paren_open; ++at) {
        // An element that begins with `?`, `fn` or `[]Name` can only be a type.
        bool const first = in.kind(at) == T::paren_open || in.kind(at) == T::comma;
        T const next = in.kind(at + 1);
        if (first && (next == T::question || next == T::keyword_fn ||
                      (next == T::square_open && in.kind(at + 2) == T::square_close &&
                       syntax::is_name(in.kind(at + 3))))) {
            return true;
        }
        depth += in.kind(at) == T::paren_open ? 1 : in.kind(at) == T::paren_close ? -1 : 0;
        if (depth == 0) {
            return false;
        }
    }
    return false;
}

/// Detects anonymous struct types that cannot be tables, such as `{ name: ?String }` or a list of
/// them.
inline bool record_type_ahead(TokenInput const& in)
{
    std::uint32_t first = in.token();
    if (in.kind_at(first) == T::square_open || in.kind_at(first) == T::paren_open) {
        ++first;
    }
    if (in.kind_at(first) != T::brace_open || in.partner(first) == no_token) {
        return false;
    }
    for (std::uint32_t at = first; at < in.partner(first); ++at) {
        T const kind = in.kind_at(at);
        T const next = in.kind_at(at + 1);
        // `]Name` and a leading `?` occur only in types. A field that begins like a value ends the
        // search.
        bool const starts_type =
            kind == T::colon || kind == T::square_open || kind == T::comma || kind == T::paren_open;
        bool const is_array = kind == T::square_close && syntax::is_name(next);
        if (is_array || (starts_type && next == T::question)) {
            return true;
        }
        if (kind == T::colon && !syntax::is_name(next) && next != T::square_open &&
            next != T::brace_open && next != T::paren_open) {
            return false;
        }
    }
    return false;
}

/// Matches an expression if it extends to the next comma or bracket, and a type otherwise. A long
/// expression is never parsed again as a type; the enclosing list reports whatever follows it.
struct value_or_type {
    using rule_t = value_or_type;
    using subs_t = pegtl::type_list<expression, type>;
    static constexpr std::uint32_t max_type_tokens = 64;

    template <pegtl::apply_mode Apply, pegtl::rewind_mode Mode, template <class...> class Action,
              template <class...> class Control>
    [[nodiscard]] static bool match(TokenInput& in)
    {
        constexpr auto required = pegtl::rewind_mode::required;
        using whole_type = seq<type, argument_end>;
        if ((tuple_type_ahead(in) || record_type_ahead(in)) &&
            Control<whole_type>::template match<Apply, required, Action, Control>(in)) {
            return true;
        }
        auto const start = in.cursor();
        bool const value =
            Control<expression>::template match<Apply, required, Action, Control>(in);
        bool const longer = in.token() - start.token > max_type_tokens;
        if (value && (longer || argument_end_ahead(in))) {
            return true;
        }
        in.restore(start);
        if (Control<whole_type>::template match<Apply, required, Action, Control>(in)) {
            return true;
        }
        return value && Control<expression>::template match<Apply, Mode, Action, Control>(in);
    }
};

inline bool operator_token(TokenKind kind)
{
    return kind == T::plus || kind == T::minus || kind == T::star || kind == T::slash ||
           kind == T::caret || kind == T::ampersand || kind == T::bar;
}
inline bool operator_reference_ahead(TokenInput const& in)
{
    return in.kind() == T::paren_open && operator_token(in.kind(1)) && in.kind(2) == T::paren_close;
}
struct any_operator : tok_if<operator_token> {};
struct operator_reference
    : node<K::operator_reference, sor<seq<check<operator_reference_ahead>, tok<T::paren_open>,
                                          any_operator, tok<T::paren_close>>,
                                      seq<any_operator, argument_end>>> {};

struct argument_name : seq<any_name, tok<T::colon>, nl> {};
struct named_argument : seq<at<word_token, tok<T::colon>>, argument_name, need_expression> {};
struct argument : node<K::argument,
                       sor<seq<tok<T::star_star>, need_expression>,
                           seq<check<operator_reference_ahead>, operator_reference>, named_argument,
                           seq<not_at<tok<T::exclamation>>, value_or_type>, operator_reference>> {};
struct call_arguments : bracketed<paren_open, argument, paren_close> {};

// -- Suffixes

inline bool chain_dot_ahead(TokenInput const& in)
{
    if (in.kind() == T::newline) {
        return chain_ahead(in) && (syntax::is_word(in.kind(2)) || in.kind(2) == T::integer);
    }
    return (in.kind() == T::dot || in.kind() == T::question_dot) &&
           (syntax::is_word(in.kind(1)) || in.kind(1) == T::integer);
}
struct member : node<K::member, check<chain_dot_ahead>, nl, tok<T::dot, T::question_dot>,
                     sor<word_token, tok<T::integer>>> {};

struct slice_step : node<K::slice_step, expression> {};
/// In `xs[::2]` the lexer sees one token.
struct slice_part
    : node<K::slice,
           sor<tok<T::colon_colon>,
               seq<tok<T::colon>, opt<node<K::slice_end, expression>>, tok<T::colon>>>,
           slice_step> {};
struct index_argument
    : node<K::index_argument, sor<seq<value_or_type, opt<slice_part>>, slice_part>> {};
struct index_suffix
    : node<K::index, no_space, bracketed<square_open, index_argument, square_close>> {};
struct optional_index
    : node<K::optional_index, tok<T::question_dot>,
           bracketed<square_open, node<K::index_argument, expression>, square_close>> {};

struct expect_member_name : expected<Code::P0004, "a name after `.`"> {};
inline bool line_or_bracket_ends(TokenInput const& in)
{
    switch (in.kind()) {
    case T::newline:
    case T::end_of_file:
    case T::paren_close:
    case T::square_close:
    case T::comma:
        return true;
    default:
        return false;
    }
}
struct plain_suffix
    : sor<member, index_suffix, node<K::dereference, tok<T::dot>, tok<T::star>>,
          node<K::unwrap, tok<T::dot>, tok<T::question>>, optional_index,
          seq<tok<T::dot>, at<check<line_or_bracket_ends>>, need<expect_member_name, name>>> {};

struct call_suffix : node<K::call, call_arguments> {};

/// Checks one token to avoid trying every suffix rule, because most operands have no suffix.
inline bool suffix_ahead(TokenInput const& in)
{
    switch (in.kind()) {
    case T::dot:
    case T::question_dot:
    case T::newline:
    case T::square_open:
    case T::paren_open:
        return true;
    default:
        return false;
    }
}

struct suffix : seq<check<suffix_ahead>, sor<call_suffix, plain_suffix>> {};

// -- Tails

struct simple;

struct error_name : seq<tok<T::bar>, name, tok<T::bar>> {};
// In `catch do |e| f(e) end`, the handler would be a closure that nothing calls.
template <bool Head>
struct catch_tail
    : node<K::catch_handler, at<nl, tok<T::keyword_catch>>, nl, tok<T::keyword_catch>,
           need<expect_expression,
                seq<not_at<tok<T::keyword_do>, tok<T::bar>>,
                    sor<seq<error_name, sor<block, simple>>, block, expression_in<Head>>>>> {};

struct context_operand : node<K::expression, nested<primary<true>, star<suffix>>> {};
struct need_context : need<expect_expression, context_operand> {};
struct with_tail : node<K::with_context, tok<T::keyword_with>, need_context,
                        opt<tok<T::keyword_where>, need_context>> {};
struct cast_tail : node<K::cast, tok<T::word_as>, need<expect_type, inner_type>> {};

/// Detects a `??` that is written like a suffix, as in `f()??` or `f()?? - 1`. The builder reports
/// it. Only in forms such as `count??0` is it clear that a fallback follows.
inline bool doubled_propagation_ahead(TokenInput const& in)
{
    auto const next = in.kind(1);
    bool const has_fallback = (syntax::is_name(next) && next != T::word_as) ||
                              syntax::in_range(next, T::integer, T::interpolation_begin) ||
                              next == T::keyword_true || next == T::keyword_false ||
                              next == T::keyword_return || next == T::keyword_fail ||
                              next == T::keyword_break || next == T::keyword_continue;
    return !in.list().spaced(in.token()) && !has_fallback;
}
/// A `?` and the suffixes of its value, as in `rows()?[0]`. A bracket must touch the `?`.
struct propagation : seq<node<K::propagate, tok<T::question, T::question_question>>,
                         opt<sor<no_space, at<tok<T::newline>>>, star<suffix>>> {};

inline bool tail_ahead(TokenInput const& in)
{
    switch (in.kind()) {
    case T::newline:
        return in.kind(1) == T::keyword_catch;
    case T::keyword_catch:
    case T::keyword_with:
    case T::word_as:
    case T::question:
        return true;
    case T::question_question:
        return doubled_propagation_ahead(in);
    default:
        return false;
    }
}
template <bool Head>
struct tail : seq<check<tail_ahead>, sor<catch_tail<Head>, with_tail, cast_tail, propagation>> {};

// -- Prefixes and operands

inline bool comptime_ahead(TokenInput const& in)
{
    auto const next = in.kind(1);
    return in.kind() == T::word_comptime &&
           (syntax::is_name(next) || syntax::in_range(next, T::integer, T::paren_open) ||
            next == T::keyword_if || next == T::keyword_match || next == T::keyword_do ||
            next == T::at || (next == T::square_open && in.list().spaced(in.token() + 1)));
}
struct prefix_operator
    : node<K::prefix_operator,
           sor<tok<T::minus, T::tilde>, seq<tok<T::ampersand>, opt<tok<T::word_mut>>>,
               seq<check<comptime_ahead>, tok<T::word_comptime>>>> {};

/// Returns whether a comma continues `spawn X, node: n`, instead of separating the
/// elements of a list or two arms.
inline bool free_comma_ahead(TokenInput const& in)
{
    if (in.commas == Commas::in_list) {
        return false;
    }
    auto index = in.after_newline();
    if (in.kind_at(index) != T::comma) {
        return false;
    }
    ++index;
    if (in.kind_at(index) == T::newline) {
        ++index;
    }
    return in.commas == Commas::free || !arm_at(in, index);
}
struct free_comma : seq<check<free_comma_ahead>, comma> {};

/// The `node: "b"` in `spawn Worker(1), node: "b"`. The checker reports any other name.
struct spawn_option : node<K::spawn_option, named_argument> {};
struct spawn : node<K::spawn,
                    sor<tok<T::keyword_spawn>,
                        seq<tok<T::keyword_async>, not_at<tok<T::keyword_func, T::keyword_fn>>>>,
                    sor<block, seq<not_at<tok<T::keyword_async>>, need_expression,
                                   star<free_comma, spawn_option>>>> {};

/// `await` and `not` always begin an operand, so a missing operand after them is an error.
struct prefix_word : node<K::prefix_operator, tok<T::keyword_await, T::keyword_not>> {};
template <bool Head>
struct operand : sor<seq<check<comptime_ahead>, prefix_operator, nested<operand<Head>>>,
                     seq<primary<Head>, star<suffix>, star<tail<Head>>>, spawn,
                     seq<prefix_word, need<expect_expression, nested<operand<Head>>>>,
                     seq<prefix_operator, nested<operand<Head>>>> {};

} // namespace janus::grammar
