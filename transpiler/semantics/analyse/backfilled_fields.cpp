#include "semantics/analyse/backfilled_fields.hpp"

#include "semantics/program/walk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_set>

namespace janus::semantics {

namespace {

/// Returns what the operation does, or an empty string if it needs no activation.
std::string_view effect_on_actors(Expr const& operation)
{
    if (operation.kind == ExprKind::spawn_task) {
        return "starts a task";
    }
    if (operation.kind != ExprKind::intrinsic) {
        return {};
    }
    switch (as<IntrinsicCall>(operation).intrinsic) {
    case Intrinsic::spawn_actor:
    case Intrinsic::activate_grain:
        return "starts an actor";
    case Intrinsic::send:
    case Intrinsic::try_send:
    case Intrinsic::post:
    case Intrinsic::send_after:
        return "sends a message";
    case Intrinsic::self_ref:
    case Intrinsic::stop_self:
    case Intrinsic::remind:
    case Intrinsic::remind_cron:
    case Intrinsic::forget:
        return "uses `self`";
    default:
        return {};
    }
}

/// Returns why the operation's result differs from one run to the next, or an empty string.
std::string_view source_of_variation(Expr const& operation)
{
    if (operation.kind != ExprKind::call || !as<Call>(operation).function) {
        return {};
    }
    constexpr std::string_view library = "janus::";
    std::string_view name = as<Call>(operation).function->cpp_name;
    name.remove_prefix(name.starts_with(library) ? library.size() : name.size());
    if (name.starts_with("random_") || name.starts_with("uuid_v") || name == "crypto_random") {
        return "is random";
    }
    return name == "now" ? "depends on the time" : "";
}

/// Returns whether the expression only creates a function value, without running the function.
bool is_function_value(Expr const* initial)
{
    return initial &&
           (initial->kind == ExprKind::closure || initial->kind == ExprKind::function_reference);
}

/// Finds the first operation of some kind in an expression, or in the functions that it mentions.
/// A closure counts as called wherever the field or the global that holds it is used.
class BackfillHazardFinder final : public Visitor {
public:
    /// Describes an operation of the wanted kind, and returns an empty string for any other.
    using Describe = std::string_view (*)(Expr const&);

    BackfillHazardFinder(Actor& grain, Describe describe) : grain_(grain), describe_(describe) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (!found && !describe_(*slot).empty()) {
            found = slot;
        }
        if (Expr* code = code_behind(*slot); code && followed_.insert(code).second) {
            visit(code);
        }
        for_each_child(*slot, *this);
    }

    Expr const* found = nullptr;

private:
    // Returns the body of the function, or the function value, that the expression names.
    Expr* code_behind(Expr& use) const
    {
        Function* function = nullptr;
        Expr* initial = nullptr;
        if (use.kind == ExprKind::call) {
            function = as<Call>(use).function;
        } else if (use.kind == ExprKind::function_reference) {
            function = as<FunctionRef>(use).function;
        } else if (use.kind == ExprKind::global) {
            initial = as<GlobalRef>(use).global->initial;
        } else if (use.kind == ExprKind::local) {
            for (std::size_t i = 0; i < grain_.state_locals.size(); ++i) {
                if (grain_.state_locals[i] == as<LocalRef>(use).local) {
                    initial = grain_.state[i].initial;
                }
            }
        }
        if (function) {
            return function->body;
        }
        return is_function_value(initial) ? initial : nullptr;
    }

    Actor& grain_;
    Describe const describe_;
    std::unordered_set<Expr const*> followed_;
};

Expr const* find_backfill_hazard(Actor& grain, Expr*& code, BackfillHazardFinder::Describe describe)
{
    BackfillHazardFinder finder(grain, describe);
    finder.visit(code);
    return finder.found;
}

void check_backfilled_field(Actor& grain, Field& field, diagnostics::Diagnostics& diagnostics)
{
    auto const reject = [&](Expr const& operation, std::string_view problem, char const* hint) {
        diagnostics.add(
            diagnostics::Diagnostic{
                diagnostics::Code::P0010, operation.span,
                fmt::format("the initial value of `{}` {}", field.name, problem)}
                .note(fmt::format("`{}` has `@index` or `@column`, so its initial values are "
                                  "also computed without an activation",
                                  grain.name))
                .suggest(hint));
    };
    if (Expr const* const effect = find_backfill_hazard(grain, field.initial, effect_on_actors)) {
        reject(*effect, effect_on_actors(*effect),
               "make the field a `@transient` option, and set it in `on_activate`");
    }
    if (std::ranges::count(grain.row->fields, field.name, &Field::name) == 0) {
        return;
    }
    if (Expr const* const source =
            find_backfill_hazard(grain, field.initial, source_of_variation)) {
        reject(*source, source_of_variation(*source),
               "set the field in a handler, so that queries and the grain see the same value");
    }
}

void check_backfilled_migration(Actor& grain, Migration& step,
                                diagnostics::Diagnostics& diagnostics)
{
    if (Expr const* const effect = find_backfill_hazard(grain, step.body, effect_on_actors)) {
        diagnostics.add(
            diagnostics::Diagnostic{diagnostics::Code::P0010, effect->span,
                                    fmt::format("the schema migration from revision {} {}",
                                                step.from, effect_on_actors(*effect))}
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
            if (field.initial && !is_function_value(field.initial)) {
                check_backfilled_field(grain, field, diagnostics);
            }
        }
        for (Migration& step : grain.migrations) {
            if (step.body) {
                check_backfilled_migration(grain, step, diagnostics);
            }
        }
    }
}

} // namespace janus::semantics
