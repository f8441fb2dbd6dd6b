// Finds the part of a dropped value that is lost, and searches its type for errors.

#include "semantics/environment/lost_errors.hpp"

namespace janus::semantics {

namespace {

/// Finds out whether a value of some type is an error, or may hold one at any depth.
class ErrorSearch {
public:
    explicit ErrorSearch(Builtins const& builtins) : builtins_(builtins) {}

    bool finds_error(TypeRef type)
    {
        if (!type || !seen_.insert(type).second || !holds_its_arguments(type)) {
            return false;
        }
        if (type->kind == TypeKind::result || is_error_type(type)) {
            return true;
        }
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
        if (type->kind != TypeKind::structure) {
            return type->kind != TypeKind::function && type->kind != TypeKind::dyn;
        }
        return type->structure != builtins_.reply && type->structure != builtins_.channel &&
               type->structure != builtins_.actor_ref && type->structure != builtins_.grain_ref;
    }

    Builtins const& builtins_;
    std::unordered_set<TypeRef> seen_;
};

/// Returns whether the expression has a value. `x?.f()` has none if `f` has no result.
bool has_value(Expr const& expression)
{
    TypeRef const type =
        expression.kind == ExprKind::option_chain ? expression.type->arguments[0] : expression.type;
    return type->kind != TypeKind::void_ && type->kind != TypeKind::never;
}

} // namespace

bool is_dropped(DroppedValue const& dropped)
{
    return !(dropped.local && dropped.local->used) && has_value(*dropped.value);
}

TypeRef lost_type(Expr const& value)
{
    if (value.kind == ExprKind::convert && as<Convert>(value).conversion == Conversion::ok) {
        return as<Convert>(value).operand->type;
    }
    if (value.kind == ExprKind::call) {
        // The element that `remove` or `pop` returns is meant to be discarded, even if it is an
        // error.
        Function const& callee = *as<Call>(value).function;
        if (!callee.error_matters || (callee.kind == FunctionKind::builtin && callee.mutates_self &&
                                      value.type->kind == TypeKind::option)) {
            return nullptr;
        }
    }
    if (value.kind != ExprKind::spawn_task) {
        return value.type;
    }
    auto const& task = as<SpawnTask>(value);
    TypeRef const result = value.type->arguments[0];
    // A nursery passes on the failure of its task.
    if (task.nursery) {
        return result->kind == TypeKind::result ? result->arguments[0] : result;
    }
    return task.closure->kind == ExprKind::closure
               ? lost_type(*as<Closure>(*task.closure).function->body)
               : result;
}

bool may_hold_error(Builtins const& builtins, TypeRef type)
{
    return ErrorSearch(builtins).finds_error(type);
}

std::unordered_map<Expr const*, TypeRef> dropped_generic_values(Builtins const& builtins,
                                                                std::span<DroppedValue const> all)
{
    std::unordered_map<Expr const*, TypeRef> found;
    for (DroppedValue const& dropped : all) {
        TypeRef const type = is_dropped(dropped) ? lost_type(*dropped.value) : nullptr;
        if (type && type->open && !may_hold_error(builtins, type)) {
            found.emplace(dropped.value, type);
        }
    }
    return found;
}

} // namespace janus::semantics
