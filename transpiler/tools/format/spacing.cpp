#include "format/spacing.hpp"

namespace janus::syntax {

using T = TokenKind;

namespace {

bool is_operator(TokenKind kind)
{
    return in_range(kind, T::colon, T::tilde);
}

bool opens(TokenKind kind)
{
    return kind == T::paren_open || kind == T::square_open || kind == T::brace_open;
}

bool closes(TokenKind kind)
{
    return kind == T::paren_close || kind == T::square_close || kind == T::brace_close;
}

} // namespace

Spacing::Spacing(ConcreteTree const& tree)
    : tree_(tree), list_(tree.list()), roles_(list_.size(), Role::other)
{
    classify();
}

bool Spacing::first_on_line(std::uint32_t token) const
{
    return list_.first_on_line(token);
}

// Returns whether the token ends an operand, so that an operator after it is binary.
bool Spacing::ends_operand(std::uint32_t token) const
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
        return !tree_.owner(token).is(NodeKind::annotation);
    default:
        return kind(token) == T::identifier || closes(kind(token)) ||
               in_range(kind(token), T::integer, T::string_regex) ||
               (is_name(kind(token)) &&
                tree_.owner(token).is(NodeKind::hook, NodeKind::child, NodeKind::select_timeout,
                                      NodeKind::directive, NodeKind::directive_value));
    }
}

void Spacing::classify()
{
    for (std::uint32_t token = 0; token < list_.size(); ++token) {
        auto const here = kind(token);
        if (here == T::bar) {
            classify_bar(token);
        } else if (here == T::colon &&
                   tree_.owner(token).is(NodeKind::slice, NodeKind::type_pointer)) {
            roles_[token] = Role::slice_colon;
        } else if (here == T::dot && token > 0 && bounds_directive(token)) {
            roles_[token] = Role::directive;
        } else if (is_operator(here)) {
            classify_operator(token);
        }
    }
}

// Returns whether the dot delimits a directive such as `{.core.}`. In `{.Low => 1}` it does not.
bool Spacing::bounds_directive(std::uint32_t token) const
{
    auto const partner_of = [&](std::uint32_t brace) { return list_.tokens[brace].partner; };
    bool const before = kind(token - 1) == T::brace_open && !list_.spaced(token) &&
                        partner_of(token - 1) != no_token &&
                        kind(partner_of(token - 1) - 1) == T::dot;
    bool const after = kind(token + 1) == T::brace_close && !list_.spaced(token + 1) &&
                       partner_of(token + 1) != no_token &&
                       kind(partner_of(token + 1) + 1) == T::dot;
    return before || after;
}

// Distinguishes closure parameters `|x, y|` from the operator `a | b` and from the `|` of an arm.
void Spacing::classify_bar(std::uint32_t token)
{
    NodeView const owner = tree_.owner(token);
    if (owner.is(NodeKind::closure_parameters, NodeKind::catch_handler, NodeKind::or_handler,
                 NodeKind::nursery, NodeKind::with_else)) {
        bool const is_first = owner.is(NodeKind::closure_parameters)
                                  ? token == owner.first()
                                  : !tree_.owner(token - 1).is(NodeKind::name);
        roles_[token] = is_first ? Role::bar_open : Role::bar_close;
    } else {
        roles_[token] = Role::infix;
    }
}

// Returns whether the token is part of an annotation's name, such as `@persist` or `@net.raw`.
bool Spacing::in_annotation(std::uint32_t name) const
{
    while (name > 1 && kind(name - 1) == T::dot) {
        name -= 2;
    }
    return name > 0 && kind(name - 1) == T::at;
}

void Spacing::classify_operator(std::uint32_t token)
{
    bool const operand = token > 0 && !first_on_line(token) && ends_operand(token - 1);
    bool const continues = token > 1 && first_on_line(token);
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
    case T::less:
        roles_[token] = Role::infix;
        classify_type_arguments(token);
        return;
    case T::greater:
        if (roles_[token] == Role::other) {
            roles_[token] = Role::infix;
        }
        return;
    case T::colon:
        return;
    default:
        roles_[token] = Role::infix;
        return;
    }
}

