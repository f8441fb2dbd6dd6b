
#include "semantics/check/body/body_checker.hpp"

namespace janus::semantics {

void BodyChecker::enter(Actor const& actor)
{
    state_.scopes.push();
    for (Local* parameter : actor.parameters) {
        state_.scopes.declare(parameter);
    }
    for (Local* field : actor.state_locals) {
        state_.scopes.declare(field);
    }
}

void BodyChecker::enter(Supervisor const& supervisor)
{
    state_.scopes.push();
    for (Local* parameter : supervisor.parameters) {
        state_.scopes.declare(parameter);
    }
    state_.own_functions = &supervisor.functions;
}

void BodyChecker::function_body(Function& function, ast::Block const& body)
{
    parts_.function_bodies.function_body(function, body);
}

Expr* BodyChecker::guard(ast::Expr const* syntax)
{
    return parts_.statements.guard(syntax);
}

Expr* BodyChecker::effect_block(ast::Block const& block)
{
    return parts_.function_bodies.effect_block(block);
}

Expr* BodyChecker::message_block(ast::Block const& block)
{
    return parts_.function_bodies.message_block(block);
}

Expr* BodyChecker::workflow_block(ast::Block const& block)
{
    return parts_.function_bodies.workflow_block(block);
}

Expr* BodyChecker::decision_block(ast::Block const& block)
{
    return parts_.function_bodies.decision_block(block);
}

void BodyChecker::script_body(Function& main, std::vector<ast::Stmt const*> const& statements)
{
    parts_.function_bodies.script_body(main, statements);
}

Expr* BodyChecker::check(ast::Expr const* expression, TypeRef expected)
{
    return parts_.expressions.value_or_effect(expression, Want::value, expected);
}

Expr* BodyChecker::check_as(ast::Expr const* expression, TypeRef expected)
{
    return parts_.coercions.coerce(check(expression, expected), expected);
}

Expr* BodyChecker::check_time(ast::Expr const* expression)
{
    return parts_.expressions.check_time(expression);
}

Pattern* BodyChecker::pattern(ast::Pattern const* syntax, TypeRef type)
{
    return parts_.patterns.pattern(syntax, type);
}

Pattern* BodyChecker::declaration(ast::Pattern const* syntax, TypeRef type)
{
    return parts_.patterns.declaration(syntax, type);
}

std::vector<Expr*> BodyChecker::constructor_arguments(std::vector<Local*> const& parameters,
                                                      ast::List<ast::Argument> arguments,
                                                      std::string_view what, Span span,
                                                      Substitution const& substitution)
{
    return parts_.spawning.constructor_arguments(parameters, arguments, what, span, substitution);
}

NodeChoice BodyChecker::node_choice(ast::Expr const* value)
{
    return parts_.spawning.node_choice(value);
}

} // namespace janus::semantics
