// Reports undefined names, with suggestions.
#include "semantics/check/names/lookup.hpp"

#include "semantics/advice/candidates.hpp"
#include "semantics/advice/fixes.hpp"
#include "semantics/advice/foreign_words.hpp"
#include "semantics/check/body/parts.hpp"
#include "semantics/declare/type_reader.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

/// Returns whether the type `self` has a field or a method with this name.
static bool is_member(Environment& environment, TypeRef self, std::string_view name)
{
    auto const has = [&](auto const& fields) {
        return std::any_of(fields.begin(), fields.end(),
                           [&](Field const& field) { return field.name == name; });
    };
    return self && ((self->kind == TypeKind::structure && has(self->structure->fields)) ||
                    !methods_of(environment, self, name).empty());
}

/// Returns whether the script binds the name twice, which hides it from the script's functions. If
/// so, it adds an explanation to the diagnostic.
static bool is_rebound(ModuleScope const& scope, std::string_view name, Diagnostic& problem)
{
    auto const rebound = scope.rebound.find(name);
    if (rebound == scope.rebound.end()) {
        return false;
    }
    problem.at(rebound->second, "bound for the second time here")
        .suggest("a function can only use a name that the script binds once; rename one of the "
                 "bindings");
    return true;
}

static void add_actor_names(Actor const& actor, bool call, Names& names)
{
    names.push_back(call ? "stop" : "self");
    if (call && actor.storage) {
        names.insert(names.end(), {"save", "erase", "stored_at"});
    }
}

/// Returns the names in scope in the body and the enclosing actor. If `call` is set, it returns
/// only the names that can be called.
std::vector<std::string_view> Lookup::names_here(bool call)
{
    Names own;
    for (Local const* local : body_.scopes.all()) {
        TypeKind const kind = resolve(local->type)->kind;
        if (!call || kind == TypeKind::function || kind == TypeKind::variable) {
            own.push_back(local->name);
        }
    }
    if (body_.acknowledgement && !call) {
        own.push_back("reply");
    }
    if (body_.actor) {
        add_actor_names(*body_.actor, call, own);
    }
    if (body_.own_functions) {
        for (Function const* function : *body_.own_functions) {
            own.push_back(function->name);
        }
    }
    return own;
}

Expr* Lookup::undefined(ast::Name name, Role role, ast::Call const* syntax)
{
    bool const call = role == Role::callee;
    if (body_.context.scope->is_poisoned(name.text) ||
        report_hidden_by_sibling(environment_, *body_.context.scope, name)) {
        return error_node(name.span);
    }
    if (name.text == "_") {
        environment_.unsupported(name.span, "`_` as a value",
                                 "write an explicit closure: `|value| value + 1`");
        return error_node(name.span);
    }
    // The user may have written a conversion as a call, such as `i64("3")` or `string(3)`.
    if (call && name.text.front() >= 'a') {
        if (TypeRef const type = types().find_named(name.text, {}, name.span)) {
            Diagnostic problem{Code::S0002, name.span,
                               fmt::format("`{}` is a type, not a function", name.text)};
            if (syntax) {
                offer_conversion(problem, environment_, *syntax, type);
            }
            return fail(
                problem.suggest(type == environment_.string()
                                    ? "to convert a value to a string, write `$\"{value}\"`"
                                    : fmt::format("convert a number with `as {}`", name.text)));
        }
    }
    Diagnostic problem{
        call ? Code::S0002 : Code::S0001, name.span,
        fmt::format("undefined {} `{}`", call ? "function" : "identifier", name.text)};
    if (name.text == "self" && body_.context.self && !body_.actor) {
        offer_self_parameter(problem, environment_,
                             body_.frames.empty() ? nullptr : body_.frames.front()->function);
        return fail(problem.suggest("write `self` as the first parameter"));
    }
    if (is_member(environment_, body_.context.self, name.text)) {
        std::string_view const also =
            body_.scopes.find("self") ? "" : ", with `self` as the first parameter";
        if (also.empty()) {
            problem.edits = {{name.span, fmt::format("self.{}", name.text)}};
        }
        return fail(problem.suggest(fmt::format("write `self.{}`{}", name.text, also)));
    }
    if (name.text == "reload" && body_.actor && body_.actor->grain) {
        return fail(problem.note("a grain cannot return to its stored state")
                        .suggest("change a copy, as in `var draft = items`, and assign it to the "
                                 "field once the change is certain"));
    }
    if (is_rebound(*body_.context.scope, name.text, problem)) {
        return fail(std::move(problem));
    }
    if (!call && is_callable_name(*body_.context.scope, name.text)) {
        return fail(
            Diagnostic{Code::S0001, name.span, fmt::format("`{}` is not a value", name.text)}
                .suggest(fmt::format("call it: `{}(…)`", name.text)));
    }
    problem.note(call ? "no function with this name is in scope"
                      : "no binding with this name is in scope");
    if (deserves_suggestion(environment_, problem)) {
        suggest_name(problem, name, role);
    }
    return fail(std::move(problem));
}

/// Suggests a similar name, or else what to write instead.
void Lookup::suggest_name(Diagnostic& problem, ast::Name name, Role role)
{
    bool const call = role == Role::callee;
    Names const names =
        call ? callable_names(*body_.context.scope) : value_names(*body_.context.scope, name.text);
    if (std::string const near{nearest_name(name.text, names_here(call), names)}; !near.empty()) {
        problem.suggest(fmt::format("did you mean `{}`?", near), near);
        if (Local const* local = body_.scopes.find(near)) {
            problem.at(local->span, fmt::format("`{}` bound here", near));
        }
    } else if (std::string_view const advice = advice_for(name.text); !advice.empty()) {
        problem.suggest(std::string(advice));
        if (name.text == "throw" || name.text == "raise") {
            problem.fix({{name.span, "fail"}}, "write `fail`");
        }
    } else if (role == Role::target) {
        problem.suggest(fmt::format("declare it: `let {} = …`{}", name.text,
                                    body_.actor ? ", or as a `var` of the actor" : ""));
        if (!body_.actor) {
            problem.edits = {{name.span, fmt::format("let {}", name.text)}};
        }
    }
}

/// Returns the names of the functions of a module that other modules can see.
static Names visible_functions(ModuleScope const& module)
{
    Names names;
    for (auto const& [known, overloads] : module.functions) {
        if (overloads.front()->visible || !module.uses_visibility) {
            names.push_back(known);
        }
    }
    return names;
}

Expr* Lookup::no_function_of_module(ModuleScope const& module, ast::Name name)
{
    Diagnostic problem{
        Code::S0002, name.span,
        fmt::format("module `{}` has no function `{}`", module_name(module), name.text)};
    if (deserves_suggestion(environment_, problem)) {
        suggest_nearest(problem, name.text, visible_functions(module));
    }
    return fail(std::move(problem));
}

Expr* Lookup::no_value_of_module(ModuleScope const& module, ast::Name name)
{
    if (module.is_poisoned(name.text)) {
        return error_node(name.span);
    }
    Diagnostic problem{
        Code::S0001, name.span,
        fmt::format("module `{}` has no member `{}`", module_name(module), name.text)};
    if (deserves_suggestion(environment_, problem)) {
        Names names = visible_functions(module);
        for (auto const& [known, symbol] : module.names) {
            if (symbol.kind != SymbolKind::module && (symbol.visible || !module.uses_visibility)) {
                names.push_back(known);
            }
        }
        suggest_nearest(problem, name.text, names);
    }
    return fail(std::move(problem));
}

} // namespace janus::semantics
