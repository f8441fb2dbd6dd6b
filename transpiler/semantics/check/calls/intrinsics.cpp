#include "semantics/check/calls/intrinsics.hpp"

#include "semantics/check/body/parts.hpp"

#include <fmt/format.h>

namespace janus::semantics {

TypeRef Intrinsics::type_of_null(ast::Expr const* value)
{
    auto const* name = ast::get_if<ast::NameExpr>(value);
    bool const null =
        value->kind == ast::ExprKind::null_literal || (name && name->name.text == "None");
    return null ? environment_.option(scalar(TypeKind::i64)) : nullptr;
}

std::vector<Expr*> Intrinsics::values(ast::List<ast::Argument> arguments)
{
    std::vector<Expr*> made;
    for (ast::Argument const& argument : arguments) {
        if (argument.value) {
            made.push_back(displayed(check(argument.value, type_of_null(argument.value))));
        }
    }
    return made;
}

Expr* Intrinsics::intrinsic_call(ast::Call const& expression, std::string_view name,
                                 TypeRef expected)
{
    if (name == "print") {
        return print_call(Intrinsic::print, expression);
    }
    if (name == "println") {
        return print_call(Intrinsic::println, expression);
    }
    if (name == "eprint") {
        return print_call(Intrinsic::eprint, expression);
    }
    if (name == "eprintln") {
        return print_call(Intrinsic::eprintln, expression);
    }
    if (name == "print_int") {
        std::vector<Expr*> const made = values(expression.arguments);
        return made.size() == 1
                   ? intrinsic(Intrinsic::print_int, made, scalar(TypeKind::void_), expression.span)
                   : wrong_argument_count("`print_int`", 1, made.size(), expression.span);
    }
    if (name == "assert") {
        return assert_call(expression);
    }
    if (name == "min" || name == "max") {
        return minimum(name == "min" ? Intrinsic::min : Intrinsic::max, expression);
    }
    if (name == "abs" && expression.arguments.size() == 1 && expression.arguments[0].value) {
        return parts_.library_calls.absolute(check(expression.arguments[0].value), expression.span);
    }
    if (name == "Some" || name == "Ok" || name == "Err") {
        return wrapper_call(expression, name, expected);
    }
    if (name == "channel") {
        return parts_.channels.channel_of(expression, expected);
    }
    if (name == "stop" && body_.actor) {
        return parts_.own_actor.stop_self({nullptr, expression.arguments, expression.span});
    }
    if (name == "whereis") {
        return parts_.messages.whereis(expression, nullptr, expected);
    }
    if (name == "grain" || (name == "lookup" && expression.arguments.size() == 3)) {
        return grain_call(expression, name);
    }
    if (name == "send" || name == "send_after" || name == "try_send") {
        return command_call(expression, name);
    }
    return storage_call(expression, name);
}

TypeRef Intrinsics::expected_inside(TypeRef expected, TypeKind kind) const
{
    TypeRef type = expected ? resolve(expected) : nullptr;
    while (type && type->kind != kind) {
        type = type->kind == TypeKind::option || type->kind == TypeKind::result
                   ? resolve(type->arguments[0])
                   : nullptr;
    }
    return type;
}

/// Checks `Some(v)`, `Ok(v)` or `Err(e)`.
Expr* Intrinsics::wrapper_call(ast::Call const& expression, std::string_view name, TypeRef expected)
{
    if (expression.arguments.size() != 1 || !expression.arguments[0].value) {
        return wrong_argument_count(quoted(name), 1, expression.arguments.size(), expression.span);
    }
    bool const some = name == "Some";
    TypeRef const wanted = expected_inside(expected, some ? TypeKind::option : TypeKind::result);
    TypeRef const around = body_.frames.empty() || !body_.frames.back()->result
                               ? nullptr
                               : resolve(body_.frames.back()->result);
    TypeRef const result = wanted || !around || around->kind != TypeKind::result ? wanted : around;
    if (name == "Err") {
        return error_wrapper(expression, result);
    }
    TypeRef const inner = wanted ? wanted->arguments[0] : nullptr;
    Expr* value = check(expression.arguments[0].value, inner);
    if (inner && resolve(inner)->kind != TypeKind::variable) {
        if (Expr* made = parts_.coercions.try_coerce(value, inner)) {
            value = made;
        }
    }
    if (some) {
        return convert(Conversion::some, value, environment_.option(value->type));
    }
    return convert(Conversion::ok, value,
                   environment_.result(value->type,
                                       result ? result->arguments[1] : environment_.open_error()));
}

Expr* Intrinsics::error_wrapper(ast::Call const& expression, TypeRef result)
{
    Expr* value = check(expression.arguments[0].value, result ? result->arguments[1] : nullptr);
    if (!is_error_type(resolve(value->type)) && !is_error(value)) {
        return fail(Diagnostic{Code::S2001, value->span,
                               fmt::format("`Err` needs an error, found {}", show(value->type))});
    }
    return convert(
        Conversion::fail, value,
        environment_.result(result ? result->arguments[0] : any(expression.span), value->type));
}

Expr* Intrinsics::minimum(Intrinsic which, ast::Call const& expression)
{
    if (expression.arguments.size() != 2) {
        return wrong_argument_count(which == Intrinsic::min ? "`min`" : "`max`", 2,
                                    expression.arguments.size(), expression.span);
    }
    Expr* left = check(expression.arguments[0].value);
    return parts_.library_calls.minimum_of(
        which, left, check(expression.arguments[1].value, left->type), expression.span);
}

/// Checks `grain(Account, "ann")`, or `lookup(Account, "customers", "ann")` for a grain in a
/// namespace.
Expr* Intrinsics::grain_call(ast::Call const& expression, std::string_view name)
{
    ActorClass const named = expression.arguments.empty() || !expression.arguments[0].value
                                 ? ActorClass{}
                                 : parts_.spawning.named_actor(expression.arguments[0].value);
    if (named.symbol.kind != SymbolKind::actor || !named.symbol.actor->grain) {
        return fail(Diagnostic{
            Code::S2001, expression.span,
            fmt::format("the first argument of `{}` must be the name of a grain", name)});
    }
    if (name == "grain") {
        return parts_.spawning.grain_reference(named, expression.arguments.subspan(1),
                                               expression.span, false);
    }
    std::vector<Local*> const& identity = named.symbol.actor->parameters;
    TypeRef const text = environment_.types.structure(environment_.builtins.string);
    if (identity.size() != 1 || identity[0]->type != text) {
        return fail(Diagnostic{Code::S2001, expression.span,
                               "`lookup` needs a grain whose key is a single `String`"});
    }
    Expr* space = check_as(expression.arguments[1].value, text);
    Expr* made = parts_.spawning.grain_reference(named, expression.arguments.subspan(2),
                                                 expression.span, false);
    if (!is_error(made)) {
        Expr*& key = as<IntrinsicCall>(*made).arguments[0];
        key = call_builtin(*environment_.prelude.functions.at("lookup.key").front(), {space, key},
                           text, expression.span);
    }
    return made;
}

/// Checks `send a, m`, `try_send a, m` or `send_after ms, a, m`.
Expr* Intrinsics::command_call(ast::Call const& expression, std::string_view name)
{
    need_cluster(expression.callee->span, quoted(name));
    if (name == "send_after") {
        if (expression.arguments.size() != 3) {
            return wrong_argument_count("`send_after`", 3, expression.arguments.size(),
                                        expression.span);
        }
        Expr* delay = parts_.expressions.check_time(expression.arguments[0].value);
        return parts_.messages.send_after(delay, check(expression.arguments[1].value),
                                          expression.arguments[2].value, expression.span);
    }
    if (expression.arguments.size() != 2 || !expression.arguments[0].value ||
        !expression.arguments[1].value) {
        return wrong_argument_count(quoted(name), 2, expression.arguments.size(), expression.span);
    }
    return parts_.messages.send(check(expression.arguments[0].value), expression.arguments[1].value,
                                expression.span,
                                name == "send" ? Intrinsic::send : Intrinsic::try_send);
}

/// Checks an unqualified call, inside a grain, of a function of the mixins `Storage` and `Caching`.
/// Returns null for any other call.
Expr* Intrinsics::storage_call(ast::Call const& expression, std::string_view name)
{
    if (!body_.actor) {
        return nullptr;
    }
    CallArguments const arguments{nullptr, expression.arguments, expression.span};
    if (body_.actor->storage) {
        if (auto found = environment_.prelude.functions.find("grain." + std::string(name));
            found != environment_.prelude.functions.end()) {
            return parts_.function_calls.call_function(*found->second.front(), arguments, nullptr,
                                                       {});
        }
    }
    if (!body_.actor->cache_key || !name.starts_with("cache_")) {
        return nullptr;
    }
    auto cached = [&](std::size_t count) { return expression.arguments.size() == count; };
    if (name == "cache_get" && cached(1)) {
        return intrinsic(Intrinsic::cache_get,
                         {check_as(expression.arguments[0].value, body_.actor->cache_key)},
                         environment_.option(body_.actor->cache_value), expression.span);
    }
    if (name == "cache_drop" && cached(1)) {
        return intrinsic(Intrinsic::cache_drop,
                         {check_as(expression.arguments[0].value, body_.actor->cache_key)},
                         scalar(TypeKind::void_), expression.span);
    }
    if (name == "cache_put" && cached(3)) {
        return intrinsic(Intrinsic::cache_put,
                         {check_as(expression.arguments[0].value, body_.actor->cache_key),
                          check_as(expression.arguments[1].value, body_.actor->cache_value),
                          parts_.expressions.check_time(expression.arguments[2].value, true)},
                         scalar(TypeKind::void_), expression.span);
    }
    return nullptr;
}

} // namespace janus::semantics
