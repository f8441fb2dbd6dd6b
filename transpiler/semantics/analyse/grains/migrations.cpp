// Checks and summarises the code that runs when a stored row is upgraded: the steps of a schema
// migration, and the initial values that fill in columns.

#include "semantics/analyse/grains/passes.hpp"

#include "semantics/analyse/effects/passes.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/text/dump.hpp"
#include "semantics/program/text/stored_names.hpp"
#include "semantics/program/view.hpp"

#include <boost/crc.hpp>

namespace janus::semantics {

// -- migration steps
// Rejects the `migrate` steps that would be silently wrong. A migrated state is stored only with
// its next change, so a step may run many times and must have no effect on actors. All steps run
// on the newest fields, so a step must not use a field that a later one has yet to convert.

/// Returns what the operation does to an actor, such as "sends a message", or an empty string.
static std::string_view effect_on_actors(ReachedNode operation)
{
    using enum EffectKind;
    return operation.effects.has({starts_task})    ? "starts a task"
           : operation.effects.has({starts_actor}) ? "starts an actor"
           : operation.effects.has({sends})        ? "sends a message"
           : operation.effects.has({uses_self})    ? "uses `self`"
                                                   : "";
}

static void check_effects_of_step(Program const& program, Actor const& grain, Migration const& step,
                                  Diagnostics& diagnostics)
{
    auto const has_effect = [](ReachedNode node) { return !effect_on_actors(node).empty(); };
    if (auto const effect =
            find_reached({program, Reach::possible_calls, &grain}, {step.body}, has_effect)) {
        diagnostics.add(
            diagnostic(Code::P0010, effect->node->span, "the schema migration from revision {} {}",
                       step.from, effect_on_actors(*effect))
                .note("a step runs again at each activation, until the grain's state changes")
                .suggest("set a field here, and act on that field in `on_activate`"));
    }
}

/// Returns each `old.field` in the step.
static std::vector<IntrinsicCall const*> old_fields_in(Migration const& step)
{
    std::vector<IntrinsicCall const*> found;
    for_each_expression(*step.body, [&](Expr const& node) {
        if (IntrinsicCall const* const read = as_intrinsic(node, Intrinsic::old_field)) {
            found.push_back(read);
        }
    });
    return found;
}

/// Returns the variable of the stored field that `read` names, if that has another type by now.
static Local const* converted_field(Actor const& grain, IntrinsicCall const& read)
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

static void check_earlier_uses(Program const& program, Actor const& grain, Migration const& step,
                               IntrinsicCall const& read, Diagnostics& diagnostics)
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
                diagnostic(Code::P0010, use->node->span,
                           "the schema migration from revision {} uses `{}`, which still has "
                           "its former type then",
                           earlier.from, field->name)
                    .at(read.span, "a later step reads it with that type")
                    .suggest(fmt::format("read `old.{}` here as well; if both steps must change "
                                         "the field, let this one lead to revision {}",
                                         read.text, step.to)));
        }
    }
}

void find_retyped_fields(Program& program)
{
    for (Actor& grain : program.actors) {
        for (Migration& step : grain.migrations) {
            for (IntrinsicCall const* const read : old_fields_in(step)) {
                if (Local const* const field = converted_field(grain, *read)) {
                    step.retypes.push_back(grain.field_of(field));
                }
            }
        }
    }
}

void check_migration_steps(Program const& program, Diagnostics& diagnostics)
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
                        diagnostic(Code::P0010, read->span,
                                   "a schema migration cannot read the variables of a workflow")
                            .suggest("keep the variable, and add one with another name"));
                } else if (converted_field(grain, *read) && seen.insert(read->text).second) {
                    check_earlier_uses(program, grain, step, *read, diagnostics);
                }
            }
        }
    }
}

// -- backfilled fields
// Rejects initial values and schema migrations that have effects or use module-level variables in
// a grain that has `@index` or `@column`. To fill in the columns of a stored state, the runtime
// runs that code without activating the grain. An exposed field must also get the same initial
// value each time.

/// Returns what the operation does, or an empty string if it needs no activation. The backfill runs
/// on any thread, and does not wait for `main`.
static std::string need_of_activation(Program& program, ReachedNode operation)
{
    std::string_view const effect = effect_on_actors(operation);
    return effect.empty() ? use_of_variable(program, operation) : std::string(effect);
}

static auto needs_activation(Program& program)
{
    return [&program](ReachedNode one) { return !need_of_activation(program, one).empty(); };
}

