#include "semantics/program/exposure.hpp"

#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

namespace {

bool matches_any_value(Pattern const* pattern)
{
    return pattern == nullptr || pattern->kind == PatternKind::wildcard ||
           (pattern->kind == PatternKind::binding && !as<BindingPattern>(*pattern).inner);
}

/// Returns whether the pattern matches every message of this case.
bool matches_whole_case(Pattern const* pattern, Case const& message)
{
    if (matches_any_value(pattern)) {
        return true;
    }
    if (pattern->kind == PatternKind::binding) {
        return matches_whole_case(as<BindingPattern>(*pattern).inner, message);
    }
    if (pattern->kind == PatternKind::either) {
        return std::ranges::any_of(as<ManyPattern>(*pattern).elements, [&](Pattern const* one) {
            return matches_whole_case(one, message);
        });
    }
    return pattern->kind == PatternKind::case_ && as<CasePattern>(*pattern).case_ == &message &&
           std::ranges::all_of(as<CasePattern>(*pattern).elements, matches_any_value);
}

} // namespace

bool is_caller(TypeRef type)
{
    return is_library_type(type, {"Caller"});
}

bool has_literals(TypeRef type)
{
    return type->kind == TypeKind::structure && (!type->structure->builtin || is_caller(type));
}

std::vector<Arm const*> arms_reached_by(Actor const& actor, Case const& message)
{
    std::vector<Arm const*> reached;
    for (Arm const& arm : actor.arms) {
        if (std::ranges::count(arm.cases, &message) == 0) {
            continue;
        }
        reached.push_back(&arm);
        if (!arm.guard && matches_whole_case(arm.pattern, message)) {
            break;
        }
    }
    return reached;
}

bool serves_view(Actor const& actor, Arm const& arm)
{
    return std::ranges::any_of(actor.exposed, [&](ExposedCase const& one) {
        return one.is_view && std::ranges::count(arms_reached_by(actor, *one.message), &arm) != 0;
    });
}

} // namespace janus::semantics
