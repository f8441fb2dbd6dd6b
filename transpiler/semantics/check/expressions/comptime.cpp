// Checks `comptime e`, whose value must be constant.
#include "semantics/check/expressions/expressions.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/expressions/constant.hpp"

namespace janus::semantics {

namespace {

/// Returns a copy of the block in which a final `yield e` is replaced by `e`.
ast::Block with_yielded_value(Environment& environment, ast::Block const& block)
{
    ast::Block made = block;
    auto const* last =
        block.statements.empty() ? nullptr : ast::get_if<ast::Yield>(block.statements.back());
    if (!last || !last->value) {
        return made;
    }
    auto* value = environment.make<ast::ExprStmt>();
    value->kind = ast::StmtKind::expression;
    value->span = last->span;
    value->value = last->value;
    std::vector<ast::Stmt*> statements{block.statements.begin(), block.statements.end()};
    statements.back() = value;
    made.statements = environment.program.arena->list(statements);
    return made;
}

} // namespace

/// Accepts only expressions that are already constant, and leaves their evaluation to the C++
/// compiler.
Expr* Expressions::comptime(ast::Wrapped const& expression, Want want, TypeRef expected)
{
    ast::Expr const* operand = ast::without_parentheses(expression.operand);
    Expr* made = nullptr;
    if (auto const* whole = ast::get_if<ast::BlockExpr>(operand)) {
        made = parts_.statements.block(with_yielded_value(environment_, *whole->block), want,
                                       expected);
    } else {
        made = value_or_effect(operand, want, expected);
    }
    if (is_error(made)) {
        return made;
    }
    if (Expr const* changing = not_constant(environment_, *made)) {
        environment_.unsupported(changing->span, "a non-constant expression in `comptime`",
                                 "remove `comptime` to compute the value at run time");
    }
    return made;
}

} // namespace janus::semantics
