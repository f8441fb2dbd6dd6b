// Compares the paths of accesses with the path of a place, step by step.

#include "semantics/analyse/aliasing/overlap.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

namespace {

/// One way in which the path of an access may overlap the path of a place.
struct PathOverlap {
    Access::Kind kind{};
    std::size_t first = 0; // first step of the place that the access also takes
    std::size_t end = 0;   // one past the last such step
    bool diverges = false; // The access then takes a step that the place does not.
};
using OverlapTest = std::function<bool(Path const& place, PathOverlap const&)>;

bool begins_at_view(Path const& path)
{
    return !path.local && !path.global;
}

bool begins_at_reference(Path const& path)
{
    return begins_at_view(path) || (path.local && (path.local->reference || path.local->self));
}

/// Returns whether code outside of the variable's function can name the variable.
bool is_non_local(Path const& path)
{
    return path.global ? path.global->mutable_ || path.global->deferred
                       : begins_at_reference(path) || path.local->shared_cell ||
                             path.local->kind > LocalKind::parameter;
}

bool may_point_into(Path const& reference, Path const& other)
{
    return begins_at_reference(reference) &&
           (is_non_local(other) ||
            (begins_at_view(reference) && other.local && other.local->has_alias));
}

bool is_same_variable(Path const& a, Path const& b)
{
    return !begins_at_view(a) && a.local == b.local && a.global == b.global;
}

/// Compares the steps of the access from `from` on with those of the place from `first` on.
bool overlaps_at(Access const& access, std::size_t from, Path const& place, std::size_t first,
                 OverlapTest const& test)
{
    auto const& steps = access.path.steps;
    PathOverlap common{access.kind, first, first};
    for (; from < steps.size() && common.end < place.steps.size(); ++from, ++common.end) {
        PathStep const& step = place.steps[common.end];
        common.diverges = steps[from].field != step.field || steps[from].position != step.position;
        if (common.diverges) {
            break;
        }
    }
    bool const leaves_place = !common.diverges && access.path.has(PathStep::Kind::view, from);
    return !leaves_place && test(place, common);
}

bool overlaps(Access const& access, Path const& place, OverlapTest const& test)
{
    Path const& path = access.path;
    if (is_same_variable(path, place)) {
        return overlaps_at(access, 0, place, 0, test);
    }
    // The part of a path after a view is also recorded as a separate path, which is tested instead.
    if (path.has(PathStep::Kind::view)) {
        return false;
    }
    std::size_t const length = place.steps.size();
    if (may_point_into(place, path)) {
        for (std::size_t at = 0; at < path.steps.size(); ++at) {
            if (may_be_same(path.type_after(at), place.type) &&
                overlaps_at(access, at, place, 0, test)) {
                return true;
            }
        }
        if (test(place, {access.kind}) &&
            may_contain(path.type_after(path.steps.size()), place.type)) {
            return true;
        }
    }
    if (may_point_into(path, place)) {
        for (std::size_t at = 0; at < length; ++at) {
            if (may_be_same(place.type_after(at), path.type) &&
                overlaps_at(access, 0, place, at, test)) {
                return true;
            }
        }
        if (test(place, {access.kind, length, length}) &&
            may_contain(place.type_after(length), path.type)) {
            return true;
        }
    }
    return false;
}

/// An importer may change module-level variables, anything that it passes in, and the elements of a
/// list of which it has been given a slice.
bool overlaps_unseen_code(Accesses const& code, Path const& place, OverlapTest const& test)
{
    if (place.global || begins_at_reference(place)) {
        return (code.calls_values || code.waits) && test(place, {Access::Kind::write});
    }
    std::size_t steps_to_element = 0;
    while (steps_to_element < place.steps.size() &&
           place.steps[steps_to_element++].kind == PathStep::Kind::fixed) {
    }
    return code.calls_values && place.local->has_alias &&
           test(place, {Access::Kind::write, 0, steps_to_element});
}

bool any_overlaps(Program const& program, Accesses const& code, Path const& place,
                  OverlapTest const& test)
{
    if (std::optional<Path> const rest = place.after_view()) {
        if (any_overlaps(program, code, *rest, test)) {
            return true;
        }
    }
    auto const overlaps_any_of = [&](Accesses const& accesses) {
        bool const is_state = place.local && place.local->kind > LocalKind::parameter;
        if (accesses.resets_actor && (is_state || begins_at_reference(place)) &&
            test(place, {Access::Kind::write})) {
            return true;
        }
        return std::ranges::any_of(accesses.places,
                                   [&](Access const& one) { return overlaps(one, place, test); });
    };
    if (overlaps_any_of(code)) {
        return true;
    }
    if (!is_non_local(place) && !(place.local && place.local->has_alias)) {
        return false;
    }
    if (!program.is_whole && overlaps_unseen_code(code, place, test)) {
        return true;
    }
    return (code.waits && overlaps_any_of(program.during_waits)) ||
           (code.calls_values && overlaps_any_of(program.of_function_values)) ||
           (code.effects.has({EffectKind::unknown}) && overlaps_any_of(program.of_foreign_code)) ||
           (code.calls_impls && overlaps_any_of(program.of_impls));
}

bool any_overlaps_visibly(Accesses const& code, Path const& place, OverlapTest const& test)
{
    return std::ranges::any_of(code.places, [&](Access const& access) {
        return is_same_variable(access.path, place) && overlaps_at(access, 0, place, 0, test);
    });
}

bool changes_place(Path const& place, PathOverlap const& common)
{
    // Writing any element makes a shared collection move to storage of its own.
    bool const unshares =
        std::any_of(place.steps.data() + common.first, place.steps.data() + common.end,
                    [](PathStep const& step) { return step.kind == PathStep::Kind::shared; });
    return common.kind == Access::Kind::write && (!common.diverges || unshares);
}

bool moves_place(Path const& place, PathOverlap const& common)
{
    return common.kind == Access::Kind::write && !common.diverges &&
           std::any_of(place.steps.begin() + static_cast<std::ptrdiff_t>(common.end),
                       place.steps.end(),
                       [](PathStep const& step) { return step.kind != PathStep::Kind::fixed; });
}

bool shares_place(Path const& place, PathOverlap const& common)
{
    return common.kind == Access::Kind::copy && !common.diverges &&
           place.has(PathStep::Kind::shared, common.end) &&
           !place.has(PathStep::Kind::view, common.end);
}

bool uses_place(Path const&, PathOverlap const& common)
{
    return common.kind != Access::Kind::count && !common.diverges;
}

/// Returns the expressions that C++ may yield a reference into when it evaluates this one.
std::vector<Expr const*> sources_of(Expr const& value)
{
    switch (value.kind) {
    case ExprKind::if_:
        return {as<If>(value).then, as<If>(value).otherwise};
    case ExprKind::block:
        return {as<Block>(value).value};
    case ExprKind::match: {
        std::vector<Expr const*> bodies;
        for (MatchArm const& arm : as<Match>(value).arms) {
            bodies.push_back(arm.body);
        }
        return bodies;
    }
    case ExprKind::propagate:
        return {as<Propagate>(value).operand};
    case ExprKind::catch_:
        return {as<Catch>(value).operand, as<Catch>(value).handler};
    case ExprKind::coalesce:
        return {as<Coalesce>(value).operand, as<Coalesce>(value).otherwise};
    case ExprKind::option_chain:
        return {as<OptionChain>(value).body};
    case ExprKind::convert:
        return {viewed_by(value) ? nullptr : as<Convert>(value).operand};
    case ExprKind::call: {
        // A library method that returns an element may return a reference to it.
        auto const& call = as<Call>(value);
        bool const returns_element =
            call.function->kind == FunctionKind::builtin && call.function->owner &&
            !call.function->is_static &&
            std::ranges::count(call.arguments[0]->type->arguments, value.type) != 0;
        return {returns_element ? call.arguments[0] : nullptr};
    }
    default:
        return {whole_of(value)};
    }
}

} // namespace

