//! Statements and lists of statements. A statement with a syntax error becomes an
//! `error_statement`, and parsing continues with the next statement.
#pragma once

#include "syntax/grammar/primaries.hpp"
#include "syntax/grammar/recovery.hpp"

namespace janus::grammar {

struct expect_statement_end : expected<Code::P0001, "the end of the statement"> {};
struct expect_statement : expected<Code::P0003, "a statement"> {};
struct expect_equal : expected<Code::P0006, "`=`"> {};
struct expect_walrus : expected<Code::P0006, "`:=`"> {};
struct statement;
struct declaration;
struct receive;

// -- Lists of statements

inline bool statement_end_ahead(TokenInput const& in)
{
    switch (in.kind()) {
    case T::keyword_else:
        return !let_else_at(in, in.token());
    case T::newline:
    case T::semicolon:
    case T::brace_close:
    case T::keyword_end:
    case T::end_of_file:
        return true;
    default:
        return in.kind() == T::word_after && in.in_receive_body;
    }
}
struct statement_end : check<statement_end_ahead> {};
struct need_statement : need<expect_statement, statement> {};
struct whole_statement : recovering<K::error_statement, statement_recovery, need_statement,
                                    need<expect_statement_end, statement_end>> {};

/// `after 100 => …` closes the statements of a `receive`; elsewhere `after` is a name.
inline bool after_clause_ahead(TokenInput const& in)
{
    auto const next = in.kind(1);
    return in.kind() == T::word_after && in.in_receive_body &&
           (syntax::is_name(next) || syntax::in_range(next, T::integer, T::paren_open));
}
struct statements_end : sor<block_end, check<after_clause_ahead>> {};
struct listed_statement : seq<not_at<statements_end>, whole_statement> {};
struct more_statements : with_commas<Commas::free, star<plus<sep>, listed_statement>, seps> {};
struct statements : with_commas<Commas::free, seps,
                                opt<listed_statement, star<plus<sep>, listed_statement>>, seps> {};

// -- `let` and `var`

inline bool keyword_binding_ahead(TokenInput const& in)
{
    auto const next = in.kind(1);
    return syntax::is_keyword(in.kind()) &&
           (next == T::walrus || next == T::equal || next == T::colon);
}
struct keyword_binding : seq<check<keyword_binding_ahead>, any_name> {};
struct need_equal : seq<need<expect_equal, tok<T::equal>>, nl> {};

struct postfix_guard : node<K::guard, tok<T::keyword_when, T::keyword_unless>, need_expression> {};
struct colon_type : seq<tok<T::colon>, need_type> {};

struct expect_let_else
    : expected<Code::P0006, "`do`, or a statement such as `return`, after `else`"> {};
struct block_without_do
    : node<K::block, enclosed<missing_opening<expect_let_else, indented_line_ahead>, statements,
                              keyword_end>> {};
struct let_else : node<K::let_else, tok<T::keyword_else>,
                       need<expect_let_else, sor<block, block_without_do, simple_post>>> {};

/// Detects a pattern that is more than a name.
inline bool parts_ahead(TokenInput const& in)
{
    auto const next = in.kind(1);
    return syntax::is_word(in.kind())
               ? next == T::paren_open || next == T::brace_open || next == T::dot || next == T::at
               : in.kind() == T::paren_open || in.kind() == T::square_open ||
                     in.kind() == T::brace_open || in.kind() == T::dot || in.kind() == T::less_less;
}
/// In `if c do let _ = f() else … end`, the `else` belongs to the `if`.
inline bool let_else_ahead(TokenInput const& in)
{
    return in.kind() == T::keyword_else && let_else_at(in, in.token());
}
struct let_value : seq<opt<colon_type>, need_equal, need_expression> {};
struct let_parts : seq<check<parts_ahead>, pattern, let_value, opt<let_else>> {};
struct let_name : seq<need<expect_name, sor<keyword_binding, single_pattern>>, let_value,
                      opt<check<let_else_ahead>, let_else>> {};
struct let_statement : node<K::let_statement, tok<T::keyword_let, T::keyword_const>,
                            sor<let_parts, let_name>, opt<postfix_guard>> {};
struct var_value : seq<need<expect_walrus, tok<T::walrus>>, nl, need_expression> {};
struct var_statement
    : node<K::var_statement, tok<T::keyword_var>, need<expect_name, sor<keyword_binding, name>>,
           opt<colon_type>, opt<at<tok<T::walrus, T::equal>>, var_value>> {};
/// `var (a, b) := pair`.
struct var_parts : node<K::let_statement, tok<T::keyword_var>, check<parts_ahead>, pattern,
                        opt<colon_type>, var_value, opt<let_else>> {};

// -- Loops and other compound statements

struct defer_statement
    : node<K::defer_statement,
           sor<tok<T::keyword_defer>,
               seq<tok<T::word_errdefer>, not_at<tok<T::equal, T::walrus, T::dot, T::paren_open>>>>,
           need<expect_statement, arm_body>> {};

struct label : opt<check<label_ahead>, node<K::label, name_token>, tok<T::colon>, nl> {};
struct while_statement
    : node<
          K::while_statement, label,
          sor<seq<tok<T::keyword_while>, loop_head<need<expect_expression, condition>>, loop_block>,
              seq<tok<T::word_loop>, opener_line, at<tok<T::keyword_do, T::brace_open>>,
                  need_block>>> {};
struct expect_in : expected<Code::P0006, "`in`"> {};
struct for_patterns
    : seq<need<expect_pattern, comma_list<single_pattern>>, need<expect_in, tok<T::keyword_in>>> {};
struct for_filter : node<K::guard, tok<T::keyword_when, T::keyword_unless>, need_head_expression> {
};
struct for_statement
    : node<K::for_statement, label, tok<T::keyword_for>,
           loop_head<for_patterns, need_head_expression, opt<for_filter>>, loop_block> {};
struct using_statement
    : node<K::using_statement, tok<T::keyword_using>, opt<tok<T::word_shared>, at<name_token>>,
           need<expect_name, name>, opt<colon_type>, need_equal, need_head_expression, need_block> {
};

struct with_step : node<K::with_step, opt<single_pattern, tok<T::back_arrow>>, head_expression> {};
struct with_else
    : node<K::with_else, tok<T::keyword_else>, opt<error_name>, node<K::block, statements>> {};
struct with_chain_body : do_end<seq<node<K::block, statements>, opt<with_else>>> {};
struct with_statement
    : sor<node<K::with_chain, tok<T::keyword_with>, nl, at<single_pattern, tok<T::back_arrow>>,
               comma_list<with_step>, nl, need<expect_block, with_chain_body>>,
          node<K::with_block, tok<T::keyword_with>, need_head_expression, need_block>> {};

// -- Simple statements

struct assign_operator
    : node<K::assign_operator, sor<tok<T::equal, T::plus_equal, T::minus_equal, T::star_equal,
                                       T::slash_equal, T::percent_equal, T::ampersand_equal,
                                       T::bar_equal, T::caret_equal, T::less_less_equal>,
                                   seq<tok<T::greater>, no_space, tok<T::greater_equal>>>> {};
struct expression_statement
    : node<K::expression_statement, expression, opt<assign_operator, nl, need_expression>> {};
struct contract_statement
    : node<K::contract_statement, check<contract_ahead>, name, need_expression> {};

struct jump_label : opt<node<K::label, name_token>> {};
struct jump_statement
    : node<K::jump, sor<leave_function<keyword_end, expression>,
                        seq<tok<T::keyword_break, T::keyword_continue>, jump_label>>> {};
inline bool yield_ahead(TokenInput const& in)
{
    auto const next = in.kind(1);
    return in.kind() == T::word_yield && next != T::equal && next != T::walrus && next != T::dot &&
           next != T::paren_open && next != T::colon;
}
struct yield_statement
    : node<K::yield_statement, check<yield_ahead>, tok<T::word_yield>, opt<expression>> {};
/// A statement without a block of its own: a jump, `yield`, a contract or an expression.
struct simple : sor<jump_statement, yield_statement, contract_statement, expression_statement> {};
struct simple_post : node<K::simple_statement, simple, star<postfix_guard>> {};

/// Reports `switch x` and `genserver X` from other languages. Both words are valid as plain names.
struct foreign_statement {
    using rule_t = foreign_statement;
    using subs_t = pegtl::empty_list;
    [[nodiscard]] static bool match(TokenInput& in)
    {
        auto const kind = in.kind();
        if (kind != T::word_switch && kind != T::word_genserver) {
            return false;
        }
        auto index = in.token() + 1;
        if (in.kind_at(index) == T::paren_open) {
            index = past_bracket(in, index);
            if (in.kind_at(index) != T::brace_open && in.kind_at(index) != T::keyword_do) {
                return false;
            }
        } else if (!syntax::is_name(in.kind_at(index))) {
            return false;
        }
        throw SyntaxError{Code::P0018, in.token(), no_token,
                          kind == T::word_switch ? "match" : "actor"};
    }
};

struct do_statement : node<K::do_statement, block> {};

/// Most statements begin with a plain name and are neither declarations nor blocks.
inline bool plain_name_ahead(TokenInput const& in)
{
    return in.kind() == T::identifier && in.kind(1) != T::colon;
}
struct name_statement : seq<check<plain_name_ahead>, simple_post> {};
struct keyword_statement : sor<let_statement, var_parts, var_statement, defer_statement,
                               while_statement, for_statement, using_statement, with_statement,
                               receive, declaration, do_statement, foreign_statement, simple_post> {
};
struct statement : nested<sor<name_statement, keyword_statement>> {};

} // namespace janus::grammar
