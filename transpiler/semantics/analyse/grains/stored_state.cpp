// Finds out when the state of a grain may differ from its stored row, so that the runtime encodes
// and writes it only then.

#include "semantics/analyse/grains/passes.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/environment/zero_values.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/text/schema.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

// -- repeatable values
// Finds out whether a field of a grain gets the same initial value in every activation.

/// Returns whether the variable, or something that it refers to, may change while the program runs.
static bool may_change_later(Global const& global)
{
    // A function that other code has made may have captured a `var`.
    bool const is_plain_function = global.initial && named_function(*global.initial);
    return global.mutable_ || global.deferred || any_part(global.type, [&](TypeRef part) {
               return is_iterator(part) || part->kind == TypeKind::slice ||
                      (part->kind == TypeKind::dyn && part->trait->changes_objects) ||
                      (part->kind == TypeKind::function && !is_plain_function);
           });
}

static std::string_view reason_for_variation(ReachedNode reached)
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

/// Returns whether the default of a field of a struct or a case may differ between two uses.
static bool default_may_vary(Program const& program, Field const& field)
{
    auto const varies = [](ReachedNode reached) { return !reason_for_variation(reached).empty(); };
    return field.initial && find_in_initial_value({program, Reach::inputs}, field, varies);
}

// -- varying state
// Finds the grains that must store values which no handler has changed, because their next
// activation would compute different ones.

namespace {

class StateVariationFinder {
public:
    StateVariationFinder(Program const& program, Actor const& grain)
        : program_(program), grain_(grain)
    {}

    bool initial_value_varies(Field const& field)
    {
        return find_variation(program_, grain_, field) ||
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
        return code && find_variation(program_, grain_, Field{{}, code->span, initialised, code});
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
            return part->kind == TypeKind::extern_type ||
                   std::ranges::any_of(field_defaults_of(part),
                                       [&](Expr* value) { return varies(value, type); });
        });
    }

    Program const& program_;
    Actor const& grain_;
};

void warn_of_varying_constant(Program const& program, Actor const& grain, Field const& field,
                              Diagnostics& diagnostics)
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
        diagnostic(Code::S3022, field.span,
                   "this `let` is not stored, so it gets a new value whenever `{}` is activated",
                   grain.name)
            .at(source->node->span, source->effects.has({EffectKind::random})
                                        ? "this is random"
                                        : "this depends on the time")
            .suggest("declare it with `var` to keep the first value, or mark it `@transient`"));
}

} // namespace

