// Checks a name in a pattern that is not a case. It is either a constant to compare with or a new
// variable.
#include "semantics/check/patterns/patterns.hpp"

#include "semantics/advice/candidates.hpp"
#include "semantics/check/body/parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace janus::semantics {

Pattern* Patterns::declaration(ast::Pattern const* syntax, TypeRef type, bool mutable_bindings)
{
    bool const outer = std::exchange(declares_, true);
    Pattern* const made = pattern(syntax, type, mutable_bindings);
    declares_ = outer;
    return made;
}

/// Returns the local variable of this name, unless the pattern being read has bound it.
Local* Patterns::outer_local(std::string_view name) const
{
    Local* const local = body_.scopes.find(name);
    return std::ranges::count(bound_, local) == 0 ? local : nullptr;
}

/// Returns whether an unqualified name is a constant: a `const`, or a `let` whose name is
/// capitalised.
bool Patterns::is_constant(std::string_view name) const
{
    if (body_.scopes.find(name)) {
        Local const* const local = outer_local(name);
        return local && (local->constant || (!local->mutable_ && begins_like_type(name)));
    }
    Global const* const global = body_.context.scope->find(name).global;
    if (!global || global->mutable_) {
        return false;
    }
    auto const* let = ast::get_if<ast::Let>(environment_.global_syntax.at(global).statement);
    return (let && let->constant) || begins_like_type(name);
}

/// Returns the path as an expression if it names a constant, and null otherwise.
ast::Expr* Patterns::constant_expression(ast::Path path)
{
    auto* first = environment_.make<ast::NameExpr>();
    first->kind = ast::ExprKind::name;
    first->span = path[0].span;
    first->name = path[0];
    if (path.size() == 1) {
        return is_constant(path[0].text) ? first : nullptr;
    }
    ast::Expr* whole = first;
    for (ast::Name const& name : path.subspan(1)) {
        auto* member = environment_.make<ast::Member>();
        member->kind = ast::ExprKind::member;
        member->span = source::join(whole->span, name.span);
        member->base = whole;
        member->name = name;
        whole = member;
    }
    if (Global const* const global = parts_.lookup.path_symbol(whole).global) {
        return global->mutable_ ? nullptr : whole;
    }
    bool const is_limit = path.size() == 2 && (path[1].text == "MIN" || path[1].text == "MAX");
    TypeRef const owner = is_limit ? parts_.lookup.path_type(first) : nullptr;
    return owner && is_integer(owner) ? whole : nullptr;
}

Pattern* Patterns::constant(ast::PathPattern const& syntax, TypeRef type)
{
    if (declares_ || syntax.leading_dot || syntax.positional || syntax.named) {
        return nullptr;
    }
    ast::Expr const* const written = constant_expression(syntax.path);
    return written ? compared_with(check(written), type) : nullptr;
}

/// Returns the constant that a part of a bit pattern names, or null if the name is a new variable.
Expr* Patterns::bits_constant(ast::Name name)
{
    ast::Expr const* const written = declares_ ? nullptr : constant_expression({&name, 1});
    return written ? check_as(written, scalar(TypeKind::i64)) : nullptr;
}

Pattern* Patterns::compared_with(Expr* constant, TypeRef type)
{
    Span const span = constant->span;
    TypeRef const scrutinee = resolve(type);
    TypeRef const own = resolve(constant->type);
    if (is_error(constant) || scrutinee->kind == TypeKind::error) {
        return wildcard(span, environment_.error_type());
    }
    if (scrutinee->kind == TypeKind::option && own->kind != TypeKind::option) {
        auto* made = pattern_node<ManyPattern>(PatternKind::some, span, type);
        made->elements =
            list(std::vector<Pattern*>{compared_with(constant, scrutinee->arguments[0])});
        return made;
    }
    auto* made = pattern_node<LiteralPattern>(PatternKind::literal, span, type);
    // As with `==`, a narrow number can be compared with a wider constant.
    made->value = parts_.coercions.widens(scrutinee, own)
                      ? constant
                      : parts_.coercions.try_coerce(constant, type);
    if (!made->value) {
        return report_mismatch(
            span, fmt::format("expected a pattern of type {}, found a constant of type {}",
                              show(type), show(own)));
    }
    body_.compared.push_back(made->value);
    return made;
}

Pattern* Patterns::variable(ast::PathPattern const& syntax, TypeRef type, bool mutable_binding)
{
    ast::Name const name = syntax.path.back();
    Local const* const hidden = outer_local(name.text);
    bool const is_doubtful = !declares_ || (begins_like_type(name.text) && is_constant(name.text));
    Pattern* const made = bind(name, type, syntax.span, mutable_binding);
    if (is_doubtful && made->kind == PatternKind::binding) {
        body_.pattern_variables.push_back(
            {as<BindingPattern>(*made).local, hidden, body_.context.scope});
    }
    return made;
}

} // namespace janus::semantics
