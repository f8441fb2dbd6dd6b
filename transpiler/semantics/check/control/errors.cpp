#include "semantics/check/control/errors.hpp"

#include "semantics/advice/fixes.hpp"
#include "semantics/check/body/parts.hpp"

#include <fmt/format.h>
#include <functional>

namespace janus::semantics {

static Diagnostic cannot_leave_closure(Span span, bool is_option)
{
    if (is_option) {
        return Diagnostic{Code::S2001, span,
                          "`?` returns from the closure, whose result is not known to be an option"}
            .suggest("provide a default with `??`, or write a `for` loop");
    }
    return Diagnostic{
        Code::S2001, span,
        "`?` returns from the closure, whose result is not known to be an error union"}
        .suggest("let the closure return the result, as in `xs.map(|x| f(x)).try_collect()?`, or "
                 "write a `for` loop");
}

Expr* Errors::propagate(ast::Wrapped const& expression)
{
    return propagated(parts_.channels.check_fallible(expression.operand), expression.span);
}

Expr* Errors::propagated(Expr* operand, Span span)
{
    TypeRef const type = resolve(operand->type);
    if (type->kind == TypeKind::error) {
        return operand;
    }
    if (type->kind != TypeKind::result && type->kind != TypeKind::option) {
        return fail(
            Diagnostic{Code::S0005, span,
                       fmt::format("`?` needs an error union or an option, found {}", show(type))});
    }
    auto* made = node<Propagate>(ExprKind::propagate, span, type->arguments[0]);
    made->operand = operand;
    made->option = type->kind == TypeKind::option;
    Frame const* frame = body_.frames.empty() ? nullptr : body_.frames.back();
    // In an arm or hook an error that escapes crashes the actor.
    if (!made->option && parts_.jumps.errors_escape()) {
        if (frame->nursery) {
            parts_.tasks.record_task_error(*frame->nursery, type);
        }
        return made;
    }
    TypeRef const result = frame && frame->result ? resolve(frame->result) : nullptr;
    if (frame && frame->closure && (!result || result->kind != type->kind)) {
        return fail(cannot_leave_closure(span, made->option));
    }
    if (made->option) {
        if (!result || result->kind != TypeKind::option) {
            return fail(Diagnostic{Code::S2001, span,
                                   "`?` on an option needs a function that returns an option"}
                            .suggest("provide a default with `??`, or use `if let`"));
        }
        return made;
    }
    TypeRef const function_error = parts_.jumps.function_error_type(true);
    if (!function_error) {
        Diagnostic problem{Code::S2001, span, "`?` outside a function returning an error union"};
        offer_error_result(problem, environment_, frame ? frame->function : nullptr,
                           environment_.open_error());
        return fail(
            problem.suggest("handle the error with `catch`, or declare the result as `T ! Error`"));
    }
    if (!parts_.coercions.error_fits(type->arguments[1], function_error)) {
        return fail(Diagnostic{Code::S2001, span,
                               fmt::format("error {} does not fit the function's error type {}",
                                           show(type->arguments[1]), show(function_error))});
    }
    return made;
}

Expr* Errors::unwrap(ast::Wrapped const& expression)
{
    Expr* operand = parts_.narrowing.as_declared(check(expression.operand));
    TypeRef const type = resolve(operand->type);
    if (type->kind == TypeKind::error) {
        return operand;
    }
    if (type->kind != TypeKind::option) {
        return fail(Diagnostic{Code::S0005, expression.span,
                               fmt::format("`.?` needs an option, found {}", show(type))});
    }
    return call_builtin(builtin_method(*environment_.builtins.option, "unwrap"), {operand},
                        type->arguments[0], expression.span);
}

/// Returns `?T` for `T`. An option, or a type that is not known, stays as it is.
TypeRef Errors::optional(TypeRef type)
{
    bool const stays = resolve(type)->kind == TypeKind::option ||
                       resolve(type)->kind == TypeKind::error ||
                       inference_.is_variable(type, VariableKind::any);
    return stays ? type : environment_.option(type);
}

Expr* Errors::catch_(ast::Catch const& expression, Want want, TypeRef expected)
{
    Expr* operand = parts_.channels.check_fallible(expression.operand);
    TypeRef const type = resolve(operand->type);
    bool const ok = type->kind == TypeKind::result;
    TypeRef const value = ok ? type->arguments[0] : environment_.error_type();
    TypeRef const error = ok ? type->arguments[1] : environment_.error_type();
    if (!ok && type->kind != TypeKind::error) {
        Span const span = expression.operand->span;
        Diagnostic problem{Code::S0005, span,
                           fmt::format("nothing to catch: {} is not an error union", show(type))};
        if (expression.operand->kind == ast::ExprKind::try_) {
            Span const tried = static_cast<ast::Wrapped const*>(expression.operand)->operand->span;
            problem.suggest("remove `try`, which propagates the error before `catch` sees it")
                .fix({{{span.file, span.begin, tried.begin}, ""}}, "remove `try`");
        }
        report(std::move(problem));
    }
    auto* made = node<Catch>(ExprKind::catch_, expression.span, value);
    made->operand = operand;
    body_.scopes.push();
    if (expression.binding && expression.binding.text != "_") {
        made->binding = declare(expression.binding.text, expression.binding.span, error, false);
    }
    bool const void_value = resolve(value)->kind == TypeKind::void_;
    if (void_value) {
        Want const effect = want == Want::outcome ? want : Want::nothing;
        made->handler = expression.body
                            ? parts_.statements.block(*expression.body, effect, nullptr)
                            : parts_.statements.as_statement(expression.value, effect,
                                                             DroppedValue::Place::fallback);
    } else {
        bool const wants_option = parts_.intrinsics.expected_inside(expected, TypeKind::option);
        TypeRef const hint = wants_option ? optional(value) : value;
        made->handler = expression.body
                            ? parts_.statements.block(*expression.body, Want::value, hint)
                            : check(expression.value, hint);
        // `catch null` turns the result into an option.
        if (resolve(made->handler->type)->kind == TypeKind::option) {
            made->type = optional(value);
        }
    }
    body_.scopes.pop();
    // A statement drops its value, so the handler does not have to produce one.
    if (want != Want::value && resolve(made->handler->type)->kind == TypeKind::void_) {
        return made;
    }
    if (!void_value) {
        made->handler = coerce(made->handler, made->type);
    }
    return made;
}

Expr* Errors::inside_option(ast::Expr const& base, Span span,
                            std::function<Expr*(Expr*)> const& rest)
{
    Expr* operand = parts_.narrowing.as_declared(parts_.channels.check_fallible(&base));
    TypeRef type = resolve(operand->type);
    // `f()?.x` of an error union is `(f()?).x`.
    if (type->kind == TypeKind::result) {
        operand = propagated(operand, base.span);
        type = resolve(operand->type);
        if (type->kind != TypeKind::option) {
            return type->kind == TypeKind::error ? operand : rest(operand);
        }
    }
    if (type->kind == TypeKind::error) {
        return operand;
    }
    if (type->kind != TypeKind::option) {
        return fail(Diagnostic{Code::S0005, span,
                               fmt::format("`?.` needs an option, found {}", show(type))});
    }
    return chain(operand, base.span, span, rest);
}

Expr* Errors::chain(Expr* option, Span base, Span span, std::function<Expr*(Expr*)> const& rest)
{
    OptionChain* made =
        option->kind == ExprKind::option_chain ? &as<OptionChain>(*option) : nullptr;
    if (made && (made->body->kind == ExprKind::option_chain || path_of(*made->body))) {
        // `a?.b?.push(x)` is `a?.(b?.push(x))`, so that it changes `b` and not a copy.
        bool const is_option = resolve(made->body->type)->kind == TypeKind::option;
        made->body = is_option ? chain(made->body, base, span, rest) : rest(made->body);
        made->span = span;
    } else {
        TypeRef const content = resolve(option->type)->arguments[0];
        made = node<OptionChain>(ExprKind::option_chain, span, nullptr);
        made->operand = option;
        made->local = environment_.make_local("", span, content);
        body_.locals.push_back(made->local);
        if (path_of(*option)) {
            made->local->stands_for = call_builtin(
                builtin_method(*environment_.builtins.option, "unwrap"), {option}, content, base);
        }
        made->body = rest(local_ref(made->local, base));
    }
    TypeRef const inner = resolve(made->body->type);
    made->type = inner->kind == TypeKind::option ? inner : environment_.option(inner);
    return inner->kind == TypeKind::error ? made->body : made;
}

Expr* Errors::option_member(ast::Member const& expression)
{
    return inside_option(*expression.base, expression.span, [&](Expr* value) {
        return parts_.members.member_of_value(value, expression.name, expression.span);
    });
}

} // namespace janus::semantics
