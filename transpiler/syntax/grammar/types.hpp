//! The grammar of types and patterns.
#pragma once

#include "syntax/grammar/combinators.hpp"

namespace janus::grammar {

// -- Types

// A `type` record holds a flat list of primary types and `type_operator`s (`|` and `!`), which
// the builder groups by precedence.

struct expect_type : expected<Code::P0005, "a type"> {};

struct type;
struct type_primary;
struct field;

struct type_operator : node<K::type_operator, tok<T::bar, T::exclamation>> {};
struct type_bar : seq<at<tok<T::bar>>, type_operator> {};
struct type_bang : seq<at<tok<T::exclamation>>, type_operator> {};

struct type_sum : seq<type_primary, star<type_bar, type_primary>> {};
/// The error type after `!`. If it is missing, this rule still matches and the builder reports it.
struct type_of_errors : sor<type_sum, at<tok<T::keyword_do, T::equal, T::newline>>> {};
struct type
    : node<K::type,
           nested<sor<seq<type_bang, type_sum>, seq<type_sum, opt<type_bang, type_of_errors>>>>> {};
/// A type without `|`, as in `|x: i64 ! E| e`.
struct closure_parameter_type : node<K::type, nested<type_primary, opt<type_bang, type_primary>>> {
};
/// A type without `|` and `!`, which is the operand of `as`, `*`, `&` and `[]`.
struct inner_type : node<K::type, nested<type_primary>> {};

/// Returns whether the token at `index` begins what may follow a complete type: a clause or a cast.
inline bool follows_type_at(TokenInput const& in, std::uint32_t index)
{
    switch (in.kind_at(index)) {
    case T::word_requires:
    case T::word_ensures:
    case T::word_implements:
    case T::word_does:
    case T::word_as:
        return in.list().spaced(index);
    default:
        return false;
    }
}

/// Returns whether the element type of `[N]T` begins here. Otherwise `[N]` is a list.
inline bool type_start_ahead(TokenInput const& in)
{
    if (follows_type_at(in, in.token())) {
        return false;
    }
    switch (in.kind()) {
    case T::question:
    case T::tilde:
    case T::star:
    case T::ampersand:
    case T::square_open:
    case T::paren_open:
    case T::keyword_async:
    case T::keyword_fn:
        return true;
    default:
        return syntax::is_name(in.kind());
    }
}
struct type_start : check<type_start_ahead> {};

// Array sizes are arithmetic on integers and constants, and produce expression records.
struct size_sum;
struct size_name
    : seq<node<K::name_expression, name_token>, star<node<K::member, tok<T::dot>, word_token>>> {};
struct size_value : sor<node<K::literal, tok<T::integer>>, size_name,
                        node<K::group, tok<T::paren_open>, size_sum, tok<T::paren_close>>> {};
struct size_operator
    : node<K::binary_operator, tok<T::plus, T::minus, T::star, T::slash, T::less_less>> {};
struct size_sum : node<K::expression, nested<size_value, star<size_operator, size_value>>> {};

struct pointer_brackets
    : seq<tok<T::square_open>, tok<T::star>, opt<tok<T::colon>, tok<T::integer>>,
          tok<T::square_close>, opt<tok<T::keyword_const>>> {};
struct list_brackets : seq<tok<T::square_open>, nl, type, nl, tok<T::square_close>> {};
struct size_brackets : seq<tok<T::square_open>, size_sum, tok<T::square_close>, type_start> {};
struct bracket_type
    : sor<node<K::type_pointer, pointer_brackets, inner_type>,
          node<K::type_slice, tok<T::square_open>, tok<T::square_close>, inner_type>,
          node<K::type_list, list_brackets, opt<type_start, inner_type>>,
          node<K::type_array, size_brackets, inner_type>> {};

struct tuple_type : node<K::type_tuple, tok<T::paren_open>, nl, opt<comma_list<type>>,
                         opt<tok<T::comma>>, nl, tok<T::paren_close>> {};
struct function_type_parameter
    : node<K::type_parameter, sor<seq<name_token, tok<T::colon>, type>, type>> {};
struct function_type : node<K::type_function, opt<tok<T::keyword_async>>, tok<T::keyword_fn>,
                            tok<T::paren_open>, nl, opt<comma_list<function_type_parameter>>, nl,
                            tok<T::paren_close>, opt<tok<T::arrow>, type>> {};
struct structure_type : node<K::type_structure, tok<T::brace_open>, nl,
                             star<field, opt<tok<T::comma>>, nl>, tok<T::brace_close>> {};

struct type_arguments : seq<tok<T::square_open>, nl, comma_list<type>, nl, tok<T::square_close>> {};
struct named_type
    : node<K::type_named, name_token, star<tok<T::dot>, word_token>, opt<type_arguments>> {};

struct type_primary
    : sor<named_type, bracket_type,
          node<K::type_optional, tok<T::question, T::question_question>, inner_type>,
          node<K::type_pointer, tok<T::star>, opt<tok<T::keyword_const>>, inner_type>,
          node<K::type_pointer, tok<T::tilde>, inner_type>,
          node<K::type_dyn, tok<T::ampersand>, tok<T::word_dyn>, named_type>,
          node<K::type_reference, tok<T::ampersand>, opt<tok<T::word_mut>>, inner_type>, tuple_type,
          function_type, structure_type> {};

struct need_type : need<expect_type, type> {};

// -- Patterns

// These rules never raise a syntax error, because several constructs try a pattern first
// and then backtrack.

struct expect_pattern : expected<Code::P0001, "a pattern"> {};

struct pattern;
struct pattern_item;

struct pattern_literal_value
    : node<K::literal, sor<seq<opt<tok<T::minus>>, tok<T::integer, T::floating>>,
                           tok<T::string, T::string_multi_line, T::string_bytes, T::string_regex,
                               T::character, T::keyword_true, T::keyword_false, T::keyword_null>>> {
};
struct pattern_constant : node<K::expression, size_name> {};
struct pattern_range_end : seq<tok<T::dot_dot, T::dot_dot_less, T::dot_dot_equal>,
                               sor<pattern_literal_value, pattern_constant>> {};
struct pattern_literal : node<K::pattern_literal, pattern_literal_value, opt<pattern_range_end>> {};

/// Returns whether a range that starts with the name of a constant is next, as in `limits.LOW..10`.
inline bool constant_range_ahead(TokenInput const& in)
{
    std::uint32_t next = 1;
    while (in.kind(next) == T::dot && syntax::is_word(in.kind(next + 1))) {
        next += 2;
    }
    return syntax::is_name(in.kind()) &&
           (in.kind(next) == T::dot_dot || in.kind(next) == T::dot_dot_less ||
            in.kind(next) == T::dot_dot_equal);
}
struct pattern_constant_range : seq<check<constant_range_ahead>,
                                    node<K::pattern_literal, pattern_constant, pattern_range_end>> {
};

struct pattern_list : seq<opt<comma_list<pattern>>, opt<tok<T::comma>>, nl> {};
struct pattern_rest : node<K::pattern_rest, tok<T::dot_dot>, opt<name>> {};
struct pattern_field : node<K::pattern_field, field_name, opt<tok<T::colon>, nl, pattern>> {};
struct pattern_fields
    : node<K::pattern_fields, tok<T::brace_open>, nl,
           star<sor<pattern_rest, pattern_field>, opt<tok<T::comma>>, nl>, tok<T::brace_close>> {};
struct pattern_tuple
    : node<K::pattern_tuple, tok<T::paren_open>, nl, pattern_list, tok<T::paren_close>> {};

struct pattern_path : node<K::pattern_path, opt<tok<T::dot>>, word_token,
                           star<tok<T::dot>, word_token>, opt<sor<pattern_tuple, pattern_fields>>> {
};
struct pattern_bits_part
    : sor<seq<tok<T::dot_dot_dot>, name_token>, seq<name_token, tok<T::colon>, tok<T::integer>>> {};

inline bool path_pattern_ahead(TokenInput const& in)
{
    return syntax::is_name(in.kind()) || (in.kind() == T::dot && syntax::is_word(in.kind(1)));
}
struct pattern_item
    : nested<sor<node<K::pattern_at, name, tok<T::at>, pattern_item>, pattern_constant_range,
                 seq<check<path_pattern_ahead>, pattern_path>,
                 node<K::pattern_not, tok<T::exclamation>, pattern_literal_value>, pattern_literal,
                 pattern_tuple, pattern_fields,
                 node<K::pattern_list, tok<T::square_open>, nl, pattern_list, tok<T::square_close>>,
                 pattern_rest,
                 node<K::pattern_bits, tok<T::less_less>, pattern_bits_part,
                      star<tok<T::comma>, pattern_bits_part>, shift_right>>> {};
struct pattern : node<K::pattern, pattern_item, star<nl, tok<T::bar>, nl, pattern_item>> {};
/// A pattern without alternatives, as in `let` and closure parameters.
struct single_pattern : node<K::pattern, pattern_item> {};

} // namespace janus::grammar
