#include "semantics/environment/checked_body.hpp"

#include "semantics/environment/environment.hpp"
#include "syntax/outline.hpp"

namespace janus::semantics {

namespace {

void show_lost_names(CheckedBody const& body, bool is_shown)
{
    if (!body.syntax) {
        return;
    }
    ModuleScope* scope = body.scope;
    while (scope->parent) {
        scope = scope->parent;
    }
    scope->lost_in_body = is_shown ? &body.syntax->lost_names : nullptr;
}

CheckedBody& new_body(Environment& environment)
{
    CheckedBody& body = environment.bodies.emplace_back();
    body.number = environment.bodies.size() - 1;
    return body;
}

} // namespace

CheckedBody& add_body(Environment& environment, ModuleScope& scope, Span code)
{
    CheckedBody& body = new_body(environment);
    body.scope = &scope;
    body.syntax = scope.module ? syntax::body_around(*scope.module->syntax, code) : nullptr;
    body.extent = body.syntax ? body.syntax->extent : code;
    return body;
}

CheckedBody* body_of(Environment& environment, Function& function)
{
    if (function.kind > FunctionKind::actor_method) {
        return nullptr;
    }
    CheckedBody*& body = environment.function_bodies[&function];
    if (body) {
        return body;
    }
    auto const found = environment.function_syntax.find(&function);
    ast::Function const* const written =
        found == environment.function_syntax.end() ? nullptr : found->second.syntax;
    if (written && written->body) {
        body = &add_body(environment, *found->second.scope, written->body->span);
        if (function.variant_of || !body->syntax || body->syntax->span != written->body->span) {
            body->syntax = nullptr;
            body->extent = function.variant_of ? Span{} : function.declaration;
        }
    } else {
        body = &new_body(environment);
    }
    body->function = &function;
    return body;
}

void note_use(Environment& environment, Function& function)
{
    environment.body->found.has_steps |= function.role == LibraryRole::step;
    if (CheckedBody* const used = body_of(environment, function)) {
        environment.body->found.uses.push_back(used);
    }
}

CheckingBody::CheckingBody(Environment& environment, CheckedBody& body)
    : environment_(environment), body_(body), outer_(*std::exchange(environment.body, &body))
{
    show_lost_names(outer_, false);
    show_lost_names(body_, true);
    exchange_state();
}

CheckingBody::~CheckingBody()
{
    exchange_state();
    show_lost_names(body_, false);
    show_lost_names(outer_, true);
    environment_.body = &outer_;
    body_.found.problems = diagnostics_.take();
}

void CheckingBody::exchange_state()
{
    std::swap(environment_.diagnostics, diagnostics_);
    std::swap(environment_.missed_bounds, missed_bounds_);
}

} // namespace janus::semantics
