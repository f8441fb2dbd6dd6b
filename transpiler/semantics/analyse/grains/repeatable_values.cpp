#include "semantics/analyse/grains/repeatable_values.hpp"

#include "semantics/analyse/effects/reached_code.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

namespace {

/// Returns whether the variable, or something that it refers to, may change while the program runs.
bool may_change_later(Global const& global)
{
    // A function that other code has made may have captured a `var`.
    bool const is_plain_function = global.initial && named_function(*global.initial);
    return global.mutable_ || global.deferred || any_part(global.type, [&](TypeRef part) {
               return is_iterator(part) || part->kind == TypeKind::slice ||
                      (part->kind == TypeKind::dyn && part->trait->changes_objects) ||
                      (part->kind == TypeKind::function && !is_plain_function);
           });
}

std::string_view reason_for_variation(ReachedNode reached)
{
    EffectSet const effects = reached.effects;
    if (effects.has({EffectKind::random})) {
        return "is random";
    }
    if (effects.has({EffectKind::clock})) {
        return "depends on the time";
    }
    if (effects.has({EffectKind::unknown})) {
        return "comes from an `extern` function";
    }
    if (effects.has({EffectKind::io, EffectKind::starts_actor, EffectKind::starts_task})) {
        return "depends on the node or its environment";
    }
    if (reached.node->kind == ExprKind::global &&
        may_change_later(*as<GlobalRef>(*reached.node).global)) {
        return "depends on a module-level variable that may change";
    }
    return {};
}

} // namespace

std::optional<Variation> find_variation(Program const& program, Actor const& grain,
                                        Field const& field)
{
    auto const found =
        find_in_initial_value({program, Reach::inputs, &grain}, field, [](ReachedNode reached) {
            return !reason_for_variation(reached).empty();
        });
    if (!found) {
        return std::nullopt;
    }
    return Variation{found->node->span, reason_for_variation(*found)};
}

bool default_may_vary(Program const& program, Field const& field)
{
    auto const varies = [](ReachedNode reached) { return !reason_for_variation(reached).empty(); };
    return field.initial && find_in_initial_value({program, Reach::inputs}, field, varies);
}

} // namespace janus::semantics
