#include "semantics/check/calls/methods.hpp"

#include "semantics/advice/candidates.hpp"
#include "semantics/check/body/parts.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

/// Checks `x?.f(…)`, which calls `f` on the content of `x` unless `x` is null.
Expr* Methods::call_optional_member(ast::Member const& callee, CallArguments const& arguments)
{
    return parts_.errors.inside_option(*callee.base, arguments.span, [&](Expr* receiver) {
        return call_method(receiver, callee.name, arguments.on(receiver), nullptr);
    });
}

/// Checks `Account.all(prefix: "a")`, which lists the keys of the stored grains.
Expr* Methods::stored_keys(Actor const& grain, ast::Call const& expression, ast::Name name)
{
    if (!grain.generics.empty()) {
        return fail(Diagnostic{Code::S0002, name.span, "`all` is not available for a generic grain"}
                        .suggest("keep its keys in another grain"));
    }
    std::vector<TypeRef> parts;
    for (Local const* const parameter : grain.parameters) {
        parts.push_back(parameter->type);
    }
    bool const single = parts.size() == 1;
    TypeRef const key = single ? parts[0] : environment_.types.composite(TypeKind::tuple, parts);
    Function& all =
        *environment_.prelude.functions.at(single ? "stored.all" : "tuples.all").front();
    auto* type = node<Text>(ExprKind::string, name.span, environment_.string());
    type->value = grain.options.stored_name;
    return parts_.function_calls.call_function(all, {type, expression.arguments, expression.span},
                                               nullptr, {key});
}

/// Checks a call on the name of an actor, grain or supervisor, such as `Name.spawn(…)`,
/// `Name.get(…)` or `Name.start(…)`.
Expr* Methods::start_declared(ActorClass const& named, ast::Call const& expression, ast::Name name)
{
    Symbol const& base = named.symbol;
    if (base.kind == SymbolKind::actor) {
        Actor& actor = *base.actor;
        if (name.text == "spawn" || name.text == "start" || name.text == "start_link") {
            return actor.grain
                       ? parts_.spawning.grain_reference(named, expression.arguments,
                                                         expression.span, true)
                       : parts_.spawning.spawn_actor(named, expression.arguments, expression.span);
        }
        if (actor.grain && name.text == "get") {
            return parts_.spawning.grain_reference(named, expression.arguments, expression.span,
                                                   false);
        }
        if (Expr* made = parts_.queries.query(actor, expression, name)) {
            return made;
        }
        if (actor.grain && actor.parameters.empty()) {
            Expr* only = parts_.spawning.grain_reference(named, {}, name.span, false);
            return call_method(only, name, {only, expression.arguments, expression.span}, nullptr);
        }
        if (actor.grain && name.text == "all") {
            return stored_keys(actor, expression, name);
        }
        return fail(
            Diagnostic{Code::S0002, name.span,
                       fmt::format("actor `{}` has no function `{}`", actor.name, name.text)}
                .suggest(fmt::format("start the actor with `spawn {}(…)` and send it messages",
                                     actor.name)));
    }
    if (name.text == "start" || name.text == "spawn" || name.text == "start_link") {
        return parts_.spawning.start_supervisor(*base.supervisor, expression.arguments,
                                                expression.span);
    }
    return fail(Diagnostic{
        Code::S0002, name.span,
        fmt::format("supervisor `{}` has no function `{}`", base.supervisor->name, name.text)}
                    .suggest(fmt::format("start it with `{}.start(…)`", base.supervisor->name)));
}

Expr* Methods::call_with_type_arguments(ast::Call const& expression, ast::Index const& callee,
                                        TypeRef expected)
{
    auto const* const member = ast::get_if<ast::Member>(callee.base);
    auto const* const name = ast::get_if<ast::NameExpr>(callee.base);
    if (!member && (!name || find_local(name->name.text))) {
        return nullptr;
    }
    CallArguments arguments{nullptr, expression.arguments, expression.span};
    for (ast::IndexArgument const& argument : callee.arguments) {
        TypeRef const type = argument.type    ? types().read(argument.type)
                             : argument.value ? types().from_expression(argument.value)
                                              : nullptr;
        if (!type) {
            auto const* const space = member ? ast::get_if<ast::NameExpr>(member->base) : nullptr;
            bool const is_group = space && space->name.text == "cluster" &&
                                  member->name.text == "group" && !find_local("cluster");
            return is_group ? parts_.group_calls.wrong_message_type(callee.span) : nullptr;
        }
        arguments.type_arguments.push_back(type);
    }
    if (name) {
        return parts_.own_actor.own_function(name->name, arguments, expected);
    }
    Expr* const made = call_member(expression, *member, expected, arguments.type_arguments);
    if (made->kind == ExprKind::call || made->kind == ExprKind::option_chain || is_error(made)) {
        return made;
    }
    return fail(
        {Code::S2001, callee.span, fmt::format("`{}` takes no type arguments", member->name.text)});
}

