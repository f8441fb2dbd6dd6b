#include "semantics/advice/candidates.hpp"

#include "semantics/environment/library.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace janus::semantics {

namespace {

// This is well above the number of errors shown, because errors on unfinished lines are dropped.
constexpr std::size_t max_searches_per_file = 5 * diagnostics::Diagnostics::max_errors_per_file;

/// Intrinsics that have no symbol, and keywords, because a misspelt keyword is parsed as a call.
constexpr auto callable_words = std::to_array<std::string_view>(
    {"print",    "println", "eprint", "eprintln", "print_int", "assert",  "min",      "max",
     "abs",      "Some",    "Ok",     "Err",      "channel",   "whereis", "send",     "send_after",
     "try_send", "spawn",   "return", "while",    "match",     "break",   "continue", "unless",
     "defer",    "await",   "func",   "struct",   "enum"});

bool is_callable(Symbol const& symbol)
{
    switch (symbol.kind) {
    case SymbolKind::functions:
        return true;
    case SymbolKind::alias:
        return symbol.alias->syntax->unique;
    case SymbolKind::actor:
        return symbol.actor->grain;
    case SymbolKind::global:
        return symbol.global->type && symbol.global->type->kind == TypeKind::function;
    default:
        return false;
    }
}

/// Returns the methods of built-in types that the prelude does not declare.
Names methods_without_declaration(Environment const& environment, TypeRef type)
{
    Builtins const& known = environment.builtins;
    if (type->kind != TypeKind::structure) {
        return {};
    }
    if (type->structure == known.actor_ref) {
        return {"send", "try_send", "ask", "send_after", "deactivate"};
    }
    if (type->structure == known.grain_ref) {
        return {"post", "send", "try_send", "ask", "send_after", "deactivate"};
    }
    if (type->structure == known.reply) {
        return {"send", "fail", "ok"};
    }
    if (type->structure == known.nursery) {
        return {"spawn"};
    }
    return {};
}

} // namespace

bool deserves_suggestion(Environment& environment, Diagnostic const& problem)
{
    std::set<std::uint32_t>& first = environment.first_undefined_names[problem.span.file];
    first.insert(problem.span.begin);
    if (first.size() > max_searches_per_file) {
        first.erase(std::prev(first.end()));
    }
    return first.contains(problem.span.begin);
}

bool begins_like_type(std::string_view name)
{
    return name.front() >= 'A' && name.front() <= 'Z';
}

Names callable_names(ModuleScope const& scope)
{
    Names names = names_where(scope, is_callable);
    names.insert(names.end(), callable_words.begin(), callable_words.end());
    return names;
}

bool is_callable_name(ModuleScope const& scope, std::string_view name)
{
    return is_callable(scope.find(name)) || std::ranges::count(callable_words, name) != 0;
}

Names value_names(ModuleScope const& scope, std::string_view wanted)
{
    bool const like_type = begins_like_type(wanted);
    Names names =
        names_where(scope, [&](Symbol const& symbol) { return like_type || !symbol.is_type(); });
    names.insert(names.end(), {"true", "false", "null", "cluster"});
    if (like_type) {
        names.push_back("Error");
    }
    for (std::string_view const path : library_paths()) {
        names.push_back(library_of(path));
    }
    return names;
}

Names member_names(Environment& environment, TypeRef type)
{
    Names names = methods_without_declaration(environment, type);
    if (type->kind == TypeKind::structure) {
        for (Field const& field : type->structure->fields) {
            names.push_back(field.name);
        }
    }
    for (Function const* method : methods_of(environment, type, {})) {
        if (!method->is_static) {
            names.push_back(method->name);
        }
    }
    names.push_back("to_string");
    return names;
}

void report_no_trait(Environment& environment, ModuleScope const& scope, ast::Type const& written,
                     std::string_view problem)
{
    auto const* named = ast::get_if<ast::NamedType>(&written);
    ast::Name const name = named ? named->path.back() : ast::Name{};
    if (name && scope.is_poisoned(name.text)) {
        return;
    }
    bool const unknown = name && !scope.find(name.text);
    Diagnostic report{Code::S0003, written.span,
                      unknown ? fmt::format("undefined trait `{}`", name.text)
                              : std::string(problem)};
    if (unknown && deserves_suggestion(environment, report)) {
        suggest_nearest(report, name.text, names_where(scope, [](Symbol const& symbol) {
                            return symbol.kind == SymbolKind::trait;
                        }));
    }
    environment.report(std::move(report));
}

Names parameter_names(std::vector<Local*> const& parameters)
{
    Names names;
    for (Local const* parameter : parameters) {
        names.push_back(parameter->name);
    }
    return names;
}

} // namespace janus::semantics
