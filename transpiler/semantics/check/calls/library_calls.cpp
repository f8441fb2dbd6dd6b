#include "semantics/check/calls/library_calls.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/environment/library.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

std::string LibraryCalls::library_named(ast::Expr const* path)
{
    ast::Expr const* root = path;
    while (auto const* member = ast::get_if<ast::Member>(root)) {
        root = member->base;
    }
    auto const* first = ast::get_if<ast::NameExpr>(root);
    if (!first || find_local(first->name.text)) {
        return {};
    }
    if (body_.context.scope->find(first->name.text)) {
        Symbol const symbol = parts_.lookup.path_symbol(path);
        return symbol.kind == SymbolKind::module ? std::string(symbol.module->library) : "";
    }
    std::string text;
    for (; path != root; path = ast::as<ast::Member>(*path).base) {
        text = fmt::format("/{}{}", ast::as<ast::Member>(*path).name.text, text);
    }
    return std::string(library_of(std::string(first->name.text) + text));
}

Expr* LibraryCalls::library_value(std::string_view library, ast::Name name, Span span,
                                  TypeRef expected)
{
    if (library.empty()) {
        return nullptr;
    }
    auto const found =
        environment_.prelude.functions.find(fmt::format("{}.{}", library, name.text));
    if (found == environment_.prelude.functions.end()) {
        Symbol const type = library_scope(environment_, library).find_own(name.text);
        return type ? nullptr : not_in_library(library, name, Code::S0001);
    }
    if (!found->second.front()->property) {
        return parts_.function_values.function_value(found->second, span, expected);
    }
    return parts_.function_calls.call_function(*found->second.front(), {nullptr, {}, span}, nullptr,
                                               {});
}

Expr* LibraryCalls::not_in_cluster(ast::Name name)
{
    std::string const text{name.text};
    Diagnostic problem{Code::S0002, name.span, fmt::format("`cluster` has no function `{}`", text)};
    suggest_nearest(problem, text,
                    {"idle", "run", "ready", "tree", "sweep", "nodes", "migrate", "group"});
    return fail(std::move(problem));
}

bool LibraryCalls::names_open_error(ast::Expr const* expression)
{
    auto const* word = ast::get_if<ast::NameExpr>(expression);
    return word && (word->name.text == "Error" || word->name.text == "error") &&
           !find_local(word->name.text) && !body_.context.scope->find(word->name.text);
}

Expr* LibraryCalls::open_error(ast::Name name, ast::List<ast::Argument> arguments, Span span)
{
    auto* made = intrinsic(Intrinsic::open_error, parts_.intrinsics.values(arguments),
                           environment_.open_error(), span);
    made->text = name.text;
    return made;
}

Expr* LibraryCalls::namespace_call(ast::Call const& expression, ast::Expr const* space,
                                   ast::Name name, TypeRef expected,
                                   std::vector<TypeRef> const& type_arguments)
{
    auto const* word = ast::get_if<ast::NameExpr>(space);
    bool const free =
        word && !find_local(word->name.text) && !body_.context.scope->find(word->name.text);
    std::string const library = library_named(space);
    if (names_open_error(space)) {
        return open_error(name, expression.arguments, expression.span);
    }
    if (library == "step" && name.text == "ask") {
        return parts_.steps.ask(expression);
    }
    if (library == "log") {
        return parts_.intrinsics.log_call(name.text, expression);
    }
    bool const cluster = free && word->name.text == "cluster";
    if (cluster) {
        need_cluster(word->name.span, "`cluster`");
    }
    bool const idle = name.text == "idle";
    if (cluster && (idle || name.text == "run")) {
        if (!expression.arguments.empty()) {
            return wrong_argument_count(fmt::format("`cluster.{}`", name.text), 0,
                                        expression.arguments.size(), expression.span);
        }
        return intrinsic(idle ? Intrinsic::cluster_idle : Intrinsic::cluster_run, {},
                         scalar(TypeKind::void_), expression.span);
    }
    std::string const of = library.empty() && free ? std::string(word->name.text) : library;
    auto const found = environment_.prelude.functions.find(fmt::format("{}.{}", of, name.text));
    if (!of.empty() && found != environment_.prelude.functions.end()) {
        return parts_.function_calls.call_overloads(
            found->second, {nullptr, expression.arguments, expression.span}, expected,
            type_arguments, found->first);
    }
    if (cluster) {
        return not_in_cluster(name);
    }
    return library.empty() ? nullptr : library_call(expression, library, name, expected);
}

/// Checks a call that maps to an intrinsic or a method, such as `math.min(a, b)` or
/// `string.len(s)`.
Expr* LibraryCalls::library_call(ast::Call const& expression, std::string_view library,
                                 ast::Name name, TypeRef expected)
{
    if (library == "math" || library == "io") {
        if (Expr* made = parts_.intrinsics.intrinsic_call(expression, name.text, expected)) {
            return made;
        }
    }
    if (has_methods(library) && !expression.arguments.empty() && expression.arguments[0].value) {
        Expr* receiver = check(expression.arguments[0].value);
        if (is_error(receiver) ||
            !methods_of(environment_, resolve(receiver->type), name.text).empty()) {
            return parts_.methods.call_method(
                receiver, name, {receiver, expression.arguments.subspan(1), expression.span},
                expected);
        }
    }
    return not_in_library(library, name, Code::S0002);
}

Expr* LibraryCalls::not_in_library(std::string_view library, ast::Name name, Code code)
{
    std::vector<std::string_view> names;
    for (auto const& [known, overloads] : library_scope(environment_, library).functions) {
        names.push_back(known);
    }
    Diagnostic problem{code, name.span,
                       fmt::format("`std.{}` has no {} `{}`", library,
                                   code == Code::S0002 ? "function" : "member", name.text)};
    suggest_nearest(problem, name.text, names);
    return fail(std::move(problem));
}

} // namespace janus::semantics
