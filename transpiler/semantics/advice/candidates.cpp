// Finds the declared names that a programmer may have meant.

#include "semantics/advice/candidates.hpp"

#include "semantics/environment/library.hpp"
#include "semantics/program/report.hpp"

#include <algorithm>
#include <array>

namespace janus::semantics {

// -- unknown names

// This is well above the number of errors shown, because errors on unfinished lines are dropped.
constexpr std::size_t max_searches_per_file = 5 * Diagnostics::max_errors_per_file;

/// Intrinsics that have no symbol, and keywords, because a misspelt keyword is parsed as a call.
constexpr auto callable_words = std::to_array<std::string_view>(
    {"print",    "println", "eprint",  "eprintln", "assert", "min",    "max",   "abs",   "Some",
     "Ok",       "Err",     "channel", "whereis",  "spawn",  "return", "while", "match", "break",
     "continue", "unless",  "defer",   "await",    "func",   "struct", "enum"});

/// The traits with which Rust overloads operators.
constexpr auto operator_traits =
    std::to_array<std::string_view>({"Add", "Sub", "Mul", "Div", "Rem", "Neg", "AddAssign",
                                     "SubAssign", "MulAssign", "DivAssign", "Index", "IndexMut"});

static bool is_callable(Symbol const& symbol)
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
static Names methods_without_declaration(Environment const& environment, TypeRef type)
{
    Builtins const& known = environment.builtins;
    if (type->kind != TypeKind::structure) {
        return {};
    }
    if (type->structure == known.actor_ref) {
        return {"send", "try_send", "ask", "send_after", "deactivate"};
    }
    if (type->structure == known.grain_ref) {
        return {"post", "enlist", "send", "try_send", "ask", "send_after", "deactivate"};
    }
    if (type->structure == known.reply) {
        return {"send", "fail", "ok"};
    }
    if (type->structure == known.nursery) {
        return {"spawn"};
    }
    return {};
}

bool deserves_suggestion(Environment& environment, Diagnostic const& problem)
{
    std::set<std::uint32_t>& first = environment.first_undefined_names[problem.span.file];
    first.insert(problem.span.begin);
    if (first.size() > max_searches_per_file) {
        first.erase(std::prev(first.end()));
    }
    return first.contains(problem.span.begin);
}

std::string_view advice_for_type(std::string_view name)
{
    bool const is_list = name == "List" || name == "Vec" || name == "Array" || name == "OwnedSlice";
    return is_list ? "write the type of a list as `[T]`, and an empty list as `[]`" : "";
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

Names time_units(Environment const& environment)
{
    constexpr std::string_view prefix = "Duration.";
    Names units;
    for (auto const& [name, overloads] : environment.prelude.functions) {
        if (name.starts_with(prefix)) {
            units.push_back(name.substr(prefix.size()));
        }
    }
    std::ranges::sort(units);
    return units;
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
    if (is_integer(type)) {
        std::ranges::copy(time_units(environment), std::back_inserter(names));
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
    if (unknown && std::ranges::count(operator_traits, name.text) != 0) {
        report.suggest("operators cannot be overloaded; write a method such as `add` in "
                       "`impl Type { … }`, or the bound `Numeric` to accept any number");
    } else if (unknown && deserves_suggestion(environment, report)) {
        suggest_nearest(report, name.text, names_where(scope, [](Symbol const& symbol) {
                            return symbol.kind == SymbolKind::trait;
                        }));
    }
    environment.report(std::move(report));
}

// -- misspelt cases

Names case_names(TypeRef type)
{
    if (type->kind == TypeKind::option) {
        return {"Some", "null"};
    }
    if (type->kind == TypeKind::result) {
        return {"Ok", "Err"};
    }
    return type->kind == TypeKind::variants ? item_names(type->variants->cases) : Names{};
}

bool is_misspelt_case(std::string_view name, TypeRef scrutinee)
{
    return begins_like_type(name) && !nearest_name(name, case_names(scrutinee)).empty();
}

/// Returns the declaration of a value that the variable hides and could be compared with.
static std::optional<Span> hidden_value(PatternVariable const& variable)
{
    Local const& local = *variable.local;
    if (Local const* const hidden = variable.hidden) {
        bool const is_comparable =
            hidden->type == local.type && !hidden->mutable_ && !is_error_type(local.type);
        return is_comparable ? std::optional(hidden->span) : std::nullopt;
    }
    Symbol const known = variable.scope->find(local.name);
    return known.kind == SymbolKind::global ? std::optional(known.span) : std::nullopt;
}

void warn_of_mistaken_variable(Environment& environment, PatternVariable const& variable)
{
    Local const& local = *variable.local;
    if (local.used || local.type->kind == TypeKind::error ||
        variable.scope->is_poisoned(local.name)) {
        return;
    }
    if (std::optional<Span> const hidden = hidden_value(variable)) {
        // A `let (A, B) = …` of a module declares the names that it seems to hide.
        if (*hidden != local.span) {
            environment.report(
                diagnostic(Code::W0013, local.span,
                           "this pattern binds a new variable `{}`, so it matches every value",
                           local.name)
                    .at(*hidden, "it is not compared with this declaration")
                    .suggest(
                        fmt::format("compare in a guard: `value when value == {}`", local.name)));
        }
        return;
    }
    auto problem =
        diagnostic(Code::W0013, local.span,
                   "`{}` is not a case or a constant, so it matches every value", local.name);
    bool const resembles_case = local.type->kind == TypeKind::variants &&
                                suggest_nearest(problem, local.name, case_names(local.type));
    if (!resembles_case) {
        problem.suggest("correct the name, or write `_` to match every value");
    }
    if (resembles_case || begins_like_type(local.name)) {
        environment.report(std::move(problem));
    }
}

} // namespace janus::semantics
