#include "semantics/advice/misspelt_cases.hpp"

#include <fmt/format.h>

#include <optional>

namespace janus::semantics {

Names case_names(TypeRef type)
{
    if (type->kind == TypeKind::option) {
        return {"Some", "None"};
    }
    if (type->kind == TypeKind::result) {
        return {"Ok", "Err"};
    }
    Names names;
    if (type->kind == TypeKind::variants) {
        for (Case const& case_ : type->variants->cases) {
            names.push_back(case_.name);
        }
    }
    return names;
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
                Diagnostic{
                    Code::W0013, local.span,
                    fmt::format("this pattern binds a new variable `{}`, so it matches every value",
                                local.name)}
                    .at(*hidden, "it is not compared with this declaration")
                    .suggest(
                        fmt::format("compare in a guard: `value when value == {}`", local.name)));
        }
        return;
    }
    Diagnostic problem{
        Code::W0013, local.span,
        fmt::format("`{}` is not a case or a constant, so it matches every value", local.name)};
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
