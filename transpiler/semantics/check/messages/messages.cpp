#include "semantics/check/messages/messages.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/calls/argument_names.hpp"
#include "semantics/program/posts.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

/// Returns whether the code is in a function that a workflow inlines if it has steps.
/// `check_step_helpers` refuses its posts later if it has none.
static bool may_be_step_helper(BodyState const& body)
{
    Function const* const function = body.frames.empty() ? nullptr : body.frames.front()->function;
    return function && function->module && function != function->module->main &&
           (function->kind == FunctionKind::free || function->kind == FunctionKind::method);
}

Expr* Messages::send(Expr* target, ast::Expr const* message, Span span, Intrinsic how)
{
    TypeRef const type = resolve(target->type);
    if (type->kind == TypeKind::error) {
        return error_node(span);
    }
    if (type->kind != TypeKind::structure || type->structure != environment_.builtins.actor_ref) {
        return fail(Diagnostic{
            Code::S0005, target->span,
            fmt::format("a message can only be sent to an actor, found {}", show(type))});
    }
    Expr* made = message_argument(type->arguments[0], message, false);
    TypeRef const result = scalar(how == Intrinsic::try_send ? TypeKind::boolean : TypeKind::void_);
    return intrinsic(how, {target, made}, result, span);
}

Expr* Messages::send_after(Expr* delay, Expr* target, ast::Expr const* message, Span span)
{
    Expr* made = send(target, message, span, Intrinsic::send);
    if (is_error(made)) {
        return made;
    }
    auto const& sent = as<IntrinsicCall>(*made);
    return intrinsic(Intrinsic::send_after, {delay, sent.arguments[0], sent.arguments[1]},
                     environment_.types.structure(environment_.builtins.timer), span);
}

Expr* Messages::ask(Expr* target, CallArguments const& arguments)
{
    TypeRef const protocol = resolve(resolve(target->type)->arguments[0]);
    ast::Argument const* message = nullptr;
    Expr* timeout = nullptr;
    Expr* key = nullptr;
    for (ast::Argument const& argument : arguments.written) {
        if (argument.name.text == "timeout") {
            timeout = parts_.expressions.check_time(argument.value);
        } else if (argument.name.text == "key" && argument.value) {
            key = check_as(argument.value, environment_.option(environment_.string()));
        } else if (!argument.name && !message) {
            message = &argument;
        } else if (auto problem = find_naming_error("`ask`", {"message", "timeout", "key"},
                                                    arguments.written)) {
            return fail(std::move(*problem));
        } else {
            return fail(
                Diagnostic{Code::S2001, arguments.span,
                           "`ask` takes one message, and optionally `timeout:` and `key:`"});
        }
    }
    if (!message || !message->value) {
        return fail(Diagnostic{Code::S2001, arguments.span, "`ask` needs a message"});
    }
    Expr* made = message_argument(protocol, message->value, true);
    if (is_error(made)) {
        return made;
    }
    if (made->kind != ExprKind::construct_case) {
        return fail(
            Diagnostic{Code::S2001, made->span, "`ask` needs to see which case is sent"}.suggest(
                "write the case in the call: `a.ask(.Case)`"));
    }
    auto& construct = as<ConstructCase>(*made);
    TypeRef reply_type = scalar(TypeKind::void_);
    int const reply = construct.case_->reply_field;
    if (reply >= 0) {
        if (construct.fields[static_cast<std::size_t>(reply)]) {
            return fail(Diagnostic{
                Code::S2001, made->span,
                fmt::format("`ask` fills in the reply field `{}` itself",
                            construct.case_->fields[static_cast<std::size_t>(reply)].name)}
                            .suggest("leave it out, or use `send`"));
        }
        reply_type =
            parts_.members
                .field_type(made->type, construct.case_->fields[static_cast<std::size_t>(reply)])
                ->arguments[0];
    }
    TypeRef const error = environment_.types.variants(environment_.builtins.ask_error);
    std::vector<Expr*> values{target, made, timeout};
    if (key) {
        values.push_back(key);
    }
    return intrinsic(Intrinsic::ask, std::move(values), environment_.result(reply_type, error),
                     arguments.span);
}

Expr* Messages::post(Expr* target, CallArguments const& arguments)
{
    if (arguments.written.size() != 1 || !arguments.written[0].value) {
        return wrong_argument_count("`post`", 1, arguments.written.size(), arguments.span);
    }
    TypeRef const protocol = resolve(target->type)->arguments[0];
    Expr* const message = message_argument(protocol, arguments.written[0].value, true);
    if (body_.actor ? !body_.actor->grain : !may_be_step_helper(body_)) {
        return fail(post_outside_grain(arguments.span));
    }
    Expr* const grain = parts_.coercions.try_coerce(target, environment_.grain_ref(protocol));
    if (!grain) {
        return fail(
            Diagnostic{Code::S2001, target->span,
                       fmt::format("`post` needs a `GrainRef`, found {}", show(target->type))}
                .note("an `ActorRef` may refer to an actor that ends with its process")
                .suggest(fmt::format("declare the reference as `GrainRef[{}]`",
                                     to_string(resolve(protocol)))));
    }
    environment_.body->found.posts = true;
    if (body_.actor) {
        body_.actor->posts = true;
    }
    return intrinsic(Intrinsic::post, {grain, message}, scalar(TypeKind::void_), arguments.span);
}