Expr* Methods::call_member(ast::Call const& expression, ast::Member const& callee, TypeRef expected,
                           std::vector<TypeRef> const& type_arguments)
{
    ast::Name const name = callee.name;
    CallArguments const arguments{nullptr, expression.arguments, expression.span, type_arguments};
    if (callee.optional) {
        return call_optional_member(callee, arguments);
    }
    parts_.members.record_base(callee);
    if (Expr* made = parts_.library_calls.namespace_call(expression, callee.base, name, expected,
                                                         type_arguments)) {
        return made;
    }
    Symbol const base = parts_.lookup.path_symbol(callee.base, name.text);
    if (base.kind == SymbolKind::module) {
        Symbol const target = base.module->find_own(name.text);
        record_symbol(environment_, name.span, target);
        if (report_hidden(environment_, *body_.context.scope, *base.module, target, name)) {
            return error_node(expression.span);
        }
        if (target.kind == SymbolKind::functions) {
            return parts_.function_calls.call_overloads(*target.functions, arguments, expected, {},
                                                        name.text);
        }
        if (target.kind == SymbolKind::actor && target.actor->grain) {
            return parts_.spawning.grain_reference({target, {}}, expression.arguments,
                                                   expression.span, false);
        }
        if (!target) {
            return parts_.lookup.no_function_of_module(*base.module, name);
        }
        if (target.is_type()) {
            return parts_.calls.call_type(
                expression, name, parts_.lookup.with_open_arguments(target, expression.span),
                expected);
        }
    }
    ActorClass const named = parts_.spawning.named_actor(callee.base);
    if (named.symbol.kind == SymbolKind::actor || named.symbol.kind == SymbolKind::supervisor) {
        return start_declared(named, expression, name);
    }
    if (TypeRef const type = parts_.lookup.path_type(callee.base)) {
        return type->kind == TypeKind::error ? error_node(expression.span)
                                             : call_static(type, arguments, name, expected);
    }
    if (parts_.own_actor.is_old_state(callee.base)) {
        return parts_.own_actor.old_state_method(name, arguments);
    }
    if (parts_.own_actor.is_self(callee.base)) {
        if (Expr* made = parts_.own_actor.self_method(name, arguments, expected)) {
            return made;
        }
    }
    Struct const& result = *environment_.builtins.result;
    // In `channel.recv().map(f)` the method is that of the list or the option that was received.
    bool const of_result =
        name.text != "map" && name.text != "and_then" &&
        std::any_of(result.methods.begin(), result.methods.end(),
                    [&](Function const* method) { return method->name == name.text; });
    Expr* receiver = of_result ? parts_.channels.check_fallible(callee.base) : check(callee.base);
    return call_method(receiver, name, arguments.on(receiver), expected);
}

Expr* Methods::call_static(TypeRef type, CallArguments const& arguments, ast::Name name,
                           TypeRef expected)
{
    if (Case const* case_ = parts_.cases.named_case(type, name)) {
        return parts_.cases.case_with_arguments(type, *case_, arguments, false);
    }
    if (name.text == "ok") {
        if (type->kind == TypeKind::void_ && arguments.written.empty()) {
            return unit(arguments.span);
        }
        if (arguments.written.size() == 1) {
            return check_as(arguments.written[0].value, type);
        }
    }
    std::vector<Function*> candidates;
    for (Function* method : methods_of(environment_, type, name.text)) {
        if (method->is_static) {
            candidates.push_back(method);
        }
    }
    if (!candidates.empty()) {
        Function* chosen = parts_.overloads.choose(candidates, arguments, name.text);
        return chosen ? parts_.function_calls.call_function(*chosen, arguments, expected, {}, type)
                      : error_node(arguments.span);
    }
    std::vector<Function*> const methods = methods_of(environment_, type, name.text);
    if (!methods.empty() && !arguments.written.empty()) {
        // `Type.method(value, …)` means `value.method(…)`.
        Expr* receiver = check_as(arguments.written[0].value, type);
        return call_method(
            receiver, name,
            {receiver, arguments.written.subspan(1), arguments.span, arguments.type_arguments},
            expected);
    }
    if (Expr* const all = parts_.cases.all_cases(type, name, arguments.span)) {
        return arguments.written.empty()
                   ? all
                   : wrong_argument_count("`variants`", 0, arguments.written.size(),
                                          arguments.span);
    }
    return no_function_of_type(type, name);
}

/// Reports a call `Type.name(…)` for which the type has no static function.
Expr* Methods::no_function_of_type(TypeRef type, ast::Name name)
{
    if (body_.context.scope->is_poisoned(name.text)) {
        return error_node(name.span);
    }
    Names names;
    Function const* of_value = nullptr;
    for (Function const* method : methods_of(environment_, type, {})) {
        if (method->is_static) {
            names.push_back(method->name);
        } else if (method->name == name.text) {
            of_value = method;
        }
    }
    if (of_value) {
        return fail(
            Diagnostic{Code::S0002, name.span,
                       fmt::format("`{}` is a method and must be called on a value of type {}",
                                   name.text, show(type))}
                .suggest(fmt::format("write `value.{}(…)`", name.text)));
    }
    if (type->kind == TypeKind::variants) {
        for (Case const& case_ : type->variants->cases) {
            names.push_back(case_.name);
        }
    }
    Diagnostic problem{Code::S0002, name.span,
                       fmt::format("{} has no function `{}`", show(type), name.text)};
    if (type->variants && (name.text == "values" || name.text == "all" || name.text == "cases")) {
        problem.suggest("`variants()` lists the variants", "variants");
    } else {
        suggest_nearest(problem, name.text, names);
    }
    return fail(std::move(problem));
}

} // namespace janus::semantics