// Marks the angle brackets of `Map<K, List<V>>`, provided that they enclose only tokens of types.
void Spacing::classify_type_arguments(std::uint32_t token)
{
    if (token == 0 || list_.spaced(token) || list_.spaced(token + 1) || !is_name(kind(token - 1))) {
        return;
    }
    std::uint32_t depth = 1;
    for (std::uint32_t at = token + 1; at < list_.size(); ++at) {
        auto const here = kind(at);
        if (here == T::less) {
            ++depth;
        } else if (here == T::greater && --depth == 0) {
            roles_[token] = Role::tight;
            roles_[at] = Role::type_close;
            return;
        } else if (here == T::greater) {
            roles_[at] = Role::type_close;
        }
        bool const type_token = is_name(here) || opens(here) || closes(here) || here == T::comma ||
                                here == T::dot || here == T::question || here == T::less ||
                                here == T::greater || here == T::ampersand || here == T::star;
        if (!type_token || here == T::brace_open) {
            return;
        }
    }
}

// Returns whether removing the space before the token could merge two operators into one.
bool Spacing::might_fuse(std::uint32_t token) const
{
    auto const before = kind(token - 1);
    auto const here = kind(token);
    return list_.spaced(token) && is_operator(before) && is_operator(here);
}

// Returns whether the space before the token may be significant, as it is between an operand and an
// opening bracket.
bool Spacing::keeps_original_spacing(std::uint32_t token) const
{
    auto const before = kind(token - 1);
    auto const here = kind(token);
    if (before == T::greater && (here == T::greater || here == T::greater_equal)) {
        return true;
    }
    if (before == T::square_close && (is_word(here) || opens(here) || here == T::question)) {
        return true;
    }
    if (!opens(here)) {
        return false;
    }
    bool const function_type = before == T::keyword_func || before == T::keyword_fn;
    return ends_operand(token - 1) || function_type || before == T::greater;
}

bool Spacing::around_brackets(std::uint32_t token, bool& space) const
{
    auto const before = kind(token - 1);
    auto const here = kind(token);
    if (before == T::paren_open || before == T::square_open || here == T::paren_close ||
        here == T::square_close || here == T::comma || here == T::semicolon) {
        space = false;
        return true;
    }
    if (before == T::brace_open || here == T::brace_close) {
        bool const empty = before == T::brace_open && here == T::brace_close;
        bool const directive =
            roles_[token] == Role::directive || roles_[token - 1] == Role::directive;
        space = !empty && !directive;
        return true;
    }
    if (here == T::interpolation_middle || here == T::interpolation_end ||
        before == T::interpolation_begin || before == T::interpolation_middle) {
        // Two braces in a row would be an escape.
        space = here == T::brace_open || (before == T::brace_close && list_.spaced(token));
        return true;
    }
    return false;
}

bool Spacing::space_before(std::uint32_t token) const
{
    auto const before = kind(token - 1);
    auto const here = kind(token);
    auto const role = roles_[token];
    auto const last = roles_[token - 1];
    bool space = false;
    if (around_brackets(token, space)) {
        return space;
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
        // In `strategy: :one_for_one`, the second colon belongs to the name.
        return token < 2 || kind(token - 2) != T::colon;
    }
    if (might_fuse(token)) {
        return true;
    }
    if (role == Role::bar_close || last == Role::bar_open || last == Role::prefix ||
        last == Role::tight || role == Role::tight || role == Role::directive ||
        last == Role::directive) {
        return false;
    }
    if ((here == T::question && role == Role::other) || role == Role::type_close) {
        return false;
    }
    return true;
}

} // namespace janus::syntax
