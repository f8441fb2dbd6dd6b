//! The grammar of declarations, and of the items of a file.
#pragma once

#include "syntax/grammar/statements.hpp"

namespace janus::grammar {

// Once the keyword and the name of a declaration have matched, the parser does not backtrack, and
// reports any mismatch as an error.

struct expect_parameters : expected<Code::P0006, "`(` and the parameters"> {};
struct expect_variants : expected<Code::P0006, "`{` and the variants"> {};
struct expect_body : expected<Code::P0006, "`{`"> {};
struct expect_declaration : expected<Code::P0010, "a declaration"> {};
struct expect_function_body : expected<Code::P0015, "`do` and the body of the function"> {};
struct expect_field : expected<Code::P0006, "`:` and the type of the field"> {};
struct expect_line_end : expected<Code::P0001, "the end of the line"> {};
struct expect_string : expected<Code::P0001, "a string"> {};

struct actor_declaration;
struct supervisor_declaration;
struct items;

struct terminator : sor<sep, at<block_end>> {};
struct need_terminator : need<expect_line_end, at<terminator>> {};

template <class Inside> using body = seq<opener_line, enclosed<brace_begin, Inside, brace_end>>;

// -- Annotations, visibility

struct annotation
    : seq<node<K::annotation, tok<T::at>, any_name, opt<no_space, call_arguments>>, nl> {};
struct visibility : node<K::visibility, tok<T::keyword_pub>> {};

// -- Functions

struct parameter_name : sor<name, seq<at<word_token, tok<T::colon>>, any_name>> {};
struct parameter_modifiers
    : seq<opt<tok<T::word_comptime, T::word_mut>, at<sor<word_token, tok<T::ampersand>>>>,
          opt<tok<T::ampersand>, opt<tok<T::word_mut>, at<word_token>>>> {};
struct parameter_parts : seq<parameter_modifiers, parameter_name, opt<colon_type>,
                             opt<tok<T::equal>, nl, need_expression>> {};
struct parameter : node<K::parameter, star<annotation>, parameter_parts> {};
struct plain_parameter : node<K::parameter, parameter_parts> {};
struct parameters : node<K::parameters, bracketed<paren_open, parameter, paren_close>> {};
struct closure_parameters
    : node<K::parameters,
           with_commas<Commas::in_list, paren_open,
                       opt<comma_list<plain_parameter>, opt<nl, tok<T::comma>>>, paren_close>> {};
struct need_parameters : need<expect_parameters, parameters> {};

struct generic_parameter
    : node<K::generic_parameter, name_token, opt<tok<T::colon>, type, star<tok<T::plus>, type>>> {};
struct generics : node<K::generics, square_open, comma_list<generic_parameter>, square_close> {};

struct return_type : node<K::return_type, nl, tok<T::arrow>, need_type> {};
struct function_name
    : node<K::function_name, sor<seq<name_token, star<tok<T::dot>, word_token>>,
                                 seq<word_token, at<tok<T::paren_open, T::square_open>>>>> {};

struct bound : node<K::bound, name, tok<T::colon>, need_type, star<tok<T::plus>, need_type>> {};
inline bool function_clause_ahead(TokenInput const& in)
{
    auto const kind = in.kind_at(in.after_newline());
    return kind == T::keyword_with || kind == T::keyword_where || kind == T::word_requires ||
           kind == T::word_ensures;
}
struct function_clause
    : seq<check<function_clause_ahead>, nl,
          sor<node<K::clause_with, tok<T::keyword_with>, need<expect_name, name>,
                   opt<tok<T::keyword_where>, need_head_expression>>,
              node<K::clause_where, tok<T::keyword_where>, need<expect_name, comma_list<bound>>>,
              node<K::contract, tok<T::word_requires, T::word_ensures>, need_head_expression>>> {};
inline bool function_body_ahead(TokenInput const& in)
{
    return in.kind_at(in.after_newline()) == T::keyword_do;
}
struct function_head
    : seq<opt<tok<T::keyword_async>>, tok<T::keyword_func>, need<expect_name, function_name>> {};
struct function_signature : seq<opt<generics>, need_parameters, opt<return_type>> {};
/// In a trait, signatures may follow each other on one line.
inline bool next_function_ahead(TokenInput const& in)
{
    return in.kind() == T::keyword_func;
}
inline bool function_end_ahead(TokenInput const& in)
{
    bool const has_brace_below = in.kind() == T::newline && in.kind(1) == T::brace_open;
    return function_body_ahead(in) || (statement_end_ahead(in) && !has_brace_below) ||
           next_function_ahead(in);
}
/// Returns whether the line ends without `do` although an indented body follows. An indented
/// function does not count, because the first signature of a trait may share the line of its brace.
inline bool body_line_ahead(TokenInput const& in)
{
    auto const next = in.kind_at(in.after_newline());
    return indented_line_ahead(in) && next != T::keyword_func && next != T::keyword_fn &&
           next != T::keyword_async && next != T::keyword_pub && next != T::at;
}
struct body_without_do
    : node<K::block, enclosed<missing_opening<expect_function_body, body_line_ahead>, statements,
                              keyword_end>> {};
/// A function with or without a body. The builder checks whether the body may be omitted.
struct function_declaration
    : node<K::function, function_head,
           recovering<K::error_head, head_recovery, function_signature, star<function_clause>,
                      need<expect_function_body, check<function_end_ahead>>>,
           sor<seq<check<function_body_ahead>, nl, block>, body_without_do, at<terminator>,
               check<next_function_ahead>>> {};

// -- Structs, variants

struct field : node<K::field, star<annotation>, opt<visibility>, field_name, tok<T::colon>,
                    need_type, opt<tok<T::equal>, nl, need_expression>> {};
struct field_required
    : node<K::field, star<annotation>, opt<visibility>, field_name,
           need<expect_field, tok<T::colon>>, need_type, opt<tok<T::equal>, nl, need_expression>> {
};
inline bool function_ahead(TokenInput const& in)
{
    auto index = in.token();
    if (in.kind_at(index) == T::keyword_async) {
        ++index;
    }
    auto const kind = in.kind_at(index);
    auto const next = in.kind_at(index + 1);
    return kind == T::keyword_func && next != T::paren_open && next != T::colon &&
           next != T::comma && next != T::equal;
}
struct method : node<K::declaration, star<annotation>, opt<visibility>, check<function_ahead>,
                     function_declaration> {};

inline bool field_begins(TokenInput const& in, std::uint32_t index)
{
    auto const kind = in.kind_at(index);
    return syntax::is_word(kind) || kind == T::at;
}
struct field_recovery : listed_recovery<member_recovery<field_begins>> {};
struct member_end : seq<opt<tok<T::comma>>, seps> {};
struct struct_member : seq<not_at<arms_end>,
                           recovering<K::error_member, field_recovery,
                                      need<expect_field, sor<method, field_required>>>,
                           member_end> {};

struct struct_declaration
    : node<K::structure, tok<T::keyword_struct>, need<expect_name, name>, star<tok<T::dot>, name>,
           opt<generics>, need<expect_body, body<seq<nl, star<struct_member>>>>> {};

struct positional_field : node<K::field, star<annotation>, type> {};
struct tuple_payload
    : node<K::payload_tuple, bracketed<paren_open, positional_field, paren_close>> {};
struct record_payload
    : node<K::payload_record,
           enclosed<brace_open, star<not_at<arms_end>, field_required, opt<tok<T::comma>>, nl>,
                    brace_end>> {};
struct variant_value : seq<tok<T::equal>, nl, need_expression> {};
struct variant : node<K::variant, star<annotation>, name,
                      opt<sor<tuple_payload, record_payload, variant_value>>> {};
struct expect_variant : expected<Code::P0004, "a variant"> {};
struct expect_variant_end : expected<Code::P0001, "`,`, a new line or the end of the variants"> {};
inline bool after_variant(TokenInput const& in)
{
    return in.kind() == T::comma || in.kind() == T::newline || in.kind() == T::semicolon ||
           in.kind() == T::brace_close || syntax::is_name(in.kind()) ||
           in.kind() == T::keyword_end || in.kind() == T::at;
}
struct variant_end_ahead : check<after_variant> {};
inline bool variants_end_ahead(TokenInput const& in)
{
    bool const declaration =
        in.list().first_on_line(in.token()) && in.kind() != T::at && declaration_at(in, in.token());
    return arms_end_ahead(in) || declaration;
}
struct variant_member
    : seq<not_at<check<variants_end_ahead>>,
          recovering<K::error_member, field_recovery, need<expect_variant, variant>,
                     need<expect_variant_end, variant_end_ahead>>,
          member_end> {};
struct variants_body : body<seq<seps, star<variant_member>>> {};
struct need_variants : need<expect_variants, variants_body> {};

struct enum_declaration : node<K::variants, tok<T::keyword_enum>, need<expect_name, name>,
                               opt<generics>, need_variants> {};
struct message_declaration : node<K::variants, tok<T::word_message, T::word_error, T::word_flags>,
                                  not_at<tok<T::word_as>>, name, opt<generics>, need_variants> {};

// -- Traits, types

struct method_recovery : member_recovery<field_begins> {};
struct expect_method : expected<Code::P0010, "a function"> {};
struct method_member
    : seq<not_at<arms_end>,
          recovering<K::error_member, method_recovery, need<expect_method, method>>, seps> {};
struct methods_body : body<seq<seps, star<method_member>>> {};
struct trait_declaration
    : node<K::trait, tok<T::keyword_trait>, need<expect_name, name>, opt<generics>,
           opt<tok<T::colon>, need_type, star<tok<T::plus>, need_type>>,
           need<expect_body, methods_body>> {};
struct impl_declaration : node<K::impl, tok<T::keyword_impl>, opt<generics>, need_type,
                               opt<node<K::impl_for, tok<T::keyword_for>, need_type>>,
                               need<expect_body, methods_body>> {};

struct alias_declaration
    : node<K::alias, tok<T::word_type>, name, opt<generics>, need_equal,
           opt<tok<T::word_unique>,
               at<sor<word_token, tok<T::square_open, T::paren_open, T::question>>>>,
           need_type, at<need_terminator>> {};

struct extern_name : seq<tok<T::equal>, nl, need<expect_string, node<K::literal, tok<T::string>>>> {
};
struct extern_function
    : node<K::function, tok<T::keyword_func>, function_name, function_signature> {};
struct extern_declaration
    : node<K::external, tok<T::keyword_extern>,
           need<expect_declaration,
                sor<extern_function, seq<tok<T::word_type>, name>,
                    seq<tok<T::keyword_enum>, name, opt<extern_name>, variants_body>>>,
           opt<extern_name>, at<need_terminator>> {};

struct test_declaration : node<K::test, tok<T::word_test>,
                               node<K::literal, tok<T::string, T::string_multi_line>>, need_block> {
};
struct namespace_declaration : node<K::namespace_, tok<T::word_namespace>, name, opener_line,
                                    enclosed<brace_begin, seq<seps, items>, brace_end>> {};

// -- Any declaration

inline bool declaration_ahead(TokenInput const& in)
{
    return declaration_word(in.kind()) || in.kind() == T::keyword_async ||
           in.kind() == T::word_flags;
}
struct async_function : seq<check<function_ahead>, function_declaration> {};
struct declaration_core : seq<check<declaration_ahead>,
                              sor<async_function, struct_declaration, enum_declaration,
                                  message_declaration, trait_declaration, impl_declaration,
                                  alias_declaration, actor_declaration, supervisor_declaration,
                                  extern_declaration, test_declaration, namespace_declaration>> {};

/// Returns whether an annotation or `pub` comes next.
inline bool modified_declaration_ahead(TokenInput const& in)
{
    return in.kind() == T::at || in.kind() == T::keyword_pub;
}
struct modified_declaration
    : seq<check<modified_declaration_ahead>, star<annotation>, opt<visibility>, declaration_core> {
};
/// A public binding such as `pub const limit = 3`. The builder rejects other statements here.
struct public_statement : node<K::misplaced_modifier, tok<T::keyword_pub>, statement> {};
/// Detects `@was`, which may precede any statement. Any other `@name(…)` may be an expression.
inline bool former_name_ahead(TokenInput const& in)
{
    if (in.kind() != T::at) {
        return false;
    }
    auto const& word = in.list().tokens[in.token() + 1];
    return in.text().substr(word.begin, word.end - word.begin) == "was";
}
struct annotated_statement
    : sor<node<K::annotated_statement, check<former_name_ahead>, plus<annotation>, statement>,
          node<K::annotated_statement, at<tok<T::at>>, plus<annotation>,
               sor<let_statement, var_parts, var_statement, defer_statement>>> {};
struct annotated_arm_body
    : node<K::annotated_statement, check<former_name_ahead>, plus<annotation>,
           sor<while_statement, for_statement, with_commas<Commas::in_arm, simple_post>>> {};
struct declaration : sor<node<K::declaration, sor<modified_declaration, declaration_core>>,
                         public_statement, annotated_statement> {};

// -- Receive

struct receive_arm : node<K::receive_arm, star<annotation>, arm> {};
inline bool after_ahead(TokenInput const& in)
{
    auto const next = in.kind(1);
    return in.kind() == T::word_after && next != T::fat_arrow && next != T::arrow &&
           next != T::bar && next != T::brace_open && next != T::dot;
}
struct receive_end : sor<arms_end, check<after_ahead>> {};
struct receive_arms
    : star<not_at<receive_end>, recovering<K::error_arm, arm_recovery, receive_arm>, arm_end> {};
struct after_clause : node<K::after, check<after_ahead>, tok<T::word_after>, need_head_expression,
                           arrow_body, seps> {};

/// Statements that may be followed by `after`.
struct receive_body {
    using rule_t = receive_body;
    using subs_t = pegtl::type_list<statements>;

