#include "semantics/check/names/lookup.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/globals.hpp"
#include "semantics/environment/library.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

Expr* Lookup::name(ast::NameExpr const& expression, TypeRef expected)
{
    ast::Name const name = expression.name;
    if (Local* local = find_local(name.text)) {
        return named_local(local, expression.span);
    }
    if (name.text == "self" && body_.actor) {
        return parts_.own_actor.self_reference(expression.span);
    }
    if (name.text == "__msg" && body_.message_local) {
        return local_ref(body_.message_local, expression.span);
    }
    if (std::vector<Function*> const own = parts_.own_actor.own_functions(name.text);
        !own.empty()) {
        return parts_.function_values.function_value(own, name.span, expected);
    }
    if (Symbol const symbol = body_.context.scope->find(name.text)) {
        return symbol_value(symbol, name, expected);
    }
    TypeRef const result = parts_.cases.variants_of_result(expected);
    if (TypeRef const wanted = result ? result : parts_.cases.variants_of_expected(expected)) {
        if (Case const* case_ = parts_.cases.named_case(wanted, name)) {
            return parts_.cases.case_or_function(wanted, *case_, expression.span, expected);
        }
    }
    if (name.text == "None") {
        TypeRef const wanted = expected ? resolve(expected) : nullptr;
        TypeRef const type = wanted && wanted->kind == TypeKind::option
                                 ? wanted
                                 : environment_.option(any(expression.span));
        return node<Expr>(ExprKind::none, expression.span, type);
    }
    if (Expr* made = parts_.library_calls.intrinsic_value(name, expected)) {
        return made;
    }
    if (!library_of(name.text).empty()) {
        return fail(Diagnostic{Code::S2001, name.span,
                               fmt::format("`{}` is a module, not a value", name.text)});
    }
    return undefined(name, Role::value);
}

Expr* Lookup::named_local(Local* local, Span span)
{
    Expr* made = local_ref(local, span);
    if (!body_.null_tests.is_non_null(local)) {
        return made;
    }
    TypeRef const option = resolve(local->type);
    return call_builtin(builtin_method(*environment_.builtins.option, "unwrap"), {made},
                        option->arguments[0], span);
}

Expr* Lookup::symbol_value(Symbol const& symbol, ast::Name name, TypeRef expected)
{
    record_symbol(environment_, name.span, symbol);
    switch (symbol.kind) {
    case SymbolKind::functions:
        return parts_.function_values.function_value(*symbol.functions, name.span, expected);
    case SymbolKind::global: {
        check_global(environment_, *symbol.global);
        if (!symbol.global->type) {
            return fail(Diagnostic{Code::S2002, name.span,
                                   fmt::format("the value of `{}` depends on itself", name.text)}
                            .at(symbol.span, "declared here"));
        }
        auto* made = node<GlobalRef>(ExprKind::global, name.span, symbol.global->type);
        made->global = symbol.global;
        return made;
    }
    case SymbolKind::actor:
        if (symbol.actor->grain && symbol.actor->parameters.empty()) {
            return parts_.spawning.grain_reference({symbol, {}}, {}, name.span, false);
        }
        return fail(Diagnostic{Code::S2001, name.span,
                               fmt::format("`{}` is an actor, not a value", name.text)}
                        .suggest(fmt::format("start one with `spawn {}`", name.text)));
    case SymbolKind::module:
        return fail(Diagnostic{Code::S2001, name.span,
                               fmt::format("`{}` is a module, not a value", name.text)});
    default:
        return fail(Diagnostic{Code::S2001, name.span,
                               fmt::format("`{}` is a type, not a value", name.text)});
    }
}

Symbol Lookup::path_symbol(ast::Expr const* expression, std::string_view following)
{
    if (auto const* name = ast::get_if<ast::NameExpr>(expression)) {
        Symbol const found = find_local(name->name.text)
                                 ? Symbol{}
                                 : body_.context.scope->find_before(name->name.text, following);
        record_symbol(environment_, name->span, found);
        return found;
    }
    if (auto const* member = ast::get_if<ast::Member>(expression)) {
        Symbol const base = path_symbol(member->base, member->name.text);
        record_qualifier(environment_, member->name.span, base);
        if (base.kind == SymbolKind::module) {
            Symbol const found = base.module->find_own(member->name.text);
            record_symbol(environment_, member->name.span, found);
            return found;
        }
    }
    return {};
}

TypeRef Lookup::with_open_arguments(Symbol const& symbol, Span span)
{
    std::vector<TypeRef> arguments;
    for (std::size_t at = 0; at < symbol.type_parameters(); ++at) {
        arguments.push_back(any(span));
    }
    return types().apply(symbol, std::move(arguments), span);
}

TypeRef Lookup::path_type(ast::Expr const* expression)
{
    if (auto const* name = ast::get_if<ast::NameExpr>(expression)) {
        if (find_local(name->name.text)) {
            return nullptr;
        }
        Symbol const symbol = body_.context.scope->find(name->name.text);
        if (symbol.kind == SymbolKind::actor || symbol.kind == SymbolKind::supervisor ||
            symbol.kind == SymbolKind::trait || (symbol && !symbol.is_type())) {
            return nullptr;
        }
        std::size_t wanted = symbol.type_parameters();
        if (!symbol && (name->name.text == "Map" || name->name.text == "Vec" ||
                        name->name.text == "List" || name->name.text == "Array" ||
                        name->name.text == "OwnedSlice" || name->name.text == "HashSet" ||
                        name->name.text == "Queue" || name->name.text == "Stack" ||
                        name->name.text == "BTreeMap" || name->name.text == "BinaryHeap")) {
            wanted = name->name.text.ends_with("Map") ? 2 : 1;
        }
        // In `Set.new()`, the type arguments are inferred from the context.
        std::vector<TypeRef> arguments;
        for (std::size_t at = 0; at < wanted; ++at) {
            arguments.push_back(any(expression->span));
        }
        return types().find_named(name->name.text, arguments, name->span);
    }
    if (expression->kind == ast::ExprKind::index) {
        ast::Expr const* written = ast::as<ast::Index>(*expression).base;
        auto const* base = ast::get_if<ast::NameExpr>(written);
        bool const named = base ? !find_local(base->name.text) : path_symbol(written).is_type();
        return named ? types().from_expression(expression) : nullptr;
    }
    if (expression->kind == ast::ExprKind::member) {
        Symbol const symbol = path_symbol(expression);
        if (symbol.is_type() && symbol.kind != SymbolKind::actor &&
            symbol.kind != SymbolKind::supervisor && symbol.kind != SymbolKind::trait) {
            return with_open_arguments(symbol, expression->span);
        }
    }
    return nullptr;
}

} // namespace janus::semantics
