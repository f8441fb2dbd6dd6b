// Searches the parts of a key type for values whose encoding disagrees with `==`.

#include "semantics/environment/grain_keys.hpp"

#include "semantics/environment/traits.hpp"
#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>

namespace janus::semantics {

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

std::optional<std::string> why_not_table_key(Environment& environment, TypeRef type)
{
    return find_rejected_part(environment.types, type, [&](ValuePart part) -> PartVerdict {
        using enum TypeKind;
        TypeKind const kind = part.type->kind;
        if (kind <= character || kind == parameter || kind == error ||
            is_library_type(part.type, {"Bytes", "Duration", "String", "Timestamp"})) {
            return AcceptPart{};
        }
        if (kind != tuple && kind != unique) {
            return RejectPart{fmt::format("the store cannot sort `{}`", to_string(part.type))};
        }
        if (own_operation(environment, part.type, environment.builtins.ord) ||
            own_operation(environment, part.type, environment.builtins.eq)) {
            return RejectPart{fmt::format(
                "`{}` has its own comparison, which the store cannot call", to_string(part.type))};
        }
        return InspectPart{};
    });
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
