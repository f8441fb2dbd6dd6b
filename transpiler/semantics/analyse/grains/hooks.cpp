// Finds notifications that nothing would receive, because a hook or the actor itself is missing.

#include "semantics/analyse/grains/passes.hpp"

#include "semantics/program/report.hpp"

namespace janus::semantics {

// -- missing hooks
// Warns about hooks that an actor seems to rely on but does not have: a grain that sets a reminder
// without `on_reminder` (S3020), and a hook that was written as a function (S3021).

static bool is_hook_name(std::string_view name)
{
    for (auto kind = 0; kind <= static_cast<int>(ast::HookKind::on_run); ++kind) {
        if (name == ast::to_string(static_cast<ast::HookKind>(kind))) {
            return true;
        }
    }
    return false;
}

void warn_of_missing_hooks(Actor& actor, Diagnostics& diagnostics)
{
    std::set<std::string_view> used; // the functions that the actor's own code names
    std::optional<Span> reminder;    // its first call of `remind`
    auto const note = [&](Expr const& node) {
        if (node.kind == ExprKind::call) {
            used.insert(as<Call>(node).function->name);
        } else if (node.kind == ExprKind::function_reference) {
            used.insert(as<FunctionRef>(node).function->name);
        } else if (as_intrinsic(node, Intrinsic::remind) ||
                   as_intrinsic(node, Intrinsic::remind_cron)) {
            reminder = reminder.value_or(node.span);
        }
    };
    for_each_expression(&actor, note);
    for (Function* function : actor.functions) {
        for_each_expression(function, note);
    }
    for (Function const* function : actor.functions) {
        if (is_hook_name(function->name) && !used.contains(function->name)) {
            diagnostics.add(
                diagnostic(Code::S3021, function->span,
                           "`func {}` is an ordinary function, so the runtime never calls it",
                           function->name)
                    .suggest(fmt::format("remove `func` to make it a hook: `{} do … end`",
                                         function->name)));
        }
    }
    if (reminder && !actor.has_hook(ast::HookKind::on_reminder)) {
        diagnostics.add(
            diagnostic(Code::S3020, *reminder,
                       "this reminder never fires, because `{}` has no `on_reminder` hook",
                       actor.name)
                .suggest("add `on_reminder(name, scheduled_at) do … end` to the grain"));
    }
}

// -- calls outside actors
// `monitor`, `link` and `trap_exits` deliver notifications to the caller's mailbox, so they would
// have no effect outside an actor.

void check_outside_actors(Owner owner, Diagnostics& diagnostics)
{
    Function* const function = owner_as<Function>(owner);
    if (function && function->body && is_main_or_test(*function)) {
        for_each_expression(*function->body, [&](Expr const& node) {
            Function const* called =
                node.kind == ExprKind::call ? as<Call>(node).function : nullptr;
            if (called && called->declared_effects.has({EffectKind::watches})) {
                diagnostics.add(diagnostic(Code::S2001, node.span,
                                           "`{}` can only be used inside an actor", called->name)
                                    .suggest("call it in an actor that has an `on_down` hook"));
            }
        });
    }
}

} // namespace janus::semantics
