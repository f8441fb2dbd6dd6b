#include "semantics/check/tasks/tasks.hpp"

#include "semantics/check/body/parts.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::semantics {

void Tasks::record_task_error(Local const& nursery, TypeRef result)
{
    if (result->kind == TypeKind::result) {
        body_.task_errors[&nursery].push_back(resolve(result->arguments[1]));
    }
}

Expr* Tasks::nursery_spawn(Expr* nursery, CallArguments const& arguments)
{
    if (arguments.written.empty() || !arguments.written[0].value) {
        return fail(
            Diagnostic{Code::S2001, arguments.span, "`spawn` needs a function and its arguments"});
    }
    ast::Expr const* function = ast::without_parentheses(arguments.written[0].value);
    if (function->kind == ast::ExprKind::closure && arguments.written.size() == 1) {
        auto const& closure_syntax = ast::as<ast::Closure>(*function);
        if (closure_syntax.parameters.empty()) {
            return spawn_block(*closure_syntax.body, nursery, arguments.span);
        }
    }
    if (auto const* whole = ast::get_if<ast::Call>(function);
        whole && arguments.written.size() == 1) {
        return spawn_call(*whole, nursery, arguments.span);
    }
    ast::Call call;
    call.kind = ast::ExprKind::call;
    call.span = arguments.span;
    call.callee = arguments.written[0].value;
    call.arguments = arguments.written.subspan(1);
    return spawn_call(call, nursery, arguments.span);
}

Expr* Tasks::nursery_limit(ast::Nursery const& expression)
{
    Expr* limit = nullptr;
    for (ast::Argument const& argument : expression.arguments) {
        bool const named = argument.name.text == "limit";
        if (argument.value && named && !limit) {
            limit = check_as(argument.value, scalar(TypeKind::i64));
            continue;
        }
        report(
            Diagnostic{Code::S2001, expression.span, "the only argument of a nursery is `limit:`"}
                .suggest("write `nursery(limit: 4) do … end`"));
    }
    return limit;
}

Expr* Tasks::nursery(ast::Nursery const& expression, Want want)
{
    need_service(Span{expression.span.file, expression.span.begin, expression.span.begin + 7},
                 "nursery blocks");
    auto* made = node<NurseryBlock>(ExprKind::nursery, expression.span, nullptr);
    made->limit = nursery_limit(expression);
    body_.scopes.push();
    Contexts::Mark const known = parts_.contexts.mark();
    if (expression.context) {
        made->context = parts_.contexts.of_nursery(*expression.context);
    }
    made->nursery = declare(expression.name ? expression.name.text : "nursery",
                            expression.name ? expression.name.span : expression.span,
                            environment_.types.structure(environment_.builtins.nursery), false);
    body_.nurseries.push_back(made->nursery);
    made->body = parts_.statements.block(*expression.body, Want::nothing, nullptr);
    body_.nurseries.pop_back();
    parts_.contexts.forget(known);
    body_.scopes.pop();
    bool const ends = resolve(made->body->type)->kind == TypeKind::never;
    made->type = scalar(ends ? TypeKind::never : TypeKind::void_);
    if (expression.handler) {
        made->type = scalar(TypeKind::void_);
        made->form = NurseryBlock::Form::caught;
        body_.scopes.push();
        if (expression.error && expression.error.text != "_") {
            made->error = declare(expression.error.text, expression.error.span,
                                  environment_.open_error(), false);
        }
        made->handler = parts_.statements.block(
            *expression.handler, want == Want::outcome ? want : Want::nothing, nullptr);
        body_.scopes.pop();
    } else if (want == Want::value) {
        made->form = NurseryBlock::Form::value;
        made->type = environment_.types.variants(environment_.builtins.nursery_result);
    } else {
        made->form = NurseryBlock::Form::propagates;
        made->propagates_as = parts_.jumps.function_error_type();
        check_task_errors(*made);
    }
    return made;
}

/// Checks that the errors of the tasks fit the function's error type, because the nursery
/// propagates the first failure as `?` does.
void Tasks::check_task_errors(NurseryBlock& made)
{
    TypeRef const function_error = made.propagates_as;
    auto const found = body_.task_errors.find(made.nursery);
    if (!function_error || function_error->kind == TypeKind::open_error ||
        found == body_.task_errors.end()) {
        return;
    }
    std::vector<TypeRef> narrower;
    for (TypeRef error : found->second) {
        error = resolve(error);
        if (error == function_error ||
            std::find(narrower.begin(), narrower.end(), error) != narrower.end()) {
            continue;
        }
        if (parts_.coercions.error_fits(error, function_error) &&
            error->kind == TypeKind::variants) {
            narrower.push_back(error);
        } else {
            report(Diagnostic{
                Code::S2001, made.span,
                fmt::format("error {} of a task does not fit the function's error type {}",
                            show(error), show(function_error))}
                       .suggest("handle it: `nursery do … end catch |e| do … end`"));
        }
    }
    made.narrower = list(narrower);
}

} // namespace janus::semantics
