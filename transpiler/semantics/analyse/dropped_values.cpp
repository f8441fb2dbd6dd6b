#include "semantics/analyse/dropped_values.hpp"

#include "semantics/analyse/side_effects.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <unordered_set>

namespace janus::semantics {

namespace {

using DropPlace = DroppedValue::Place;

/// Finds out whether a value of some type is an error, or may hold one at any depth.
class ErrorSearch {
public:
    explicit ErrorSearch(Builtins const& builtins) : builtins_(builtins) {}

    bool finds_error(TypeRef type)
    {
        if (!type || !seen_.insert(type).second || !holds_its_arguments(type))
            return false;
        if (type->kind == TypeKind::result || is_error_type(type))
            return true;
        auto const in_field = [this](Field const& field) { return finds_error(field.type); };
        auto const in_case = [&](Case const& case_) {
            return std::ranges::any_of(case_.fields, in_field);
        };
        return std::ranges::any_of(held_types(type),
                                   [this](TypeRef part) { return finds_error(part); }) ||
               (type->structure && std::ranges::any_of(type->structure->fields, in_field)) ||
               (type->variants && std::ranges::any_of(type->variants->cases, in_case));
    }

private:
    /// A function or a handle only mentions the types of values that are kept elsewhere.
    bool holds_its_arguments(TypeRef type) const
    {
        if (type->kind != TypeKind::structure)
            return type->kind != TypeKind::function && type->kind != TypeKind::dyn;
        return type->structure != builtins_.reply && type->structure != builtins_.channel &&
               type->structure != builtins_.actor_ref;
    }

    Builtins const& builtins_;
    std::unordered_set<TypeRef> seen_;
};

/// Returns the type of the part of a dropped value that no other code will see.
TypeRef lost_type(Expr const& value)
{
    if (value.kind == ExprKind::convert && as<Convert>(value).conversion == Conversion::ok)
        return as<Convert>(value).operand->type;
    if (value.kind == ExprKind::call && !as<Call>(value).function->error_matters)
        return nullptr;
    if (value.kind != ExprKind::spawn_task)
        return value.type;
    auto const& task = as<SpawnTask>(value);
    TypeRef const result = value.type->arguments[0];
    // A nursery passes on the failure of its task.
    if (task.nursery)
        return result->kind == TypeKind::result ? result->arguments[0] : result;
    return task.closure->kind == ExprKind::closure
               ? lost_type(*as<Closure>(*task.closure).function->body)
               : result;
}

Diagnostic lost_error(DroppedValue const& dropped)
{
    Expr const& value = *dropped.value;
    auto const warning = [&](std::string message, std::string help) {
        return Diagnostic{Code::W0008, value.span, std::move(message)}.suggest(std::move(help));
    };
    if (dropped.place == DropPlace::binding)
        return warning(
            fmt::format("`{}` may hold an error, but it is never used", dropped.local->name),
            "handle the error, or write `_ = …` to ignore it");
    if (dropped.place == DropPlace::with_step)
        return warning("the error of this step is ignored, because the `with` has no `else`",
                       "add `else |e| …` to the `with`");
    if (dropped.place == DropPlace::closing)
        return warning("the error of closing this resource is ignored",
                       "bind it with `let`, and close it with `defer … catch |e| …`");
    if (is_error_type(value.type))
        return warning("this error is dropped", "write `fail` before it to fail with it");
    if (value.kind == ExprKind::spawn_task)
        return warning("the error of this task is ignored", "keep the task and `await` it");
    if (value.type->kind != TypeKind::result)
        return warning(
            fmt::format("this `{}` may contain an error, which is ignored", to_string(value.type)),
            "take the value apart and handle the error, or write `_ = …` to ignore it");
    // `d.ask(.Open) catch …` of a `Reply[T ! E]`: what was asked may have failed as well.
    if (value.kind == ExprKind::catch_ || value.kind == ExprKind::propagate)
        return warning("what this gives may be an error itself, which is ignored",
                       "look at both: `match … { Ok(Ok(v)) => …, Ok(Err(e)) => …, Err(e) => … }`");
    return warning("the error of this call is ignored",
                   "handle it with `catch`, or pass it on with `?`");
}

/// Whether the expression has a value at all. `x?.f()` of a function without a result has none.
bool has_value(Expr const& expression)
{
    TypeRef const type =
        expression.kind == ExprKind::option_chain ? expression.type->arguments[0] : expression.type;
    return type->kind != TypeKind::void_ && type->kind != TypeKind::never;
}

bool is_dropped(DroppedValue const& dropped)
{
    return !(dropped.local && dropped.local->used) && has_value(*dropped.value);
}

Diagnostic unused_value(Expr const& value)
{
    bool const compares = value.kind == ExprKind::binary && as<Binary>(value).op == BinaryOp::equal;
    char const* const help = compares ? "to assign, write `=`"
                             : value.kind == ExprKind::function_reference
                                 ? "to call the function, write `(…)` after its name"
                                 : "use the value, or remove the expression";
    return Diagnostic{
        Code::W0024, value.span,
        fmt::format("this `{}` is not used, and computing it has no effect", to_string(value.type))}
        .suggest(help);
}

} // namespace

bool may_hold_error(Builtins const& builtins, TypeRef type)
{
    return ErrorSearch(builtins).finds_error(type);
}

std::unordered_map<Expr const*, TypeRef> dropped_generic_values(Environment const& environment)
{
    std::unordered_map<Expr const*, TypeRef> found;
    for (DroppedValue const& dropped : environment.dropped_values) {
        TypeRef const type = is_dropped(dropped) ? lost_type(*dropped.value) : nullptr;
        if (type && type->open && !may_hold_error(environment.builtins, type))
            found.emplace(dropped.value, type);
    }
    return found;
}

void warn_of_dropped_values(Environment& environment)
{
    // The search for effects walks whole bodies, which are incomplete after an error.
    bool const is_complete = !environment.diagnostics.has_errors();
    for (DroppedValue const& dropped : environment.dropped_values) {
        Expr& value = *dropped.value;
        if (!is_dropped(dropped))
            continue;
        if (may_hold_error(environment.builtins, lost_type(value))) {
            Diagnostic problem = lost_error(dropped);
            if (environment.options.strict)
                problem.severity = diagnostics::Severity::error;
            environment.report(std::move(problem));
        } else if (is_complete && dropped.place == DropPlace::statement &&
                   !may_have_effects(environment.builtins, value)) {
            environment.report(unused_value(value));
        }
    }
}

} // namespace janus::semantics
