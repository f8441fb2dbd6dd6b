// Turns `Type.function` or an operator that is used as a value into a closure that calls it, such
// as `|x| Type.function(x)`.
#include "semantics/check/calls/function_values.hpp"

#include "semantics/check/body/parts.hpp"

namespace janus::semantics {

Expr* FunctionValues::function_of_type(TypeRef type, ast::Member const& expression,
                                       TypeRef expected)
{
    std::vector<Function*> const found = methods_of(environment_, type, expression.name.text);
    if (found.empty() || found.front()->property) {
        return nullptr;
    }
    Span const span = expression.span;
    auto* call = environment_.make<ast::Call>();
    auto* member = environment_.make<ast::Member>();
    *member = expression;
    std::vector<ast::ClosureParameter> parameters;
    std::vector<ast::Argument> arguments;
    for (std::size_t at = 0; at < found.front()->parameters.size(); ++at) {
        ast::Name const name{environment_.keep("value_" + std::to_string(at)), span};
        auto* pattern = environment_.make<ast::PathPattern>();
        pattern->kind = ast::PatternKind::path;
        pattern->span = span;
        pattern->path = list(std::vector<ast::Name>{name});
        parameters.push_back({pattern, nullptr});
        auto* value = environment_.make<ast::NameExpr>();
        value->kind = ast::ExprKind::name;
        value->span = span;
        value->name = name;
        ast::Argument argument;
        argument.value = value;
        arguments.push_back(argument);
    }
    call->kind = ast::ExprKind::call;
    call->span = span;
    call->callee = member;
    call->arguments = list(arguments);
    auto* statement = environment_.make<ast::ExprStmt>();
    statement->kind = ast::StmtKind::expression;
    statement->span = span;
    statement->value = call;
    auto* body = environment_.make<ast::Block>();
    body->span = span;
    body->statements = list(std::vector<ast::Stmt*>{statement});
    auto* made = environment_.make<ast::Closure>();
    made->kind = ast::ExprKind::closure;
    made->span = span;
    made->parameters = list(parameters);
    made->body = body;
    made->expression = true;
    return parts_.closures.closure(*made, expected);
}

Expr* FunctionValues::operator_value(ast::OperatorReference const& expression, TypeRef expected)
{
    Span const span = expression.span;
    auto const name_of = [&](std::string_view text) {
        auto* name = environment_.make<ast::NameExpr>();
        name->kind = ast::ExprKind::name;
        name->span = span;
        name->name = {text, span};
        return name;
    };
    auto const parameter = [&](std::string_view text) {
        auto* pattern = environment_.make<ast::PathPattern>();
        pattern->kind = ast::PatternKind::path;
        pattern->span = span;
        pattern->path = list(std::vector<ast::Name>{{text, span}});
        return ast::ClosureParameter{pattern, nullptr};
    };
    auto* operation = environment_.make<ast::Binary>();
    operation->kind = ast::ExprKind::binary;
    operation->span = operation->op_span = span;
    operation->op = expression.op;
    operation->left = name_of("left");
    operation->right = name_of("right");
    auto* value = environment_.make<ast::ExprStmt>();
    value->kind = ast::StmtKind::expression;
    value->span = span;
    value->value = operation;
    auto* body = environment_.make<ast::Block>();
    body->span = span;
    body->statements = list(std::vector<ast::Stmt*>{value});
    ast::Closure function;
    function.kind = ast::ExprKind::closure;
    function.span = span;
    function.parameters =
        list(std::vector<ast::ClosureParameter>{parameter("left"), parameter("right")});
    function.body = body;
    function.expression = true;
    return parts_.closures.closure(function, expected);
}

} // namespace janus::semantics
