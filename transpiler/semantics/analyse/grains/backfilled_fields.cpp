#include "semantics/analyse/grains/backfilled_fields.hpp"

#include "semantics/analyse/effects/decoded_types.hpp"
#include "semantics/analyse/grains/migration_steps.hpp"
#include "semantics/analyse/grains/repeatable_values.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace janus::semantics {

namespace {

/// Returns what the operation does, or an empty string if it needs no activation. The backfill runs
/// on any thread, and does not wait for `main`.
std::string need_of_activation(Program& program, ReachedNode operation)
{
    std::string_view const effect = effect_on_actors(operation);
    return effect.empty() ? use_of_variable(program, operation) : std::string(effect);
}

auto needs_activation(Program& program)
{
    return [&program](ReachedNode one) { return !need_of_activation(program, one).empty(); };
}

void check_backfilled_field(Program& program, Actor& grain, Field& field,
                            diagnostics::Diagnostics& diagnostics)
{
    auto const reject = [&](Span operation, std::string_view problem, char const* hint) {
        diagnostics.add(
            diagnostics::Diagnostic{
                diagnostics::Code::P0010, operation,
                fmt::format("the initial value of `{}` {}", field.name, problem)}
                .note(fmt::format("`{}` has `@index` or `@column`, so its initial values are "
                                  "also computed without an activation",
                                  grain.name))
                .suggest(hint));
    };
    bool const is_exposed = std::ranges::count(grain.row->fields, field.name, &Field::name) != 0;
    if (auto const source = is_exposed ? find_variation(program, grain, field) : std::nullopt) {
        reject(source->span, source->reason,
               "set the field in a handler, so that queries and the grain see the same value");
    } else if (auto const effect = find_in_initial_value({program, Reach::possible_calls, &grain},
                                                         field, needs_activation(program))) {
        reject(effect->node->span, need_of_activation(program, *effect),
               "make the field a `@transient` option, and set it in `on_activate`");
    }
}

void check_backfilled_migration(Program& program, Actor& grain, Migration& step,
                                diagnostics::Diagnostics& diagnostics)
{
    if (auto const effect = find_reached({program, Reach::possible_calls, &grain}, {step.body},
                                         needs_activation(program))) {
        diagnostics.add(
            diagnostics::Diagnostic{diagnostics::Code::P0010, effect->node->span,
                                    fmt::format("the schema migration from revision {} {}",
                                                step.from, need_of_activation(program, *effect))}
                .note(fmt::format("`{}` has `@index` or `@column`, so its schema migrations also "
                                  "run without an activation",
                                  grain.name))
                .suggest("set a field here, and act on that field in `on_activate`"));
    }
}

} // namespace

void check_backfilled_fields(Program& program, diagnostics::Diagnostics& diagnostics)
{
    for (Actor& grain : program.actors) {
        if (!grain.row) {
            continue;
        }
        for (Field& field : grain.state) {
            check_backfilled_field(program, grain, field, diagnostics);
        }
        for (Migration& step : grain.migrations) {
            if (step.body) {
                check_backfilled_migration(program, grain, step, diagnostics);
            }
        }
    }
}

} // namespace janus::semantics
