// `(a, b) = (b, a)`: the indexes of all targets are evaluated first, then all values, and then the
// targets are assigned from left to right.
#include "semantics/check/control/statements.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/program/places.hpp"

#include <utility>

namespace janus::semantics {

/// One target of a tuple assignment: a place, a tuple of targets, or `_` if it has neither.
struct Statements::Target {
    Expr* place = nullptr;
    std::vector<Target> parts;
    TypeRef type = nullptr;
};

Stmt* Statements::assign_tuple(ast::Assign const& syntax)
{
    std::vector<Stmt*> statements;
    std::vector<Stmt*> assignments;
    Target const target = tuple_target(syntax.target, statements);
    take_values(target, syntax.value, statements, assignments);
    for (Stmt* const assignment : assignments) {
        parts_.narrowing.forget_null_test(*as<Assign>(*assignment).target);
        statements.push_back(assignment);
    }
    auto* body = node<Block>(ExprKind::block, syntax.span, scalar(TypeKind::void_));
    body->statements = list(statements);
    return wrap(guarded(body, syntax.guard, syntax.span));
}

Statements::Target Statements::tuple_target(ast::Expr const* syntax, std::vector<Stmt*>& statements)
{
    syntax = ast::without_parentheses(syntax);
    Target made;
    if (syntax->kind == ast::ExprKind::tuple) {
        std::vector<TypeRef> types;
        for (ast::Expr const* element : ast::as<ast::Many>(*syntax).elements) {
            made.parts.push_back(tuple_target(element, statements));
            types.push_back(made.parts.back().type);
        }
        made.type = environment_.types.composite(TypeKind::tuple, std::move(types));
    } else if (is_discard(syntax)) {
        made.type = any(syntax->span);
    } else if (Expr* const place = assignment_target(syntax, Role::target); is_writable(place)) {
        fix_indexes(*place, statements);
        made.place = place;
        made.type = place->type;
    } else {
        made.type = environment_.error_type();
    }
    return made;
}

/// Evaluates the indexes in a place now, so that an earlier assignment cannot change them.
void Statements::fix_indexes(Expr& place, std::vector<Stmt*>& statements)
{
    if (Expr const* const whole = around(place)) {
        fix_indexes(const_cast<Expr&>(*whole), statements);
    }
    if (place.kind == ExprKind::index) {
        as<Index>(place).index = evaluated_once(as<Index>(place).index, statements);
    }
}

/// Evaluates the elements of a tuple literal one by one, so that no tuple is built.
void Statements::take_values(Target const& target, ast::Expr const* syntax,
                             std::vector<Stmt*>& statements, std::vector<Stmt*>& assignments)
{
    syntax = ast::without_parentheses(syntax);
    if (syntax->kind == ast::ExprKind::tuple && !target.parts.empty()) {
        auto const& elements = ast::as<ast::Many>(*syntax).elements;
        if (elements.size() == target.parts.size()) {
            for (std::size_t at = 0; at < elements.size(); ++at) {
                take_values(target.parts[at], elements[at], statements, assignments);
            }
            return;
        }
    }
    Expr* value = check(syntax, target.type);
    if (target.place || resolve(value->type)->kind == TypeKind::never) {
        value = parts_.operators.with_type(coerce(value, target.type), target.type);
    }
    assign_parts(target, evaluated_once(value, statements), assignments);
}

/// Appends the assignments of the elements of `value`, which must be safe to read several times.
void Statements::assign_parts(Target const& target, Expr* value, std::vector<Stmt*>& assignments)
{
    TypeRef const type = resolve(value->type);
    if (target.place) {
        auto* made = statement_node<Assign>(StmtKind::assign, target.place->span);
        made->target = target.place;
        made->value = coerce(value, target.type);
        assignments.push_back(made);
    } else if (target.parts.empty() || type->kind != TypeKind::tuple ||
               type->arguments.size() != target.parts.size()) {
        // This gives `_` its type, and reports a value of the wrong shape.
        if (is_error(coerce(value, target.type))) {
            parts_.coercions.poison(target.type);
        }
    } else {
        for (std::uint32_t at = 0; at < target.parts.size(); ++at) {
            auto* part =
                node<TupleElement>(ExprKind::tuple_element, value->span, type->arguments[at]);
            part->base = reread(*value);
            part->index = at;
            assign_parts(target.parts[at], part, assignments);
        }
    }
}

/// Copies the nodes of `local.0.1`, because a node may have only one parent.
Expr* Statements::reread(Expr const& value)
{
    if (value.kind == ExprKind::local) {
        return local_ref(as<LocalRef>(value).local, value.span);
    }
    auto* copy = node<TupleElement>(ExprKind::tuple_element, value.span, value.type);
    copy->base = reread(*as<TupleElement>(value).base);
    copy->index = as<TupleElement>(value).index;
    return copy;
}

} // namespace janus::semantics
