#include "semantics/check/tasks/tasks.hpp"

#include "semantics/check/body/parts.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

Expr* Tasks::await(ast::Wrapped const& expression, Want want)
{
    need_service(expression.span, "await");
    ast::Expr const* operand = ast::without_parentheses(expression.operand);
    body_.awaited.push_back(operand->span);
    Expr* value = parts_.expressions.value_or_effect(operand, want, nullptr);
    body_.awaited.pop_back();
    TypeRef const type = resolve(value->type);
    if (type->kind != TypeKind::structure || type->structure != environment_.builtins.task) {
        return value;
    }
    return intrinsic(Intrinsic::await_task, {value}, type->arguments[0], expression.span);
}

void Tasks::require_await(Function const& function, Span call)
{
    bool const is_awaited = std::any_of(body_.awaited.begin(), body_.awaited.end(), [&](Span span) {
        return span.begin == call.begin && span.end == call.end;
    });
    if (!function.async || is_awaited) {
        return;
    }
    std::string const name{function.name};
    Diagnostic problem{Code::S0005, call, fmt::format("missing `await`: `{}` is async", name)};
    problem.edits = {{{call.file, call.begin, call.begin}, "await "}};
    report(
        problem.suggest(fmt::format("write `await {0}(…)`, or `spawn {0}(…)` in a nursery", name))
            .at(function.span, fmt::format("`{}` is declared async", name)));
}

/// Sets `nursery` to the innermost nursery, or to null if there is none. Returns false for a
/// `spawn` outside any nursery, where only `async` is allowed.
bool Tasks::find_nursery(ast::Spawn const& expression, Expr*& nursery)
{
    nursery =
        body_.nurseries.empty() ? nullptr : local_ref(body_.nurseries.back(), expression.span);
    if (nursery || expression.async) {
        return true;
    }
    auto const* name = ast::get_if<ast::NameExpr>(expression.target);
    if (name && body_.context.scope->is_poisoned(name->name.text)) {
        return false; // the name's broken declaration may have been an actor
    }
    report(Diagnostic{Code::S0100, expression.span, "spawn needs a nursery"}.suggest(
        "put it inside `nursery do … end`"));
    return false;
}

Expr* Tasks::spawn_task(ast::Spawn const& expression)
{
    need_service(expression.span, expression.async ? "async blocks" : "task spawning");
    Expr* nursery = nullptr;
    bool const placed = find_nursery(expression, nursery);
    Expr* made = expression.body ? spawn_block(*expression.body, nursery, expression.span)
                                 : spawn_value(expression, nursery);
    return placed ? made : error_node(expression.span);
}

Expr* Tasks::spawn_value(ast::Spawn const& expression, Expr* nursery)
{
    ast::Expr const* target = ast::without_parentheses(expression.target);
    if (auto const* tail = ast::get_if<ast::WithContext>(target)) {
        return parts_.contexts.spawn(*tail, nursery, expression.span);
    }
    if (target->kind == ast::ExprKind::closure) {
        return task_of(check(target), nursery, {}, expression.span);
    }
    if (target->kind == ast::ExprKind::block) {
        return spawn_block(*ast::as<ast::BlockExpr>(*target).block, nursery, expression.span);
    }
    if (auto const* call = ast::get_if<ast::Call>(target)) {
        return spawn_call(*call, nursery, expression.span);
    }
    // `spawn f` and `spawn f, a` are calls without parentheses.
    ast::Call call;
    call.kind = ast::ExprKind::call;
    call.span = expression.span;
    call.callee = expression.target;
    std::vector<ast::Argument> arguments;
    for (ast::Expr* value : expression.more) {
        arguments.push_back({{}, value, nullptr, false});
    }
    call.arguments = list(arguments);
    return spawn_call(call, nursery, expression.span);
}

/// Checks `spawn do … end` as a closure whose errors make the task fail.
Expr* Tasks::spawn_block(ast::Block const& body, Expr* nursery, Span span)
{
    ast::Closure syntax;
    syntax.kind = ast::ExprKind::closure;
    syntax.span = span;
    syntax.body = const_cast<ast::Block*>(&body);
    body_.next_closure_is_task = true;
    return task_of(parts_.closures.closure(syntax, nullptr), nursery, {}, span);
}

Expr* Tasks::spawn_call(ast::Call const& call, Expr* nursery, Span span)
{
    body_.awaited.push_back(call.span);
    Expr* made = check(&call);
    body_.awaited.pop_back();
    if (is_error(made)) {
        return made;
    }
    std::vector<Let*> evaluated = parts_.function_calls.evaluate_arguments(*made);
    Function& function = environment_.program.functions.emplace_back();
    function.kind = FunctionKind::closure;
    function.span = function.declaration = span;
    function.module = body_.context.scope->module;
    function.body = made;
    function.result = made->type;
    body_.closures.push_back(&function);
    auto* closure =
        node<Closure>(ExprKind::closure, span,
                      environment_.types.composite(TypeKind::function, {made->type}, false));
    closure->function = &function;
    return task_of(closure, nursery, std::move(evaluated), span);
}

Expr* Tasks::task_of(Expr* closure, Expr* nursery, std::vector<Let*> evaluated, Span span)
{
    TypeRef const type = resolve(closure->type);
    if (type->kind != TypeKind::function) {
        return error_node(span);
    }
    TypeRef result = type->arguments.back();
    if (resolve(result)->kind == TypeKind::never) {
        result = scalar(TypeKind::void_);
    }
    auto* made =
        node<SpawnTask>(ExprKind::spawn_task, span,
                        environment_.types.structure(environment_.builtins.task, {result}));
    made->evaluated = list(evaluated);
    made->nursery = nursery;
    made->closure = closure;
    if (nursery && nursery->kind == ExprKind::local) {
        record_task_error(*as<LocalRef>(*nursery).local, resolve(result));
    }
    return made;
}

} // namespace janus::semantics
