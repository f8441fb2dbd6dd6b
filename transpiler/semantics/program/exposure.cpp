#include "semantics/program/exposure.hpp"

#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

namespace {

bool matches_any_value(Pattern const* pattern)
{
    return pattern == nullptr || pattern->kind == PatternKind::wildcard ||
           (pattern->kind == PatternKind::binding && !as<BindingPattern>(*pattern).inner);
}

/// Returns whether the arm has no guard and tests none of the fields of its cases.
bool takes_all_of_its_cases(Arm const& arm)
{
    return !arm.guard &&
           (matches_any_value(arm.pattern) ||
            (arm.pattern->kind == PatternKind::case_ &&
             std::ranges::all_of(as<CasePattern>(*arm.pattern).elements, matches_any_value)));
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
        if (takes_all_of_its_cases(arm)) {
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
