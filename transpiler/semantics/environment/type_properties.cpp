// Searches the parts of a type for missing zero values, for errors and for ambiguous keys.

#include "semantics/environment/type_properties.hpp"

#include "semantics/environment/traits.hpp"
#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>

namespace janus::semantics {

// -- zero values

/// The structs that enclose the current type. They stop the recursion in a struct that contains
/// itself, which `find_recursive_types` reports.
using Around = std::vector<Struct const*>;

static PartVerdict zero_value_rule(ValuePart part)
{
    TypeRef type = part.type;
    if (part.field && part.field->initial) {
        return AcceptPart{};
    }
    // The zero value of a result is a success, so its error type does not matter.
    while (type->kind == TypeKind::result) {
        type = type->arguments[0];
    }
    // The first case of an enum is not chosen silently.
    bool const has_none = type->kind == TypeKind::variants || type->kind == TypeKind::one_of ||
                          type->kind == TypeKind::function || type->kind == TypeKind::dyn ||
                          is_library_type(type, {"Nursery", "Reply", "Task"});
    if (has_none) {
        return RejectPart{fmt::format("`{}` has no zero value", to_string(type))};
    }
    bool const is_made_of_parts = type->kind == TypeKind::tuple || type->kind == TypeKind::array ||
                                  type->kind == TypeKind::unique ||
                                  (type->structure && !type->structure->builtin);
    return is_made_of_parts && type == part.type ? PartVerdict{InspectPart{}} : AcceptPart{};
}

static void add_defaults(TypeRef type, Around& around, std::vector<Expr*>& found)
{
    bool const structure = type->kind == TypeKind::structure;
    if (starts_empty(type) || type->kind == TypeKind::function ||
        (structure && std::ranges::count(around, type->structure) != 0)) {
        return;
    }
    if (structure) {
        around.push_back(type->structure);
        for (Field const& field : type->structure->fields) {
            if (field.initial) {
                found.push_back(field.initial);
            } else if (field.type) {
                add_defaults(field.type, around, found);
            }
        }
    }
    for (TypeRef part : type->arguments) {
        add_defaults(part, around, found);
    }
    if (structure) {
        around.pop_back();
    }
}

std::optional<std::string> why_no_zero_value(TypeTable& types, TypeRef type)
{
    return find_rejected_part(types, type, zero_value_rule);
}

std::vector<Expr*> defaults_in_zero(TypeRef type)
{
    std::vector<Expr*> found;
    Around around;
    add_defaults(type, around, found);
    return found;
}

// -- lost errors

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

// -- keys of grains

static bool has_own_order(Environment& environment, TypeRef type)
{
    auto const reject_own_order = [&](ValuePart part) -> PartVerdict {
        if (own_operation(environment, part.type, environment.builtins.ord) ||
            derived_order(environment, part.type)) {
            return RejectPart{"has its own `compare`"};
        }
        return InspectPart{};
    };
    return find_rejected_part(environment.types, type, reject_own_order).has_value();
}

/// Returns an empty string if the type is as good a key as its parts are.
static std::string_view ambiguity_of(Environment& environment, TypeRef type)
{
    if (is_float(type)) {
        return "has 0.0 and -0.0, which are equal but would name two grains; use an integer";
    }
    if (is_library_type(type, {"Set", "HashMap", "PriorityQueue"})) {
        return "would name another grain for each order of insertion; use a sorted list";
    }
    if (is_library_type(type, {"SortedMap"}) && has_own_order(environment, type->arguments[0])) {
        return "uses a `compare` of this program, which the store cannot call; use a sorted list";
    }
    if (is_library_type(type, {"JsonValue"})) {
        return "would name another grain for each order of its members; decode it into a struct";
    }
    if (type->kind == TypeKind::open_error || type->variants == environment.builtins.ask_error) {
        return "may hold errors of two types that would name one grain; use one error type";
    }
    if (own_operation(environment, type, environment.builtins.eq)) {
        return "has its own `eq`, which the store cannot call; use the values that `eq` compares";
    }
    return {};
}

std::optional<std::string> why_key_is_ambiguous(Environment& environment, TypeRef type)
{
    return find_rejected_part(environment.types, type, [&](ValuePart part) -> PartVerdict {
        if (is_handle(part.type) || part.type->kind == TypeKind::function) {
            return AcceptPart{}; // The type arguments are not a part of the value.
        }
        if (std::string_view const reason = ambiguity_of(environment, part.type); !reason.empty()) {
            return RejectPart{fmt::format("`{}` {}", to_string(part.type), reason)};
        }
        return InspectPart{};
    });
}

} // namespace janus::semantics
