#include "semantics/analyse/grains/migration_steps.hpp"

#include "semantics/program/text/stored_names.hpp"
#include "semantics/program/walk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace janus::semantics {

namespace {

void check_effects_of_step(Program const& program, Actor const& grain, Migration const& step,
                           diagnostics::Diagnostics& diagnostics)
{
    auto const has_effect = [](ReachedNode node) { return !effect_on_actors(node).empty(); };
    if (auto const effect =
            find_reached({program, Reach::possible_calls, &grain}, {step.body}, has_effect)) {
        diagnostics.add(
            diagnostics::Diagnostic{diagnostics::Code::P0010, effect->node->span,
                                    fmt::format("the schema migration from revision {} {}",
                                                step.from, effect_on_actors(*effect))}
                .note("a step runs again at each activation, until the grain's state changes")
                .suggest("set a field here, and act on that field in `on_activate`"));
    }
}

/// Returns each `old.field` in the step.
std::vector<IntrinsicCall const*> old_fields_in(Migration const& step)
{
    struct Finder final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            if (slot->kind == ExprKind::intrinsic &&
                as<IntrinsicCall>(*slot).intrinsic == Intrinsic::old_field) {
                found.push_back(&as<IntrinsicCall>(*slot));
            }
            Visitor::visit(slot);
        }
        std::vector<IntrinsicCall const*> found;
    } finder;
    Expr* body = step.body;
    finder.visit(body);
    return std::move(finder.found);
}

/// Returns the variable of the stored field that `read` names, if that has another type by now.
Local const* converted_field(Actor const& grain, IntrinsicCall const& read)
{
    for (std::size_t at = 0; at < grain.state.size(); ++at) {
        Field const& field = grain.state[at];
        if (field.mutable_ && !field.transient && field.type != read.type &&
            field.type->kind != TypeKind::error && read.type->kind != TypeKind::error &&
            stored_name_of_old_field(grain, field.name) ==
                stored_name_of_old_field(grain, read.text)) {
            return grain.state_locals[at];
        }
    }
    return nullptr;
}

void check_earlier_uses(Program const& program, Actor const& grain, Migration const& step,
                        IntrinsicCall const& read, diagnostics::Diagnostics& diagnostics)
{
    Local const* const field = converted_field(grain, read);
    auto const is_use = [&](ReachedNode reached) {
        return reached.node->kind == ExprKind::local && as<LocalRef>(*reached.node).local == field;
    };
    for (Migration const& earlier : grain.migrations) {
        if (!field || !earlier.body || earlier.to > step.from) {
            continue;
        }
        if (auto const use =
                find_reached({program, Reach::possible_calls, &grain}, {earlier.body}, is_use)) {
            diagnostics.add(
                diagnostics::Diagnostic{
                    diagnostics::Code::P0010, use->node->span,
                    fmt::format("the schema migration from revision {} uses `{}`, which still has "
                                "its former type then",
                                earlier.from, field->name)}
                    .at(read.span, "a later step reads it with that type")
                    .suggest(fmt::format("read `old.{}` here as well; if both steps must change "
                                         "the field, let this one lead to revision {}",
                                         read.text, step.to)));
        }
    }
}

} // namespace

std::string_view effect_on_actors(ReachedNode operation)
{
    using enum EffectKind;
    return operation.effects.has({starts_task})    ? "starts a task"
           : operation.effects.has({starts_actor}) ? "starts an actor"
           : operation.effects.has({sends})        ? "sends a message"
           : operation.effects.has({uses_self})    ? "uses `self`"
                                                   : "";
}

void find_retyped_fields(Program& program)
{
    for (Actor& grain : program.actors) {
        for (Migration& step : grain.migrations) {
            for (IntrinsicCall const* const read : old_fields_in(step)) {
                if (Local const* const field = converted_field(grain, *read)) {
                    auto const at = std::ranges::find(grain.state_locals, field);
                    step.retypes.push_back(
                        &grain.state[static_cast<std::size_t>(at - grain.state_locals.begin())]);
                }
            }
        }
    }
}

void check_migration_steps(Program const& program, diagnostics::Diagnostics& diagnostics)
{
    for (Actor const& grain : program.actors) {
        for (Migration const& step : grain.migrations) {
            if (!step.body) {
                continue;
            }
            if (!grain.row) { // `check_backfilled_fields` has a stricter rule for the others.
                check_effects_of_step(program, grain, step, diagnostics);
            }
            std::set<std::string_view> seen;
            for (IntrinsicCall const* const read : old_fields_in(step)) {
                if (grain.workflow && read->text == "frame") {
                    diagnostics.add(
                        diagnostics::Diagnostic{diagnostics::Code::P0010, read->span,
                                                "a schema migration cannot read the variables of "
                                                "a workflow"}
                            .suggest("keep the variable, and add one with another name"));
                } else if (converted_field(grain, *read) && seen.insert(read->text).second) {
                    check_earlier_uses(program, grain, step, *read, diagnostics);
                }
            }
        }
    }
}

} // namespace janus::semantics