void find_varying_state(Program& program)
{
    for (Field* const field : declared_fields(program)) {
        field->default_varies = default_may_vary(program, *field);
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

void warn_of_varying_constants(Program const& program, Diagnostics& diagnostics)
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

// -- unchanged state
// Finds the arms of grains that certainly leave the stored state unchanged, so that the runtime
// need not encode and compare it after their messages. When in doubt, the pass assumes a change.

namespace {

/// Decides whether a change to a session field counts as a change of the state.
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

// Inputs are frequent and usually change only transient fields, which must not cost an encoding.
bool writes_state(Accesses const& code, Actor const& grain, Sessions sessions)
{
    bool const has_inputs = std::ranges::any_of(grain.exposed, &ExposedCase::is_input);
    for (std::size_t at = 0; at < grain.state_locals.size(); ++at) {
        Field const& field = grain.state[at];
        if (has_inputs && field.mutable_ && field.transient && !is_session_field(field)) {
            continue;
        }
        if (writes_field(code, grain.state_locals[at]) &&
            (sessions == Sessions::counted || !is_session_field(field))) {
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

/// Returns whether the code affects nothing but its grain's state and what the turn sends. Reading
/// a clock or drawing a random number does no harm, because nobody sees the result of the first
/// run.
bool is_repeatable(Program const& program, Accesses code)
{
    if (code.effects.has({EffectKind::runs_defaults})) {
        for (Expr* const value : field_defaults_of(program)) {
            code.add(with_indirect_calls(program, accesses_of(*value)));
        }
    }
    return code.effects.is_within(
               {EffectKind::clock, EffectKind::random, EffectKind::panics, EffectKind::sends,
                EffectKind::names_grain, EffectKind::uses_self, EffectKind::changes_grain,
                EffectKind::erases, EffectKind::dispatches, EffectKind::runs_defaults}) &&
           std::ranges::none_of(code.places, [](Access const& access) {
               return access.kind == Access::Kind::write && access.path.global;
           });
}

/// Returns whether a repeatable turn may be all that an activation of the grain does. The other
/// hooks that are allowed here run only for a grain that has pending work or has really crashed.
bool has_repeatable_activation(Program const& program, Actor const& grain)
{
    using enum ast::HookKind;
    Accesses code;
    for (Field const& field : grain.state) {
        if (!is_stored(field) && find_variation(program, grain, field)) {
            return false; // two reads in a row would show that the grain was forgotten
        }
        for (Expr* const value : initialising_code(field.initial, field.type)) {
            code.add(accesses_of(*value));
        }
    }
    for (Hook const& hook : grain.hooks) {
        if (hook.kind == on_start || hook.kind == on_activate) {
            code.add(accesses_of(*hook.body));
        } else if (hook.kind != on_reminder && hook.kind != on_returned && hook.kind != on_crash &&
                   hook.kind != on_down && hook.kind != on_authorize) {
            return false;
        }
    }
    code = with_indirect_calls(program, std::move(code));
    return !grain.after_timeout && !grain.shares_variables &&
           !code.effects.has({EffectKind::sends}) && is_repeatable(program, std::move(code));
}

/// Returns whether the arm stops its grain, which would outlast a discarded turn, or sends a
/// message without a write that could claim its row.
bool needs_owner(Program const& program, Actor const& grain, Arm const& arm)
{
    auto const is_cause = [&](ReachedNode reached) {
        if (reached.node->kind != ExprKind::intrinsic) {
            return false;
        }
        Intrinsic const which = as<IntrinsicCall>(*reached.node).intrinsic;
        return which == Intrinsic::stop_self || (which == Intrinsic::send && !arm.may_write);
    };
    return find_reached({program, Reach::named_calls, &grain}, {arm.body}, is_cause).has_value();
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
        bool const may_repeat = !actor.has_tables() && has_repeatable_activation(program, actor);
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
            // A transaction writes the row even without a change, to prove what it has read.
            if (atomic_arm_of(actor, arm)) {
                arm.keeps_state = false;
                arm.may_write = true;
            }
            arm.is_repeatable =
                may_repeat && is_repeatable(program, turn) && !needs_owner(program, actor, arm);
        }
    }
}

// -- replaced state
// Finds the structs in a grain's state that keep their identity, because no code replaces them as
// a whole. The runtime lets a program change these even if another version has stored further
// fields in them (decision 57). Reports nothing.

namespace {

class ReplacementSearch final : public Visitor {
public:
    explicit ReplacementSearch(Actor& grain) : grain_(grain) {}

    void run(Program const& program)
    {
        for_each_root(grain_, *this);
        code_.add(program.of_function_values);
        runs_unseen_code_ = may_run_unseen_code(program, code_);
        for (std::size_t at = 0; at < grain_.state_locals.size(); ++at) {
            Field const& field = grain_.state[at];
            if (field.mutable_ && (!field.transient || is_session_field(field))) {
                classify(*grain_.state_locals[at], {&field});
            }
        }
    }

    using Visitor::visit;
    void visit(Expr*& root) override
    {
        // A schema migration leaves no unknown fields behind.
        if (std::ranges::count(grain_.migrations, root, &Migration::body) == 0) {
            code_.add(accesses_of(*root));
        }
    }

private:
    using Place = std::vector<Field const*>;

    struct Writes {
        bool to_whole = false;
        bool to_part = false;
    };

    static bool is_own_struct(TypeRef type)
    {
        return type->kind == TypeKind::structure && !type->structure->builtin;
    }

    static bool has_fields(TypeRef type)
    {
        return is_own_struct(type) || type->kind == TypeKind::tuple ||
               (type->kind == TypeKind::variants &&
                std::ranges::any_of(type->variants->cases,
                                    [](Case const& one) { return !one.fields.empty(); }));
    }

    Writes writes_to(Local const& variable, Place const& place) const
    {
        auto const is_step_to = [](Field const* field, PathStep const& step) {
            return !step.field || step.field->name == field->name;
        };
        Writes found{.to_whole = runs_unseen_code_ && variable.has_alias};
        for (auto const& [path, kind] : code_.places) {
            if (kind != Access::Kind::write || path.global) {
                continue;
            }
            if (path.local == &variable) {
                auto const [field, step] =
                    std::mismatch(place.begin() + 1, place.end(), path.steps.begin(),
                                  path.steps.end(), is_step_to);
                found.to_whole |= step == path.steps.end();
                found.to_part |= step != path.steps.end() && field == place.end();
            } else if (path.local ? path.local->self || path.local->reference
                                  : variable.has_alias) {
                // The summary does not say what a closure has borrowed, or what a view refers to.
                TypeRef const written = path.type_after(path.steps.size());
                found.to_whole |=
                    written->kind == TypeKind::dyn || may_contain(written, place.back()->type);
            }
        }
        return found;
    }

    void classify(Local const& variable, Place const& place)
    {
        TypeRef const type = place.back()->type;
        if (!any_part(type, has_fields)) {
            return;
        }
        Writes const writes = writes_to(variable, place);
        if (is_own_struct(type) && !place.back()->boxed && !writes.to_whole) {
            grain_.in_place.push_back(place);
            for (Field const& field : type->structure->fields) {
                Place inner = place;
                inner.push_back(&field);
                classify(variable, inner);
            }
            return;
        }
        // A write to a whole collection may only add or remove elements.
        bool const is_collection = type->kind == TypeKind::structure && !is_own_struct(type);
        if (writes.to_part || (writes.to_whole && !is_collection)) {
            grain_.edited.push_back(place);
        }
    }

    Actor& grain_;
    Accesses code_;
    bool runs_unseen_code_ = false;
};

} // namespace

void find_replaced_state(Program& program)
{
    for (Actor& actor : program.actors) {
        if (actor.grain) {
            ReplacementSearch(actor).run(program);
        }
    }
}

} // namespace janus::semantics
