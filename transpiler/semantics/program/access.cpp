// Computes the paths of places, and combines the summaries of code.

#include "semantics/program/access.hpp"

#include "semantics/program/places.hpp"

#include <algorithm>

namespace janus::semantics {

std::string_view Path::variable_name() const
{
    return local ? local->name : global ? global->name : "a list";
}

bool Path::has(PathStep::Kind kind, std::size_t from) const
{
    for (std::size_t at = from; at < steps.size(); ++at) {
        if (steps[at].kind == kind) {
            return true;
        }
    }
    return false;
}

bool Path::is_fixed() const
{
    return std::ranges::all_of(
        steps, [](PathStep const& step) { return step.kind == PathStep::Kind::fixed; });
}

std::optional<Path> Path::after_view() const
{
    for (std::size_t at = steps.size(); at-- > 0;) {
        if (steps[at].kind != PathStep::Kind::view) {
            continue;
        }
        Path rest{nullptr, nullptr, type_after(at), {}};
        rest.steps.assign(steps.begin() + static_cast<std::ptrdiff_t>(at), steps.end());
        if (rest.type->kind == TypeKind::slice) {
            // Copies of a list do not share the elements that a slice views.
            rest.steps.front().kind = PathStep::Kind::removable;
        } else {
            rest.type = steps[at].type;
            rest.steps.erase(rest.steps.begin());
        }
        return rest;
    }
    return std::nullopt;
}

static PathStep step_to(Expr const& part, Expr const& whole)
{
    using Kind = PathStep::Kind;
    switch (part.kind) {
    case ExprKind::field: {
        Field const* const field = as<FieldAccess>(part).field;
        Kind const unboxed = as<FieldAccess>(part).case_ ? Kind::removable : Kind::fixed;
        return {field->boxed ? Kind::shared : unboxed, part.type, field};
    }
    case ExprKind::tuple_element:
        return {Kind::fixed, part.type, nullptr, as<TupleElement>(part).index};
    case ExprKind::index:
        return {whole.type->kind == TypeKind::array   ? Kind::fixed
                : whole.type->kind == TypeKind::slice ? Kind::view
                                                      : Kind::shared,
                part.type};
    default:
        return {Kind::removable, part.type};
    }
}

std::optional<Path> path_of(Expr const& place)
{
    if (place.kind == ExprKind::global) {
        return Path{nullptr, as<GlobalRef>(place).global, place.type, {}};
    }
    if (place.kind == ExprKind::local) {
        Local* const local = as<LocalRef>(place).local;
        return local->stands_for ? path_of(*local->stands_for)
                                 : Path{local, nullptr, local->type, {}};
    }
    Expr const* const whole = whole_of(place);
    if (!whole) {
        return std::nullopt;
    }
    std::optional<Path> path = path_of(*whole);
    // Even if a call has returned the slice, its elements belong to some list.
    if (!path && whole->type->kind == TypeKind::slice) {
        path = Path{nullptr, nullptr, whole->type, {}};
    }
    if (path) {
        path->steps.push_back(step_to(place, *whole));
    }
    return path;
}

void Accesses::add_flags(Accesses const& other)
{
    calls_values = calls_values || other.calls_values;
    calls_impls = calls_impls || other.calls_impls;
    calls_generic_impls = calls_generic_impls || other.calls_generic_impls;
    waits = waits || other.waits;
    resets_actor = resets_actor || other.resets_actor;
    effects.add(other.effects);
}

void Accesses::add(Accesses const& other)
{
    add_flags(other);
    places.insert(other.places.begin(), other.places.end());
}

} // namespace janus::semantics
