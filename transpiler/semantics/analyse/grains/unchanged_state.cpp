#include "semantics/analyse/grains/unchanged_state.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/program/text/schema.hpp"

#include <algorithm>

namespace janus::semantics {

namespace {

/// Says whether a change to a session field counts as a change of the state.
enum class Sessions : std::uint8_t { counted, ignored };

bool is_stored(Field const& field)
{
    return field.mutable_ && !field.transient;
}

bool writes_field(Accesses const& code, Local const* field)
{
    if (field->has_alias && code.effects.has({EffectKind::unknown})) {
        return true;
    }
    return std::ranges::any_of(code.places, [&](Access const& access) {
        bool const is_through_view = !access.path.local && !access.path.global;
        return access.kind == Access::Kind::write &&
               (access.path.local == field || (is_through_view && field->has_alias));
    });
}

bool writes_state(Accesses const& code, Actor const& grain, Sessions sessions)
{
    for (std::size_t at = 0; at < grain.state_locals.size(); ++at) {
        if (writes_field(code, grain.state_locals[at]) &&
            (sessions == Sessions::counted || !is_session_field(grain.state[at]))) {
            return true;
        }
    }
    return false;
}

/// Returns whether the code may call a closure that changes the `self` or a `&mut` parameter of the
/// function around the closure. The summary does not say whether that is a part of the state.
bool writes_borrowed_value(Accesses const& code)
{
    return std::ranges::any_of(code.places, [](Access const& access) {
        Local const* const local = access.path.local;
        return access.kind == Access::Kind::write && local && (local->self || local->reference);
    });
}

/// Summarises all the code that runs from the arrival of a message for this arm until the commit.
Accesses summary_of_turn(Program const& program, Actor const& grain, Arm const& arm)
{
    Accesses turn;
    auto const add = [&](Expr* code) {
        if (code) {
            turn.add(accesses_of(*code));
        }
    };
    for (Arm const* tried = grain.arms.data(); tried <= &arm; ++tried) {
        if (tried->guard &&
            (arm.cases.empty() ||
             std::ranges::find_first_of(arm.cases, tried->cases) != arm.cases.end())) {
            add(tried->guard);
        }
    }
    add(arm.body);
    add(grain.after_timeout);
    return with_indirect_calls(program, std::move(turn));
}

void find_migrated_fields(Program const& program, Actor const& grain, Migration& step)
{
    Accesses const code = with_indirect_calls(program, accesses_of(*step.body));
    for (std::size_t at = 0; at < grain.state_locals.size(); ++at) {
        if (is_stored(grain.state[at]) &&
            (code.resets_actor || writes_field(code, grain.state_locals[at]))) {
            step.writes.push_back(&grain.state[at]);
        }
    }
}

} // namespace

void find_unchanged_state(Program& program)
{
    for (Actor& actor : program.actors) {
        for (Migration& step : actor.migrations) {
            find_migrated_fields(program, actor, step);
        }
        bool const stores = std::ranges::any_of(actor.state, is_stored);
        bool const has_session = std::ranges::any_of(actor.state, is_session_field);
        if (!actor.grain || actor.options.persist != Persist::turn || !(stores || has_session)) {
            continue;
        }
        // A task or a callback may run such a function before or during the turn of any arm.
        bool const has_changing_value =
            writes_state(program.of_function_values, actor, Sessions::counted);
        for (Arm& arm : actor.arms) {
            Accesses const turn = summary_of_turn(program, actor, arm);
            bool const writes_borrowed = writes_borrowed_value(turn);
            arm.keeps_state =
                !has_changing_value && !writes_borrowed &&
                !turn.effects.may_have({EffectKind::changes_grain, EffectKind::starts_task}) &&
                !writes_state(turn, actor, Sessions::counted);
            // This only predicts the load on the store, so an extern does not count as a write.
            arm.may_write =
                stores && (writes_borrowed || turn.effects.has({EffectKind::changes_grain}) ||
                           writes_state(turn, actor, Sessions::ignored));
        }
    }
}

} // namespace janus::semantics
