// Searches the parts of a type for missing zero values and for defaults.

#include "semantics/environment/zero_values.hpp"

#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>

namespace janus::semantics {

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

} // namespace janus::semantics
