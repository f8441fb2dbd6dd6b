#include "semantics/check/tasks/channels.hpp"

#include "semantics/check/body/parts.hpp"

#include <utility>

namespace janus::semantics {

namespace {

ast::Expr const* without_await(ast::Expr const* expression)
{
    while (expression->kind == ast::ExprKind::paren || expression->kind == ast::ExprKind::await) {
        expression = static_cast<ast::Wrapped const*>(expression)->operand;
    }
    return expression;
}

} // namespace

Expr* Channels::check_fallible(ast::Expr const* expression, TypeRef expected)
{
    ast::Expr const* const outer = std::exchange(fallible_, without_await(expression));
    Expr* made = check(expression, expected);
    fallible_ = outer;
    return made;
}

Expr* Channels::check_matched(ast::Expr const* expression, ast::Pattern const* pattern)
{
    Expr* made = is_result_pattern(pattern) ? check_fallible(expression) : check(expression);
    return is_option_pattern(pattern) ? parts_.narrowing.as_declared(made) : made;
}

Call* Channels::channel_call(Expr* expression) const
{
    if (expression->kind != ExprKind::call) {
        return nullptr;
    }
    auto& call = as<Call>(*expression);
    Function const& function = *call.function;
    bool const channel = function.kind == FunctionKind::builtin && function.owner &&
                         function.owner->kind == TypeKind::structure &&
                         function.owner->structure == environment_.builtins.channel;
    return channel && (function.name == "recv" || function.name == "send") ? &call : nullptr;
}

/// Makes the error `ChannelClosed`.
Expr* Channels::all_closed(Span span)
{
    auto* closed = environment_.make<ConstructCase>();
    closed->kind = ExprKind::construct_case;
    closed->span = span;
    closed->type = environment_.types.variants(environment_.builtins.channel_error);
    closed->case_ = &environment_.builtins.channel_error->cases.front();
    return closed;
}

/// Makes the code that runs when a channel is closed. It returns the error, or panics if the
/// function cannot fail with it.
Expr* Channels::channel_failure(Span span)
{
    Expr* const closed = all_closed(span);
    TypeRef const error = closed->type;
    TypeRef const function_error = parts_.jumps.function_error_type();
    bool const escapes = parts_.jumps.errors_escape();
    if (!escapes && (!function_error || !parts_.coercions.error_fits(error, function_error))) {
        return call_builtin(*environment_.prelude.functions.at("channel.closed").front(), {},
                            scalar(TypeKind::never), span);
    }
    auto* made = node<Jump>(ExprKind::return_, span, scalar(TypeKind::never));
    made->value =
        escapes ? convert(Conversion::fail,
                          convert(Conversion::error_widen, closed, environment_.open_error()),
                          environment_.result(scalar(TypeKind::void_), environment_.open_error()))
                : coerce(closed, body_.frames.back()->result);
    return made;
}

Expr* Channels::unwrap_channel_call(Expr* made, ast::Expr const* syntax, TypeRef expected)
{
    Call* call = channel_call(made);
    if (!call || fallible_ == syntax) {
        return made;
    }
    if (expected && resolve(expected)->kind == TypeKind::result) {
        return made;
    }
    TypeRef const value = resolve(made->type)->arguments[0];
    TypeRef const error = resolve(made->type)->arguments[1];
    TypeRef const function_error = parts_.jumps.function_error_type();
    if (parts_.jumps.errors_escape() ||
        (function_error && parts_.coercions.error_fits(error, function_error))) {
        auto* passed = node<Propagate>(ExprKind::propagate, made->span, value);
        passed->operand = made;
        return passed;
    }
    auto* handled = node<Catch>(ExprKind::catch_, made->span, value);
    handled->operand = made;
    handled->handler = channel_failure(made->span);
    return handled;
}

Expr* Channels::channel_of(ast::Call const& expression, TypeRef expected)
{
    // If the type is written, the profile has already been checked there.
    if (!expected) {
        need_service(expression.callee->span, "channels");
    }
    TypeRef const type = environment_.types.structure(environment_.builtins.channel,
                                                      {any_or_integer(expression.span)});
    return parts_.methods.call_static(type, {nullptr, expression.arguments, expression.span},
                                      ast::Name{"new", expression.span}, expected);
}

} // namespace janus::semantics
