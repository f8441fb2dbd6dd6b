// Checks `&mut T`, a parameter or local that is an alias of another place. `&T` needs no checks,
// because it only reads, as every parameter does.
#include "semantics/check/names/places.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/program/places.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

TypeRef Places::read_reference(ast::Type const* syntax, bool& reference)
{
    if (syntax->kind != ast::TypeKind::reference || !ast::as<ast::WrappedType>(*syntax).mut) {
        return types().read(syntax);
    }
    reference = true;
    return types().read(ast::as<ast::WrappedType>(*syntax).inner);
}

ast::Expr const* borrowed_operand(ast::Expr const* expression)
{
    auto const* unary = ast::get_if<ast::Unary>(ast::without_parentheses(expression));
    return unary && unary->op == ast::UnaryOp::reference_mut ? unary->operand : nullptr;
}

Expr* Places::referenced_place(ast::Expr const* written, TypeRef type)
{
    auto const* name = ast::get_if<ast::NameExpr>(ast::without_parentheses(written));
    Local* local = name ? find_local(name->name.text) : nullptr;
    return borrow(local ? local_ref(local, written->span) : check(written, type), type,
                  written->span);
}

Expr* Places::borrow(Expr* place, TypeRef type, Span span)
{
    if (is_error(place)) {
        return place;
    }
    if (place->kind == ExprKind::index && !place->is_borrowed_name) {
        TypeRef const base = resolve(as<Index>(*place).base->type);
        bool const elements =
            base->kind == TypeKind::array || base->kind == TypeKind::slice || is_map(base) ||
            (base->kind == TypeKind::structure && base->structure == environment_.builtins.list);
        if (!elements) {
            return fail(Diagnostic{Code::P0014, span,
                                   fmt::format("an element of {} cannot be borrowed", show(base))}
                            .suggest("read it into a `var`, and write it back"));
        }
    }
    if (type && !inference_.unify(place->type, type)) {
        return fail(Diagnostic{
            Code::S2001, span,
            fmt::format("expected a variable of type {}, found {}", show(type), show(place->type))}
                        .note("a `&mut` reference is never converted"));
    }
    if (!check_assignable(place, span)) {
        return error_node(span);
    }
    parts_.narrowing.forget_null_test(*place);
    return place;
}

Expr* Places::reference_argument(ast::Expr const* written, TypeRef type, std::string_view parameter)
{
    if (ast::Expr const* operand = borrowed_operand(written)) {
        return referenced_place(operand, type);
    }
    auto const* name = ast::get_if<ast::NameExpr>(ast::without_parentheses(written));
    Local const* local = name ? find_local(name->name.text) : nullptr;
    if (local && local->reference) {
        return referenced_place(written, type);
    }
    Expr* value = check(written, type);
    if (is_error(value)) {
        return value;
    }
    Diagnostic problem{
        Code::S2001, written->span,
        fmt::format("{} is a `&mut` parameter", parameter.empty() ? "this" : quoted(parameter))};
    if (name) {
        problem.suggest(fmt::format("borrow the variable: `&mut {}`", name->name.text));
        problem.edits = {{name->span, fmt::format("&mut {}", name->name.text)}};
    } else {
        problem.suggest("put the value into a `var`, and pass that variable with `&mut`");
    }
    return fail(std::move(problem));
}

Expr* Places::value_argument(ast::Expr const* written, TypeRef type)
{
    TypeRef const wanted = resolve(type);
    return wanted->kind == TypeKind::reference
               ? reference_argument(written, wanted->arguments[0], {})
               : as_argument(check_as(written, type));
}

Stmt* Places::let_reference(ast::Let const& syntax)
{
    ast::Expr const* operand = syntax.value ? borrowed_operand(syntax.value) : nullptr;
    auto const* path = ast::get_if<ast::PathPattern>(syntax.pattern);
    bool const plain = path && path->path.size() == 1 && !path->positional && !path->named;
    bool reference = !syntax.type;
    TypeRef const declared =
        operand && syntax.type ? read_reference(syntax.type, reference) : nullptr;
    if (!operand || !plain || !reference) {
        return nullptr;
    }
    auto* made = statement_node<Let>(StmtKind::let, syntax.span);
    made->value = referenced_place(operand, declared);
    if (is_inside_option(*made->value)) {
        made->value = fail(
            Diagnostic{Code::P0014, operand->span,
                       "this reference would dangle if the enclosing option became null"}
                .suggest("pass it directly to a function, or copy the value and write it back"));
    }
    made->local = declare(path->path[0].text, path->path[0].span, made->value->type, true);
    made->local->reference = true;
    made->local->stands_for = made->value;
    if (made->value->kind == ExprKind::local) {
        body_.null_tests.share(as<LocalRef>(*made->value).local);
    }
    return made;
}

} // namespace janus::semantics