    template <pegtl::apply_mode Apply, pegtl::rewind_mode Mode, template <class...> class Action,
              template <class...> class Control>
    [[nodiscard]] static bool match(TokenInput& in)
    {
        struct Guard {
            bool& place;
            bool saved;
            ~Guard() { place = saved; }
        };
        Guard const guard{in.in_receive_body, in.in_receive_body};
        in.in_receive_body = true;
        using rule = node<K::block, statements>;
        return Control<rule>::template match<Apply, Mode, Action, Control>(in);
    }
};

/// Returns whether a block opens `offset` tokens ahead, or on the next line after that.
inline bool opener_at(TokenInput const& in, std::uint32_t offset)
{
    return syntax::opens_block(in.kind(in.kind(offset) == T::newline ? offset + 1 : offset));
}

inline bool receive_arms_ahead(TokenInput const& in)
{
    auto index = in.token() + 1;
    while (in.kind_at(index) == T::newline || in.kind_at(index) == T::semicolon) {
        ++index;
    }
    auto const kind = in.kind_at(index);
    return kind == T::bar || kind == T::at || arm_at(in, index);
}
struct receive_with_arms
    : seq<check<receive_arms_ahead>, do_end<seq<seps, receive_arms, opt<after_clause>>>> {};
struct receive_with_body : seq<opt<name>, do_end<seq<receive_body, opt<after_clause>>>> {};
inline bool receive_ahead(TokenInput const& in)
{
    auto const next = in.kind(1);
    return in.kind() == T::word_receive &&
           (opener_at(in, 1) || (syntax::is_name(next) && syntax::opens_block(in.kind(2))));
}
struct receive : node<K::receive, check<receive_ahead>, tok<T::word_receive>, opener_line,
                      need<expect_block, sor<receive_with_arms, receive_with_body>>> {};

// -- Actors

struct expect_member : expected<Code::P0010, "a field, a hook, a function or `receive`"> {};

inline bool hook_kind(TokenKind kind)
{
    return syntax::in_range(kind, T::word_on_activate, T::word_on_tick);
}
inline bool hook_ahead(TokenInput const& in)
{
    auto const next = in.kind(1);
    return hook_kind(in.kind()) && (opener_at(in, 1) || next == T::paren_open);
}
struct hook : node<K::hook, check<hook_ahead>, tok_if<hook_kind>, opt<parameters>, need_block> {};
struct migrate : node<K::migrate, tok<T::word_migrate>, tok<T::word_from>, tok<T::integer>,
                      tok<T::word_to>, tok<T::integer>, need_block> {};
struct actor_function : node<K::declaration, opt<visibility>, async_function> {};
struct actor_member
    : sor<receive, node<K::actor_member, star<annotation>,
                        sor<hook, migrate, actor_function, var_statement, let_statement>>> {};

inline bool member_begins(TokenInput const& in, std::uint32_t index)
{
    switch (in.kind_at(index)) {
    case T::keyword_var:
    case T::keyword_let:
    case T::keyword_func:
    case T::keyword_fn:
    case T::keyword_async:
    case T::keyword_pub:
    case T::word_receive:
    case T::word_migrate:
    case T::word_child:
    case T::at:
        return true;
    default:
        return hook_kind(in.kind_at(index)) || declaration_at(in, index) ||
               in.kind_at(index + 1) == T::colon;
    }
}
struct actor_recovery : member_recovery<member_begins> {};

/// The members of an actor. The `end` of a `receive` may also close the actor (`shared_end`), so
/// after a `receive`, anything that is not a member ends the actor without an error.
struct actor_members {
    using member_or_error =
        recovering<K::error_member, actor_recovery, need<expect_member, actor_member>,
                   need<expect_statement_end, statement_end>>;
    using rule_t = actor_members;
    using subs_t = pegtl::type_list<actor_member, member_or_error, seps>;

