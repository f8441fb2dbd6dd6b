#include "semantics/check/control/statements.hpp"

#include "semantics/check/body/parts.hpp"

#include <fmt/format.h>

namespace janus::semantics {

/// Turns `body when condition` or `body unless condition` into an `if` without `else`.
Expr* Statements::guarded(Expr* body, ast::Guard const& guard, Span span)
{
    if (!guard.condition) {
        return body;
    }
    auto* made = node<If>(ExprKind::if_, span, scalar(TypeKind::void_));
    made->condition = parts_.operators.boolean(guard.condition);
    if (guard.unless) {
        auto* negated =
            node<Unary>(ExprKind::unary, guard.condition->span, scalar(TypeKind::boolean));
        negated->op = UnaryOp::not_;
        negated->operand = made->condition;
        made->condition = negated;
    }
    made->then = body;
    return made;
}

Stmt* Statements::statement(ast::Stmt const& syntax, Want want)
{
    using Kind = ast::StmtKind;
    environment_.choices.clear();
    if (syntax.guard.condition && (syntax.kind == Kind::let || syntax.kind == Kind::var ||
                                   syntax.kind == Kind::while_ || syntax.kind == Kind::for_)) {
        report(Diagnostic{Code::P0012, syntax.guard.condition->span,
                          "this statement cannot have a postfix condition"}
                   .suggest("put the statement inside an `if`"));
    }
    switch (syntax.kind) {
    case Kind::let:
        return parts_.steps.annotated(let(ast::as<ast::Let>(syntax)), syntax);
    case Kind::var:
        return parts_.steps.annotated(var(ast::as<ast::Var>(syntax)), syntax);
    case Kind::assign:
        return assign(ast::as<ast::Assign>(syntax));
    case Kind::expression:
        return expression_statement(ast::as<ast::ExprStmt>(syntax), want);
    case Kind::while_:
        return while_(ast::as<ast::While>(syntax));
    case Kind::for_:
        return for_(ast::as<ast::For>(syntax));
    case Kind::defer:
        return parts_.steps.annotated(defer(ast::as<ast::Defer>(syntax)), syntax);
    case Kind::declaration:
        return parts_.nested_declarations.nested_declaration(ast::as<ast::DeclStmt>(syntax));
    case Kind::using_:
        return using_(ast::as<ast::Using>(syntax), want);
    case Kind::with_chain:
        return parts_.with_chains.with_chain(ast::as<ast::WithChain>(syntax), want);
    case Kind::with_block:
        return parts_.contexts.block(ast::as<ast::WithBlock>(syntax), want);
    case Kind::receive:
        return parts_.receives.receive(ast::as<ast::Receive>(syntax), want);
    case Kind::yield:
        environment_.unsupported(syntax.span, "`yield` anywhere but at the end of `comptime`",
                                 "`return` the value, or send it through a channel");
        return nullptr;
    case Kind::error: // Declare its names, so that their uses are not reported as well.
        environment_.body->found.is_broken = true;
        for (ast::Name const name : ast::as<ast::DamagedStmt>(syntax).names) {
            declare(name.text, name.span, environment_.error_type(), true)->used = true;
        }
        return nullptr;
    }
    return nullptr;
}

/// Checks `a += b` as the binary operation that it abbreviates. Returns false after reporting an
/// error.
bool Statements::compound(ast::Assign const& syntax, Assign& made)
{
    Expr* const target = made.target;
    ast::Binary operation;
    operation.kind = ast::ExprKind::binary;
    operation.span = syntax.span;
    operation.op = syntax.op;
    operation.op_span = syntax.op_span;
    operation.left = syntax.target;
    operation.right = syntax.value;
    Expr* result = parts_.operators.binary(operation, target->type);
    if (is_error(result) || result->kind != ExprKind::binary) {
        return false;
    }
    if (!parts_.coercions.try_coerce(result, target->type)) {
        parts_.coercions.mismatch(result, target->type);
        return false;
    }
    made.op = as<Binary>(*result).op;
    made.value = as<Binary>(*result).right;
    bool const shifts = made.op == BinaryOp::shift_left || made.op == BinaryOp::shift_right;
    if (!shifts && resolve(made.value->type) != resolve(target->type)) {
        inference_.unify(made.value->type, target->type);
    }
    if (!shifts && resolve(as<Binary>(*result).left->type) != resolve(target->type)) {
        parts_.coercions.mismatch(made.value, target->type);
        return false;
    }
    return true;
}

bool Statements::is_discard(ast::Expr const* target)
{
    auto const* name = ast::get_if<ast::NameExpr>(target);
    return name && name->name.text == "_";
}

Expr* Statements::assignment_target(ast::Expr const* syntax, Role role)
{
    auto const* name = ast::get_if<ast::NameExpr>(syntax);
    if (Local* local = name ? find_local(name->name.text) : nullptr) {
        return local_ref(local, syntax->span);
    }
    bool const known = !name || body_.context.scope->find(name->name.text);
    return known ? check(syntax) : parts_.lookup.undefined(name->name, role);
}

/// Reports a target that cannot be assigned to.
bool Statements::is_writable(Expr* target)
{
    if (!parts_.places.check_assignable(target, target->span)) {
        return false;
    }
    if (target->kind == ExprKind::index) {
        TypeRef const base = resolve(as<Index>(*target).base->type);
        if (base->kind == TypeKind::structure && (base->structure == environment_.builtins.string ||
                                                  base->structure == environment_.builtins.bytes)) {
            report(Diagnostic{Code::P0014, target->span,
                              fmt::format("{} cannot be changed in place", show(base))});
            return false;
        }
    }
    return true;
}

Stmt* Statements::assign(ast::Assign const& syntax)
{
    if (is_discard(syntax.target)) {
        return wrap(guarded(check(syntax.value), syntax.guard, syntax.span));
    }
    if (syntax.target->kind == ast::ExprKind::tuple && !syntax.compound) {
        return assign_tuple(syntax);
    }
    Expr* target = assignment_target(syntax.target, syntax.compound ? Role::value : Role::target);
    auto* made = statement_node<Assign>(StmtKind::assign, syntax.span);
    made->target = target;
    if (!is_writable(target)) {
        parts_.coercions.poison(check(syntax.value, target->type)->type);
        return nullptr;
    }
    made->compound = syntax.compound;
    if (!syntax.compound) {
        Expr* value = check(syntax.value, target->type);
        Expr* widened = parts_.operators.widen_to_open(value, target);
        made->value = widened ? widened : coerce(value, target->type);
    } else if (!compound(syntax, *made)) {
        return nullptr;
    }
    parts_.narrowing.forget_null_test(*target);
    if (!syntax.guard.condition) {
        return made;
    }
    auto* body = node<Block>(ExprKind::block, syntax.span, scalar(TypeKind::void_));
    body->statements = list(std::vector<Stmt*>{made});
    return wrap(guarded(body, syntax.guard, syntax.span));
}

Stmt* Statements::expression_statement(ast::ExprStmt const& syntax, Want want)
{
    // `requires e`, `ensures e` and `invariant e` are parsed as calls without parentheses.
    if (auto const* call = ast::get_if<ast::Call>(syntax.value); call && call->command) {
        if (auto const* name = ast::get_if<ast::NameExpr>(call->callee);
            name &&
            (name->name.text == "requires" || name->name.text == "ensures" ||
             name->name.text == "invariant") &&
            !find_local(name->name.text) && !body_.context.scope->find(name->name.text)) {
            return parts_.contracts.contract_statement(*call, name->name.text, syntax.span);
        }
    }
    Expr* value = as_statement(syntax.value, want, DroppedValue::Place::statement);
    bool const jump_guarded = syntax.guard.condition && value->kind == ExprKind::return_;
    bool const leaves = resolve(value->type)->kind == TypeKind::never;
    Stmt* made = wrap(guarded(value, syntax.guard, syntax.span));
    if (jump_guarded) {
        parts_.contexts.learn(syntax.guard.condition, syntax.guard.unless);
    }
    // After `return when x == null`, `x` is known not to be null.
    if (leaves && syntax.guard.condition) {
        parts_.narrowing.apply_null_tests(syntax.guard.condition, syntax.guard.unless);
    }
    // `x` is also known not to be null after `if x == null do return end`.
    if (auto const* test = ast::get_if<ast::If>(syntax.value);
        test && !test->condition.pattern && value->kind == ExprKind::if_) {
        auto const& branches = as<If>(*value);
        if (resolve(branches.then->type)->kind == TypeKind::never) {
            parts_.narrowing.apply_null_tests(test->condition.value, false);
        } else if (branches.otherwise &&
                   resolve(branches.otherwise->type)->kind == TypeKind::never) {
            parts_.narrowing.apply_null_tests(test->condition.value, true);
        }
    }
    return made;
}

} // namespace janus::semantics
