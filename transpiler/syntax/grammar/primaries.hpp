//! The grammar of primary expressions: literals, closures, `if`, `match`, brackets and blocks.
#pragma once

#include "syntax/grammar/expressions.hpp"
#include "syntax/grammar/recovery.hpp"

namespace janus::grammar {

struct expect_block : expected<Code::P0006, "`do`"> {};
struct expect_arrow : expected<Code::P0006, "`=>`"> {};
struct expect_name : expected<Code::P0004, "a name"> {};
struct expect_branch : expected<Code::P0006, "`do` after the condition"> {};
struct expect_arm_body : expected<Code::P0002, "the body of this arm"> {};

struct simple_post;
struct while_statement;
struct for_statement;
struct using_statement;
struct with_statement;
struct annotated_arm_body;
struct arm_recovery;

using keyword_end = tok<T::keyword_end>;
using do_open = tok<T::keyword_do>;
using brace_begin = tok<T::brace_open>;
using brace_end = tok<T::brace_close>;
/// The opening of a block may begin the next line.
inline bool opener_line_ahead(TokenInput const& in)
{
    return in.kind() == T::newline && syntax::opens_block(in.kind(1));
}
struct opener_line : opt<check<opener_line_ahead>, nl> {};
template <class Inner> using do_end = enclosed<do_open, Inner, keyword_end>;

// -- Blocks

struct block : node<K::block, do_end<statements>> {};
struct need_block : need<expect_block, opener_line, block> {};
inline bool line_ends(TokenInput const& in)
{
    return in.kind() == T::newline;
}
/// A loop whose head line ends without `do` still has its body and its `end`.
struct loop_block
    : need<expect_block, sor<seq<opener_line, block>,
                             node<K::block, enclosed<missing_opening<expect_block, line_ends>,
                                                     statements, keyword_end>>>> {};
struct block_or_line_end : at<tok<T::keyword_do, T::newline>> {};
template <class... Rules>
using loop_head =
    recovering<K::error_head, head_recovery, Rules..., need<expect_block, block_or_line_end>>;
struct arm_body : sor<block, while_statement, for_statement, using_statement, with_statement,
                      annotated_arm_body, with_commas<Commas::in_arm, simple_post>> {};

// -- Closures

struct closure_parameters;
struct assign_operator;

struct expect_bar : expected<Code::P0006, "`|` after the parameters"> {};
struct bar_parameter
    : node<K::closure_parameter, single_pattern, opt<tok<T::colon>, closure_parameter_type>> {};
struct bar_parameters
    : node<K::closure_parameters,
           sor<tok<T::bar_bar>,
               seq<tok<T::bar>, opt<comma_list<bar_parameter>>, need<expect_bar, tok<T::bar>>>>> {};
/// A closure such as `|x| x + 1`. Its body may also be an assignment, as in `|x| sum += x`.
struct closure_bar
    : node<K::closure, bar_parameters,
           sor<block, seq<need_expression, opt<assign_operator, nl, need_expression>>>> {};
struct closure_func
    : node<K::closure, tok<T::keyword_func>, closure_parameters, opt<return_type>, block> {};

// -- `if`

struct condition : node<K::condition, sor<seq<tok<T::keyword_let>, need<expect_pattern, pattern>,
                                              tok<T::equal>, nl, need_head_expression>,
                                          head_expression>> {};

struct branch : node<K::block, statements> {};
struct if_condition : recovering<K::error_head, head_recovery, need<expect_expression, condition>> {
};
/// Rejects `else do`, and an `else` after an `end` that begins its line. Both would otherwise
/// parse, and pair the following `end`s with other blocks than their author expects.
struct else_word {
    using rule_t = else_word;
    using subs_t = pegtl::empty_list;
    [[nodiscard]] static bool match(TokenInput& in)
    {
        if (in.kind() != T::keyword_else) {
            return false;
        }
        auto const before = in.token() - 1;
        if (in.kind_at(before) == T::keyword_end && in.list().first_on_line(before)) {
            throw SyntaxError{Code::P0001, in.token(), no_token, "the end of the statement"};
        }
        if (in.kind(1) == T::keyword_do) {
            throw SyntaxError{Code::P0003, in.token() + 1, no_token, "a statement"};
        }
        in.bump();
        return true;
    }
};
/// The chain is parsed as a list rather than recursively, so that it may be long.
struct else_if
    : node<K::else_if, else_word, tok<T::keyword_if>, if_condition,
           need<expect_branch,
                sor<seq<opener_line, do_open>, missing_opening<expect_branch, line_ends>>>,
           branch> {};
struct branches : seq<branch, star<else_if>, opt<node<K::else_branch, else_word, branch>>> {};
struct if_expression
    : node<K::if_expression, tok<T::keyword_if>, if_condition,
           need<expect_branch,
                sor<seq<opener_line, do_end<branches>>,
                    enclosed<missing_opening<expect_branch, line_ends>, branches, keyword_end>>>> {
};

// -- `match`

struct guard_clause : node<K::guard, tok<T::keyword_when>, need_head_expression> {};
inline bool arm_on_next_line(TokenInput const& in)
{
    return in.kind() == T::newline && arm_with(in, in.token() + 1, T::fat_arrow);
}
struct arrow_body : seq<need<expect_arrow, tok<T::fat_arrow>>,
                        need<expect_arm_body, not_at<check<arm_on_next_line>>, nl, arm_body>> {};

struct expect_arm : expected<Code::P0001, "`|` and a pattern"> {};
struct arm : seq<need<expect_arm, tok<T::bar>>, need<expect_pattern, pattern>, opt<guard_clause>,
                 arrow_body> {};
/// A comma separates two arms on one line.
struct arm_end : sor<seq<tok<T::comma>, at<tok<T::bar, T::at, T::word_after>>>, seps> {};
inline bool arms_end_ahead(TokenInput const& in)
{
    bool const end = in.kind() == T::keyword_end && in.kind(1) != T::colon;
    return end || in.kind() == T::brace_close || in.kind() == T::end_of_file ||
           foreign_declaration_ahead(in);
}
struct arms_end : check<arms_end_ahead> {};
struct match_arm : seq<not_at<arms_end>,
                       recovering<K::error_arm, arm_recovery, node<K::match_arm, arm>>, arm_end> {};
struct match_expression
    : node<K::match_expression, tok<T::keyword_match>, loop_head<need_head_expression>,
           need<expect_block, opener_line, do_end<seq<seps, star<match_arm>>>>> {};

// -- `select`

struct expect_select_case : expected<Code::P0001, "`case`, `timeout` or `default`"> {};

struct case_binding : seq<at<name_token, tok<T::equal>>, name, tok<T::equal>, nl> {};
struct select_timeout
    : node<K::select_timeout, tok<T::word_timeout>,
           with_commas<Commas::in_list, enclosed<paren_open, need_expression, paren_close>>,
           need_block> {};
struct select_operation : node<K::select_operation, tok<T::word_case>, opt<case_binding>,
                               need_head_expression, need_block> {};
struct select_default : node<K::select_default, tok<T::word_default>, need_block> {};
struct select_case
    : seq<not_at<arms_end>,
          recovering<
              K::error_arm, arm_recovery,
              need<expect_select_case, sor<select_timeout, select_operation, select_default>>>,
          seps> {};
struct select_expression
    : node<K::select_expression, tok<T::keyword_select>,
           need<expect_block, opener_line, do_end<seq<seps, star<select_case>>>>> {};

// -- Literals

inline bool literal_token(TokenKind kind)
{
    return syntax::in_range(kind, T::integer, T::string_regex) || kind == T::keyword_true ||
           kind == T::keyword_false || kind == T::keyword_null;
}
struct literal : node<K::literal, tok_if<literal_token>> {};
struct expect_hole_end : expected<Code::P0006, "`}` after the value"> {};
struct interpolation : sor<node<K::interpolation, tok<T::interpolation>>,
                           node<K::interpolation, tok<T::interpolation_begin>,
                                with_commas<Commas::in_list, need_expression,
                                            star<tok<T::interpolation_middle>, need_expression>>,
                                need<expect_hole_end, tok<T::interpolation_end>>>> {};

inline bool field_key_ahead(TokenInput const& in)
{
    return syntax::is_word(in.kind()) && in.kind(1) == T::colon;
}
struct field_value
    : node<K::field_init,
           sor<seq<tok<T::dot_dot>, need_expression>,
               seq<check<field_key_ahead>, any_name, tok<T::colon>, nl, need_expression>,
               expression>> {};
struct literal_body
    : with_commas<Commas::in_list,
                  enclosed<brace_open, star<field_value, opt<nl, tok<T::comma>>, nl>, brace_end>> {
};

struct generic_arguments
    : seq<no_space, tok<T::square_open>, nl, comma_list<type>, nl, tok<T::square_close>> {};
template <bool Head> inline bool literal_body_ahead(TokenInput const& in)
{
    return literal_ahead(in, Head);
}
template <bool Head>
struct struct_literal : node<K::struct_literal, name_token, check<literal_body_ahead<Head>>,
                             star<tok<T::dot>, word_token>,
                             opt<generic_arguments, star<tok<T::dot>, word_token>>, literal_body> {
};
template <bool Head>
struct path_primary : sor<struct_literal<Head>, node<K::name_expression, name_token>> {};

inline bool open_literal_ahead(TokenInput const& in)
{
    return in.kind() == T::brace_open && !block_parameters_at(in, in.token());
}
template <bool Head> struct enum_literal;
template <>
struct enum_literal<false>
    : node<K::enum_literal, tok<T::dot>, word_token, opt<check<open_literal_ahead>, literal_body>> {
};
template <>
struct enum_literal<true> : node<K::enum_literal, tok<T::dot>, word_token,
                                 opt<no_space, check<open_literal_ahead>, literal_body>> {};

struct group : node<K::group, bracketed<paren_open, expression, paren_close>> {};
struct array_repeat : node<K::array_count, tok<T::semicolon>, nl, need_expression> {};
struct array_elements
    : seq<expression, sor<array_repeat, seq<star<comma, expression>, opt<nl, tok<T::comma>>>>> {};
/// `[` of a type that cannot be an expression (`[*]T`) must not raise, so nothing is
/// committed before the first element.
struct array
    : node<K::array,
           with_commas<Commas::in_list, sor<seq<square_open, square_close>,
                                            enclosed<square_open, array_elements, square_close>>>> {
};

struct computed_key : node<K::expression, check<computed_key_ahead>, group> {};
struct table_entry
    : node<K::table_entry,
           sor<seq<tok<T::dot_dot>, need_expression>,
               seq<sor<any_name, literal, computed_key>, tok<T::colon>, nl, need_expression>>> {};
struct table : node<K::table, bracketed<brace_open, table_entry, brace_close>> {};

// -- Jumps, nurseries, and the choice of a primary expression

struct at_call : node<K::at_call, tok<T::at>, any_name, opt<call_arguments>> {};
/// `return` with a value unless `End` follows, or `fail` with a value.
template <class End, class Value>
using leave_function = sor<seq<tok<T::keyword_return>, opt<not_at<End>, Value>>,
                           seq<tok<T::keyword_fail>, need<expect_expression, Value>>>;
struct diverge : node<K::jump, sor<leave_function<keyword_end, expression>,
                                   tok<T::keyword_break, T::keyword_continue>>> {};
/// A jump directly before a block, as in `for x in list ?? return do`.
struct diverge_in_head : node<K::jump, sor<leave_function<block_or_line_end, head_expression>,
                                           tok<T::keyword_break, T::keyword_continue>>> {};
struct block_expression : node<K::block_expression, block> {};

inline bool end_name_ahead(TokenInput const& in)
{
    switch (in.kind(1)) {
    case T::comma:
    case T::paren_close:
    case T::square_close:
    case T::brace_close:
    case T::dot:
    case T::minus:
    case T::plus:
    case T::star:
    case T::slash:
    case T::less:
    case T::greater:
    case T::less_equal:
    case T::greater_equal:
    case T::equal_equal:
    case T::not_equal:
    case T::dot_dot:
    case T::dot_dot_less:
        return in.kind() == T::keyword_end;
    default:
        return false;
    }
}
struct end_name : seq<check<end_name_ahead>, node<K::name_expression, keyword_end>> {};
struct nursery_name : node<K::name_expression, tok<T::keyword_nursery>, at<tok<T::dot>>> {};
struct nursery : node<K::nursery, tok<T::keyword_nursery>, not_at<tok<T::dot>>, opt<call_arguments>,
                      opt<node<K::nursery_context, tok<T::keyword_with>, need_context>>,
                      opt<tok<T::bar>, name, tok<T::bar>>, need_block,
                      opt<at<tok<T::keyword_catch>, tok<T::bar>>, tok<T::keyword_catch>, error_name,
                          need_block>> {};

template <bool Head> struct keyword_primary;
template <>
struct keyword_primary<false>
    : sor<if_expression, match_expression, select_expression, closure_func, nursery, nursery_name,
          diverge, block_expression, end_name> {};
template <>
struct keyword_primary<true>
    : sor<if_expression, match_expression, closure_func, diverge_in_head, end_name> {};

template <bool Head> struct bracket_primary;
template <>
struct bracket_primary<false> : sor<group, array, enum_literal<false>, closure_bar, table> {};
template <> struct bracket_primary<true> : sor<group, array, enum_literal<true>, closure_bar> {};

inline bool keyword_primary_ahead(TokenInput const& in)
{
    return syntax::is_keyword(in.kind());
}

template <bool Head>
struct primary
    : sor<path_primary<Head>, literal, seq<check<keyword_primary_ahead>, keyword_primary<Head>>,
          bracket_primary<Head>, interpolation, at_call> {};

} // namespace janus::grammar
