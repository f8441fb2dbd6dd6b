#include "semantics/analyse/grains/varying_state.hpp"

#include "semantics/analyse/effects/reached_code.hpp"
#include "semantics/analyse/effects/unseen_code.hpp"
#include "semantics/analyse/grains/repeatable_values.hpp"
#include "semantics/environment/type_properties.hpp"
#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace janus::semantics {

namespace {

class StateVariationFinder {
public:
    StateVariationFinder(Program const& program, Actor const& grain)
        : program_(program), grain_(grain)
    {}

    bool initial_value_varies(Field const& field)
    {
        return !has_repeatable_initial_value(program_, grain_, field) ||
               (!field.initial && has_opaque_zero(field.type));
    }

    /// Returns whether loading a row of an earlier version may run code whose result varies.
    bool upgrade_varies()
    {
        return std::ranges::any_of(grain_.migrations,
                                   [&](Migration const& step) { return varies(step.body); }) ||
               std::ranges::any_of(grain_.state, [&](Field const& field) {
                   return !field.transient && has_varying_default(field.type);
               });
    }

private:
    /// `initialised` is the type that has the code as the default of one of its parts, or null.
    bool varies(Expr* code, TypeRef initialised = nullptr) const
    {
        return code && !has_repeatable_initial_value(program_, grain_,
                                                     Field{{}, code->span, initialised, code});
    }

    /// Returns whether the zero value runs a C++ constructor, or a varying default of a type
    /// argument of the grain.
    bool has_opaque_zero(TypeRef type)
    {
        return !starts_empty(type) && any_part(type, [&](TypeRef part) {
            return part->kind == TypeKind::extern_type ||
                   (part->kind == TypeKind::parameter && has_varying_default(part));
        });
    }

    bool has_varying_default(TypeRef type)
    {
        return any_part(type, [&](TypeRef part) {
            if (part->kind == TypeKind::parameter) {
                return may_stand_for(program_, part, [&](TypeRef argument) {
                    return has_varying_default(argument);
                });
            }
            std::vector<Expr*> const defaults =
                part->structure  ? field_defaults_of(*part->structure)
                : part->variants ? field_defaults_of(*part->variants)
                                 : std::vector<Expr*>();
            return part->kind == TypeKind::extern_type ||
                   std::ranges::any_of(defaults, [&](Expr* value) { return varies(value, type); });
        });
    }

    Program const& program_;
    Actor const& grain_;
};

void warn_of_varying_constant(Program const& program, Actor const& grain, Field const& field,
                              diagnostics::Diagnostics& diagnostics)
{
    auto const source = find_reached(
        {program, Reach::possible_calls, &grain}, {field.initial}, [](ReachedNode node) {
            return node.effects.has({EffectKind::random, EffectKind::clock}) &&
                   !node.effects.has({EffectKind::unknown});
        });
    if (!source) {
        return;
    }
    diagnostics.add(
        diagnostics::Diagnostic{diagnostics::Code::W0032, field.span,
                                fmt::format("this `let` is not stored, so it gets a new value "
                                            "whenever `{}` is activated",
                                            grain.name)}
            .at(source->node->span, source->effects.has({EffectKind::random})
                                        ? "this is random"
                                        : "this depends on the time")
            .suggest("declare it with `var` to keep the first value, or mark it `@transient`"));
}

} // namespace

void find_varying_state(Program& program)
{
    auto const mark_defaults = [&](auto& owner) {
        for (Field& field : owner.fields) {
            field.default_varies = default_may_vary(program, field);
        }
    };
    std::ranges::for_each(program.structs, mark_defaults);
    for (Variants& type : program.variants) {
        std::ranges::for_each(type.cases, mark_defaults);
    }
    for (Actor& grain : program.actors) {
        if (!grain.grain || grain.options.persist == Persist::never) {
            continue;
        }
        StateVariationFinder finder(program, grain);
        if (finder.upgrade_varies()) {
            grain.state_variation = StateVariation::upgraded;
        }
        for (std::size_t at = 0; at < grain.state.size(); ++at) {
            if (!grain.state[at].transient && finder.initial_value_varies(grain.state[at])) {
                grain.state_variation = StateVariation::initial;
                grain.state_locals[at]->reports_use = grain.storage;
            }
        }
    }
}

void warn_of_varying_constants(Program const& program, diagnostics::Diagnostics& diagnostics)
{
    for (Actor const& grain : program.actors) {
        if (!grain.grain || grain.options.persist == Persist::never) {
            continue;
        }
        for (Field const& field : grain.state) {
            if (!field.mutable_ && field.tag == MemoryTag::none) {
                warn_of_varying_constant(program, grain, field, diagnostics);
            }
        }
    }
}

} // namespace janus::semantics