bool may_change(Program const& program, Accesses const& code, Path const& place)
{
    return any_overlaps(program, code, place, changes_place);
}

bool may_change(Program const& program, Accesses const& code, Expr const& value)
{
    if (std::optional<Path> const path = path_of(value)) {
        return may_change(program, code, *path);
    }
    return std::ranges::any_of(sources_of(value), [&](Expr const* source) {
        return source && may_change(program, code, *source);
    });
}

bool may_change_elements(Program const& program, Accesses const& code, Expr const& slice)
{
    if (slice.type->kind != TypeKind::slice) {
        return false;
    }
    PathStep const element{PathStep::Kind::removable, slice.type->arguments[0]};
    return any_overlaps(program, code, {nullptr, nullptr, slice.type, {element}}, changes_place);
}

Disturbance disturbance(Program const& program, Accesses const& code, Path const& place)
{
    if (place.is_fixed()) {
        return {};
    }
    return {any_overlaps(program, code, place, moves_place),
            any_overlaps(program, code, place, shares_place)};
}

Disturbance visible_disturbance(Accesses const& code, Path const& place)
{
    return {any_overlaps_visibly(code, place, moves_place),
            any_overlaps_visibly(code, place, shares_place)};
}

bool visibly_accesses(Accesses const& code, Path const& place, Access::Kind kind)
{
    return any_overlaps_visibly(code, place, [kind](Path const&, PathOverlap const& common) {
        return common.kind == kind && !common.diverges;
    });
}

