// Checks calls of the built-in functions that have no ordinary signature.

#include "semantics/check/calls/calls.hpp"

#include "semantics/check/body/parts.hpp"

namespace janus::semantics {

// -- built-in functions

TypeRef Intrinsics::type_of_null(ast::Expr const* value)
{
    bool const null = value->kind == ast::ExprKind::null_literal;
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
    if (name == "lookup" && expression.arguments.size() == 3) {
        return lookup_call(expression);
    }
    return storage_call(expression, name);
}

/// Checks `Some(v)`, `Ok(v)` or `Err(e)`.
Expr* Intrinsics::wrapper_call(ast::Call const& expression, std::string_view name, TypeRef expected)
{
    if (expression.arguments.size() != 1 || !expression.arguments[0].value) {
        return wrong_argument_count(quoted(name), 1, expression.arguments.size(), expression.span);
    }
    bool const some = name == "Some";
    TypeRef const wanted = expected_inside(expected, some ? TypeKind::option : TypeKind::result);
    // Without an expected type, the error type comes from the result of the enclosing function.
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
        return fail(Code::S2001, value->span, "`Err` needs an error, found {}", show(value->type));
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

/// Checks `lookup(Account, "customers", "ann")`, which names a grain in a namespace.
Expr* Intrinsics::lookup_call(ast::Call const& expression)
{
    ast::Expr const* const grain = expression.arguments[0].value;
    ActorClass const named = grain ? parts_.spawning.named_actor(grain) : ActorClass{};
    if (named.symbol.kind != SymbolKind::actor || !named.symbol.actor->grain) {
        return fail(Code::S2001, expression.span,
                    "the first argument of `lookup` must be the name of a grain");
    }
    std::vector<Local*> const& identity = named.symbol.actor->parameters;
    TypeRef const text = environment_.string();
    if (identity.size() != 1 || identity[0]->type != text) {
        return fail(Code::S2001, expression.span,
                    "`lookup` needs a grain whose key is a single `String`");
    }
    Expr* space = check_as(expression.arguments[1].value, text);
    Expr* made = parts_.spawning.grain_reference(named, expression.arguments.subspan(2),
                                                 expression.span, /*activate=*/false);
    if (!is_error(made)) {
        Expr*& key = as<IntrinsicCall>(*made).arguments[0];
        key = call_builtin(prelude_function("lookup.key"), {space, key}, text, expression.span);
    }
    return made;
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
        return intrinsic(
            Intrinsic::cache_put,
            {check_as(expression.arguments[0].value, body_.actor->cache_key),
             check_as(expression.arguments[1].value, body_.actor->cache_value),
             parts_.expressions.check_time(expression.arguments[2].value, /*as_number=*/true)},
            scalar(TypeKind::void_), expression.span);
    }
    return nullptr;
}

// -- printing, logging and assertions

Expr* Intrinsics::displayed(Expr* value)
{
    TypeRef const type = resolve(value->type);
    if (type->kind == TypeKind::function || type->kind == TypeKind::void_) {
        return fail(Code::S2001, value->span, "{} cannot be converted to a string", show(type));
    }
    // The text of these results is never meant, and looks so similar that a test may miss it.
    Function const* const callee =
        value->kind == ExprKind::call ? as<Call>(*value).function : nullptr;
    if (callee && !callee->module && type->kind == TypeKind::result &&
        (callee->name == "to_string" || callee->cpp_name == "janus::join_paths")) {
        return fail(diagnostic(Code::S2001, value->span, "this is a {}, not a string", show(type))
                        .suggest("write `?` after it, or handle the error with `catch`"));
    }
    return value;
}

Expr* Intrinsics::print_call(Intrinsic which, ast::Call const& expression)
{
    return intrinsic(which, values(expression.arguments), scalar(TypeKind::void_), expression.span);
}

/// Checks the message of a `log` call. In a plain string literal, `{name}` and `{name.field}` are
/// interpolated, provided that all of them resolve.
Expr* Intrinsics::log_message(ast::Expr const* expression)
{
    auto const* literal = ast::get_if<ast::StringLiteral>(expression);
    if (!literal || literal->value.find('{') == std::string_view::npos) {
        return check(expression);
    }
    std::vector<InterpolationPart> parts;
    std::string_view rest = literal->value;
    while (true) {
        std::size_t const open = rest.find('{');
        if (open == std::string_view::npos) {
            break;
        }
        std::size_t const close = rest.find('}', open);
        if (close == std::string_view::npos) {
            return check(expression);
        }
        std::string_view path = rest.substr(open + 1, close - open - 1);
        InterpolationPart part;
        part.text = rest.substr(0, open);
        std::size_t const dot = path.find('.');
        Local* local = find_local(path.substr(0, dot));
        if (!local) {
            return check(expression);
        }
        part.value = parts_.lookup.named_local(local, expression->span);
        while (path.find('.') != std::string_view::npos) {
            path = path.substr(path.find('.') + 1);
            ast::Name const field{path.substr(0, path.find('.')), expression->span};
            TypeRef const type = resolve(part.value->type);
            if (!type->structure ||
                std::ranges::count(type->structure->fields, field.text, &Field::name) == 0) {
                return check(expression);
            }
            part.value = parts_.members.member_of_value(part.value, field, expression->span);
        }
        parts.push_back(part);
        rest = rest.substr(close + 1);
    }
    parts.push_back({rest, nullptr, {}});
    auto* made =
        node<Interpolation>(ExprKind::interpolation, expression->span, environment_.string());
    made->parts = list(parts);
    return made;
}

Expr* Intrinsics::log_call(std::string_view level, ast::Call const& expression)
{
    if (level != "debug" && level != "info" && level != "warn" && level != "error") {
        return fail(diagnostic(Code::S0002, expression.span, "`log` has no function `{}`", level)
                        .suggest("use `debug`, `info`, `warn` or `error`"));
    }
    std::vector<Expr*> arguments;
    for (ast::Argument const& argument : expression.arguments) {
        if (!argument.value) {
            continue;
        }
        if (arguments.empty()) {
            arguments.push_back(displayed(log_message(argument.value)));
            continue;
        }
        arguments.push_back(string_node(argument.name.text, expression.span));
        arguments.push_back(displayed(check(argument.value)));
    }
    if (arguments.empty()) {
        return wrong_argument_count(fmt::format("`log.{}`", level), 1, 0, expression.span);
    }
    auto* made =
        intrinsic(Intrinsic::log, std::move(arguments), scalar(TypeKind::void_), expression.span);
    made->text = level;
    return made;
}

Expr* Intrinsics::assert_call(ast::Call const& expression)
{
    if (expression.arguments.empty() || expression.arguments.size() > 2) {
        return wrong_argument_count("`assert`", 1, expression.arguments.size(), expression.span);
    }
    std::vector<Expr*> arguments{parts_.operators.boolean(expression.arguments[0].value)};
    if (expression.arguments.size() == 2) {
        arguments.push_back(check_as(expression.arguments[1].value, environment_.string()));
    }
    return intrinsic(Intrinsic::assert_, std::move(arguments), scalar(TypeKind::void_),
                     expression.span);
}

} // namespace janus::semantics