static void check_backfilled_field(Program& program, Actor& grain, Field& field,
                                   Diagnostics& diagnostics)
{
    auto const reject = [&](Span operation, std::string_view problem, char const* hint) {
        diagnostics.add(
            diagnostic(Code::P0010, operation, "the initial value of `{}` {}", field.name, problem)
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

static void check_backfilled_migration(Program& program, Actor& grain, Migration& step,
                                       Diagnostics& diagnostics)
{
    if (auto const effect = find_reached({program, Reach::possible_calls, &grain}, {step.body},
                                         needs_activation(program))) {
        diagnostics.add(
            diagnostic(Code::P0010, effect->node->span, "the schema migration from revision {} {}",
                       step.from, need_of_activation(program, *effect))
                .note(fmt::format("`{}` has `@index` or `@column`, so its schema migrations also "
                                  "run without an activation",
                                  grain.name))
                .suggest("set a field here, and act on that field in `on_activate`"));
    }
}

void check_backfilled_fields(Program& program, Diagnostics& diagnostics)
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

// -- column origins
// Finds out what decides the value of each exposed field in a stored row, so that a version of the
// program never uses a column that another version has computed differently.

// The runtime computes `status`, `step` and `error`, which are the first columns of a workflow.
constexpr std::size_t runtime_columns_of_workflow = 3;

/// Returns a text that changes with any of the code that `roots` may run.
static std::string text_of_reached_code(Program const& program, Actor const& grain,
                                        std::vector<Expr*> const& roots)
{
    std::string text;
    find_reached({program, Reach::inputs, &grain, /*includes_unseen_code=*/false}, roots,
                 [&](ReachedNode reached) {
                     text += dump_expression(reached.node, 0);
                     return false;
                 });
    return text;
}

/// A literal is described by its value, so that widening its type or renaming its case keeps the
/// column. Returns an empty string for zero, `false` and the empty string.
static std::string text_of_initial_value(Program const& program, Actor const& grain,
                                         Field const& field)
{
    Expr const* const value = field.initial;
    if (value == nullptr || value->kind == ExprKind::none) {
        return field.type->kind == TypeKind::option ? "null" : "";
    }
    switch (value->kind) {
    case ExprKind::integer:
    case ExprKind::boolean:
        return as<Integer>(*value).low == 0 ? "" : std::to_string(as<Integer>(*value).low);
    case ExprKind::floating:
        return as<Floating>(*value).value == 0 ? "" : dump_expression(value, 0);
    case ExprKind::string:
        return as<Text>(*value).value.empty() ? "" : dump_expression(value, 0);
    case ExprKind::enum_case:
        return fmt::format("\"{}\"", stored_name_of(*as<EnumCase>(*value).case_));
    default:
        return text_of_reached_code(program, grain, {field.initial});
    }
}

/// Returns 0 only for an empty string.
static std::uint32_t nonzero_hash_of(std::string_view text)
{
    boost::crc_32_type checksum;
    checksum.process_bytes(text.data(), text.size());
    return text.empty() ? 0 : std::max<std::uint32_t>(checksum.checksum(), 1);
}

// A step may read what an earlier step has written to any other field.
static void find_origins_in(Program const& program, Actor& grain)
{
    std::vector<std::pair<std::int64_t, std::string>> steps; // each with the revision it leads to
    for (Migration const& step : grain.migrations) {
        if (step.body != nullptr) {
            steps.emplace_back(step.to,
                               fmt::format(" from {} to {} {}", step.from, step.to,
                                           text_of_reached_code(program, grain, {step.body})));
        }
    }
    for (std::size_t at = grain.workflow ? runtime_columns_of_workflow : 0;
         at < grain.columns.size(); ++at) {
        ExposedField& column = grain.columns[at];
        auto const field = std::ranges::find(grain.state, column.name, &Field::name);
        if (field == grain.state.end()) {
            continue;
        }
        std::int64_t const since = last_revision_changing(grain, column.name);
        std::string text = text_of_initial_value(program, grain, *field);
        for (auto const& [revision, code] : steps) {
            if (revision <= since) {
                text += code;
            }
        }
        column.origin = nonzero_hash_of(text);
        column.stored_as =
            stored_name_of(*field) == field->name ? 0 : nonzero_hash_of(field->stored_as);
    }
}

void find_column_origins(Program& program)
{
    for (Actor& grain : program.actors) {
        if (!grain.columns.empty()) {
            find_origins_in(program, grain);
        }
    }
}

} // namespace janus::semantics