bool is_pinnable(Path const& place)
{
    for (std::size_t at = place.steps.size(); at-- > 0;) {
        PathStep::Kind const kind = place.steps[at].kind;
        if (kind == PathStep::Kind::view) {
            return true;
        }
        TypeRef const whole = place.type_after(at);
        bool const is_list = is_library_type(whole, {"List"});
        if (kind != PathStep::Kind::fixed && !is_list) {
            return false;
        }
    }
    return true;
}

bool is_changeable(Expr const& place)
{
    std::optional<Path> const path = path_of(place);
    if (!path || path->has(PathStep::Kind::view)) {
        return path.has_value();
    }
    if (path->global) {
        return path->global->mutable_ || path->global->deferred;
    }
    return path->local->assigned || (path->local->mutable_ && !path->local->self);
}

Expr const* lent_place(Expr const& call, Expr const& argument)
{
    if (std::ranges::count(changed_arguments(call), &argument) != 0) {
        return path_of(argument) ? &argument : nullptr;
    }
    Expr const* place = viewed_by(argument);
    while (place && viewed_by(*place)) {
        place = viewed_by(*place);
    }
    bool const is_handle =
        place && (place->type->kind == TypeKind::slice || place->type->kind == TypeKind::dyn);
    return place && !is_handle && is_changeable(*place) ? place : nullptr;
}

Lending lending_of(Program const& program, Expr const& call, Expr const& argument)
{
    Expr const& place = *lent_place(call, argument);
    Path const path = *path_of(place);
    Accesses const others = accesses_during(call, &argument);
    // The library does not expect its callbacks to use what it is changing, and these slices and
    // trait objects hold a copy.
    bool const is_exclusive =
        (call.kind == ExprKind::call && as<Call>(call).function->kind == FunctionKind::builtin &&
         takes_callbacks(*as<Call>(call).function)) ||
        (&place != &argument && place.type->kind == TypeKind::array &&
         argument.type->kind == TypeKind::slice) ||
        (&place != &argument && has_waiting_methods(argument.type));
    if (is_exclusive && any_overlaps(program, others, path, uses_place)) {
        return Lending::copied;
    }
    if (!disturbance(program, others, path)) {
        return Lending::direct;
    }
    return is_pinnable(path) ? Lending::pinned : Lending::copied;
}

} // namespace janus::semantics