    template <pegtl::apply_mode Apply, pegtl::rewind_mode, template <class...> class Action,
              template <class...> class Control>
    [[nodiscard]] static bool match(TokenInput& in)
    {
        constexpr auto required = pegtl::rewind_mode::required;
        auto last = in.cursor();
        in.receive_seen = false;
        for (bool seen = false;; last = in.cursor()) {
            if (!Control<seps>::template match<Apply, required, Action, Control>(in) ||
                at_end(in)) {
                break;
            }
            bool const receive_here = receive_ahead(in);
            bool const matched =
                seen
                    ? Control<actor_member>::template match<Apply, required, Action, Control>(in)
                    : !foreign(in) && Control<member_or_error>::template match<Apply, required,
                                                                               Action, Control>(in);
            if (!matched) {
                in.restore(last);
                break;
            }
            seen = seen || receive_here;
            in.receive_seen = seen;
        }
        return true;
    }

private:
    static bool at_end(TokenInput const& in)
    {
        return in.kind() == T::keyword_end || in.kind() == T::brace_close ||
               in.kind() == T::end_of_file;
    }
    /// Detects a declaration that cannot be a member, which means the actor's `end` is missing.
    static bool foreign(TokenInput const& in)
    {
        switch (in.kind()) {
        case T::word_actor:
        case T::word_grain:
        case T::word_supervisor:
        case T::word_message:
            return declaration_at(in, in.token());
        default:
            return false;
        }
    }
};

inline bool receive_was_seen(TokenInput const& in)
{
    return in.receive_seen;
}
struct shared_end : node<K::shared_end, check<receive_was_seen>> {};
/// `do … end`, where the `end` may be that of the `receive`.
struct actor_do_body : enclosed<do_open, actor_members, sor<seq<seps, keyword_end>, shared_end>> {};

struct actor_clause
    : node<K::actor_clause, nl, tok<T::word_implements, T::word_does, T::keyword_with>, nl,
           need_type, star<comma, need_type>> {};
struct actor_declaration
    : node<K::actor, tok<T::word_actor, T::word_grain>, name, opt<generics>, opt<parameters>,
           star<actor_clause>, nl, need<expect_block, actor_do_body>> {};

// -- Supervisors

struct expect_child : expected<Code::P0010, "a child, an option or a function"> {};
struct option : node<K::option, any_name, tok<T::colon>, nl, need_head_expression> {};
/// Reports an option that lacks its colon, such as `max_restarts 5` or `strategy = one_for_one`.
struct option_without_colon {
    using rule_t = option_without_colon;
    using subs_t = pegtl::empty_list;
    [[nodiscard]] static bool match(TokenInput& in)
    {
        auto const next = in.kind(1);
        bool const valued = syntax::is_name(next) || next == T::integer || next == T::equal;
        if (!syntax::is_name(in.kind()) || !valued || declaration_at(in, in.token())) {
            return false;
        }
        throw SyntaxError{Code::P0006, in.token() + 1, no_token, "`:`", in.token()};
    }
};
struct child : node<K::child, tok<T::word_child>,
                    need<expect_name, node<K::path, name_token, star<tok<T::dot>, word_token>>>,
                    opt<node<K::generic_arguments, generic_arguments>>,
                    opt<node<K::call, call_arguments>>, star<tok<T::comma>, nl, option>> {};
inline bool child_ahead(TokenInput const& in)
{
    return in.kind() == T::word_child && in.kind(1) != T::colon;
}
struct supervisor_member
    : sor<seq<check<child_ahead>, child>, option,
          node<K::declaration, star<annotation>, opt<visibility>, async_function>,
          option_without_colon> {};
/// Resumes at the next line, because every line of a supervisor is a member.
struct supervisor_recovery : member_recovery<field_begins> {};
inline bool after_supervisor_member(TokenInput const& in)
{
    return in.kind() == T::comma || statement_end_ahead(in);
}
struct supervisor_member_end : check<after_supervisor_member> {};
struct supervisor_members
    : star<not_at<arms_end>,
           recovering<K::error_member, supervisor_recovery, need<expect_child, supervisor_member>,
                      need<expect_statement_end, supervisor_member_end>>,
           member_end> {};
struct supervisor_declaration : node<K::supervisor, tok<T::word_supervisor>, name, opt<parameters>,
                                     star<tok<T::comma>, nl, option>, nl,
                                     need<expect_block, do_end<seq<seps, supervisor_members>>>> {};

// -- Items

// An item is a directive, an import or a statement. Declarations count as statements.

struct expect_item : expected<Code::P0010, "a declaration or a statement"> {};
struct expect_path : expected<Code::P0004, "a module name"> {};

struct profile_directive
    : node<K::profile, tok<T::brace_open>, tok<T::dot>, tok<T::word_profile>, tok<T::colon>,
           node<K::name, name_token, opt<tok<T::exclamation>>>, tok<T::dot>, tok<T::brace_close>> {
};

struct dotted_path : node<K::path, name_token, star<tok<T::dot>, word_token>> {};
struct string_path : node<K::literal, tok<T::string>> {};
struct module_declaration : node<K::module, tok<T::word_module>, dotted_path, need_terminator> {};

struct alias_name : opt<tok<T::word_as>, name> {};
struct import_item : node<K::import, tok<T::keyword_import>, need<expect_path, dotted_path>,
                          alias_name, need_terminator> {};
struct use_names : node<K::use_names, tok<T::dot>, tok<T::brace_open>, nl, comma_list<name>,
                        opt<tok<T::comma>>, nl, tok<T::brace_close>> {};
struct use_item
    : sor<node<K::use_foreign, tok<T::word_use>, name, string_path, need_terminator>,
          node<K::use, tok<T::word_use>, dotted_path, opt<use_names>, alias_name, need_terminator>,
          node<K::graft, tok<T::word_graft>, name, tok<T::equal>, name, string_path,
               at<terminator>>> {};

inline bool special_item_ahead(TokenInput const& in)
{
    switch (in.kind()) {
    case T::brace_open:
        return in.kind(1) == T::dot && in.kind(2) == T::word_profile;
    case T::word_module:
    case T::word_use:
    case T::word_graft:
    case T::keyword_import:
        return true;
    default:
        return false;
    }
}
/// Returns whether an item may end here. After `end` or `}`, no separator is needed.
inline bool item_end_ahead(TokenInput const& in)
{
    if (statement_end_ahead(in) || in.token() == 0) {
        return true;
    }
    auto const before = in.kind_at(in.token() - 1);
    return before == T::keyword_end || before == T::brace_close;
}

inline bool item_begins(TokenInput const& in, std::uint32_t index)
{
    return declaration_at(in, index) || in.kind_at(index) == T::keyword_let ||
           in.kind_at(index) == T::keyword_var || in.kind_at(index) == T::keyword_const;
}
/// Skips to the next line that begins a declaration, or over one damaged statement.
struct item_recovery {
    static bool skip(TokenInput& in, SyntaxError const& error)
    {
        auto const start = in.token();
        auto index = start;
        if (resume_at_declaration(in, error)) {
            return true;
        }
        bool const declaration = declaration_ahead(in) || in.kind() == T::at;
        do {
            index = skip_statement(in, index);
            if (in.kind_at(index) == T::end_of_file) {
                break;
            }
            ++index;
            while (in.kind_at(index) == T::newline || in.kind_at(index) == T::semicolon) {
                ++index;
            }
        } while (index < error.token || (declaration && !item_begins(in, index)));
        in.move_to(index);
        return index > start;
    }
};

struct item
    : recovering<K::error_item, item_recovery,
                 need<expect_item, sor<seq<check<special_item_ahead>,
                                           node<K::item, sor<profile_directive, module_declaration,
                                                             import_item, use_item>>>,
                                       node<K::item, statement>>>,
                 need<expect_statement_end, check<item_end_ahead>>> {};
struct items : star<not_at<tok<T::brace_close, T::end_of_file>>, item, seps> {};

/// One item with the separators before it. This rule fails at the end of the file.
struct next_item : seq<seps, not_at<tok<T::end_of_file>>, item> {};
/// The whole file. This rule exists only for the check that the grammar always makes progress.
struct unit : seq<seps, star<item, seps>, tok<T::end_of_file>> {};

} // namespace janus::grammar