Expr* Messages::actor_method(Expr* receiver, ast::Name name, CallArguments const& arguments)
{
    auto one_message = [&](Intrinsic how) -> Expr* {
        if (arguments.written.size() != 1 || !arguments.written[0].value) {
            return wrong_argument_count(quoted(name.text), 1, arguments.written.size(),
                                        arguments.span);
        }
        return send(receiver, arguments.written[0].value, arguments.span, how);
    };
    if (name.text == "send" || name.text == "tell") {
        return one_message(Intrinsic::send);
    }
    if (name.text == "try_send") {
        return one_message(Intrinsic::try_send);
    }
    if (name.text == "post") {
        return post(receiver, arguments);
    }
    if (name.text == "ask") {
        return ask(receiver, arguments);
    }
    if (name.text == "send_after") {
        if (arguments.written.size() != 2 || !arguments.written[1].value) {
            return wrong_argument_count("`send_after`", 2, arguments.written.size(),
                                        arguments.span);
        }
        Expr* delay = parts_.expressions.check_time(arguments.written[0].value);
        return send_after(delay, receiver, arguments.written[1].value, arguments.span);
    }
    if (name.text == "deactivate" && arguments.written.empty()) {
        return intrinsic(Intrinsic::deactivate, {receiver}, scalar(TypeKind::void_),
                         arguments.span);
    }
    return nullptr;
}

Expr* Messages::reply_method(Expr* receiver, ast::Name name, CallArguments const& arguments)
{
    if (name.text != "send" && name.text != "fail" && name.text != "ok") {
        return nullptr;
    }
    TypeRef const inner = resolve(receiver->type)->arguments[0];
    TypeRef const reply_type = environment_.result(inner, environment_.open_error());
    std::vector<Expr*> values{receiver};
    if (arguments.written.empty()) {
        if (resolve(inner)->kind == TypeKind::variable) {
            inference_.unify(inner, scalar(TypeKind::void_));
        }
        TypeRef const given = resolve(inner);
        bool const whole = given->kind == TypeKind::result;
        TypeRef const success = whole ? resolve(given->arguments[0]) : given;
        if (name.text == "fail" || success->kind != TypeKind::void_) {
            return fail(Diagnostic{
                Code::S2001, arguments.span,
                fmt::format("`reply.{}` needs a value of type {}", name.text, show(inner))});
        }
        Expr* const nothing = unit(arguments.span);
        values.push_back(convert(
            Conversion::ok, whole ? convert(Conversion::ok, nothing, given) : nothing, reply_type));
    } else {
        if (arguments.written.size() != 1 || !arguments.written[0].value) {
            return wrong_argument_count(quoted(name.text), 1, arguments.written.size(),
                                        arguments.span);
        }
        Expr* value = check(arguments.written[0].value, inner);
        if (is_error(value) || is_error_type(resolve(value->type))) {
            std::erase(body_.reply_misuses, receiver->span);
        } else if (std::ranges::count(body_.reply_misuses, receiver->span) != 0) {
            return error_node(arguments.span); // `Receives::report_reply_misuses` explains it
        }
        if (name.text == "fail" && !is_error(value) && !is_error_type(resolve(value->type))) {
            return fail(
                Diagnostic{Code::S2001, value->span,
                           fmt::format("`fail` needs an error, found {}", show(value->type))});
        }
        // With `Reply[T ! E]`, an error passed to `send` is the reply's value and not a failed ask.
        bool const whole = name.text != "fail" && resolve(inner)->kind == TypeKind::result;
        Expr* coerced = parts_.coercions.try_coerce(value, whole ? inner : reply_type);
        if (coerced && whole) {
            coerced = convert(Conversion::ok, coerced, reply_type);
        }
        if (!coerced) {
            return parts_.coercions.mismatch(value, inner);
        }
        values.push_back(coerced);
    }
    Function& function = builtin_method(*environment_.builtins.reply, "send");
    return call_builtin(function, std::move(values), scalar(TypeKind::void_), arguments.span);
}

Expr* Messages::whereis(ast::Call const& expression, TypeRef protocol, TypeRef expected)
{
    need_cluster(expression.callee->span, "`whereis`");
    if (expression.arguments.size() != 1 || !expression.arguments[0].value) {
        return wrong_argument_count("`whereis`", 1, expression.arguments.size(), expression.span);
    }
    Expr* name = check_as(expression.arguments[0].value, environment_.string());
    TypeRef const found =
        environment_.option(environment_.actor_ref(protocol ? protocol : any(expression.span)));
    if (expected && resolve(expected)->kind == TypeKind::option) {
        inference_.unify(found, expected);
    }
    return intrinsic(Intrinsic::whereis, {name}, found, expression.span);
}

} // namespace janus::semantics
