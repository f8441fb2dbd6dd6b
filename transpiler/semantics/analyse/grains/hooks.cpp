// Finds notifications that nothing would receive, because a hook or the actor itself is missing.

#include "semantics/analyse/grains/passes.hpp"

#include "semantics/program/report.hpp"

namespace janus::semantics {

// -- missing hooks
// Warns about hooks that an actor seems to rely on but does not have: a grain that sets a reminder
// without `on_reminder` (W0016), and a hook that was written as a function (W0017).

namespace {

/// Finds the functions that an actor's own code uses, and its first call of `remind`.
class HookEvidence final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::call) {
            used.insert(as<Call>(*slot).function->name);
        }
        if (slot->kind == ExprKind::function_reference) {
            used.insert(as<FunctionRef>(*slot).function->name);
        }
        if (slot->kind == ExprKind::intrinsic && !reminder) {
            Intrinsic const which = as<IntrinsicCall>(*slot).intrinsic;
            if (which == Intrinsic::remind || which == Intrinsic::remind_cron) {
                reminder = slot->span;
            }
        }
        for_each_child(*slot, *this);
    }

    std::set<std::string_view> used;
    std::optional<Span> reminder;
};

bool is_hook_name(std::string_view name)
{
    for (auto kind = 0; kind <= static_cast<int>(ast::HookKind::on_run); ++kind) {
        if (name == ast::to_string(static_cast<ast::HookKind>(kind))) {
            return true;
        }
    }
    return false;
}

} // namespace

void warn_of_missing_hooks(Actor& actor, Diagnostics& diagnostics)
{
    HookEvidence evidence;
    for_each_root(actor, evidence);
    for (Function* function : actor.functions) {
        evidence.visit_function(*function);
    }
    for (Function const* function : actor.functions) {
        if (is_hook_name(function->name) && !evidence.used.contains(function->name)) {
            diagnostics.add(
                diagnostic(Code::W0017, function->span,
                           "`func {}` is an ordinary function, so the runtime "
                           "never calls it",
                           function->name)
                    .suggest(fmt::format("remove `func` to make it a hook: `{} do … end`",
                                         function->name)));
        }
    }
    if (evidence.reminder && !actor.has_hook(ast::HookKind::on_reminder)) {
        diagnostics.add(
            diagnostic(Code::W0016, *evidence.reminder,
                       "this reminder never fires, because `{}` has no "
                       "`on_reminder` hook",
                       actor.name)
                .suggest("add `on_reminder(name, scheduled_at) do … end` to the grain"));
    }
}

// -- calls outside actors
// `monitor`, `link` and `trap_exits` deliver notifications to the caller's mailbox, so they would
// have no effect outside an actor.

namespace {

class ActorsOnly final : public Visitor {
public:
    explicit ActorsOnly(Diagnostics& diagnostics) : diagnostics_(diagnostics) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::call) {
            Function const& called = *as<Call>(*slot).function;
            if (called.declared_effects.has({EffectKind::watches})) {
                diagnostics_.add(diagnostic(Code::S2001, slot->span,
                                            "`{}` can only be used inside an actor", called.name)
                                     .suggest("call it in an actor that has an `on_down` hook"));
            }
        }
        for_each_child(*slot, *this);
    }

private:
    Diagnostics& diagnostics_;
};

} // namespace

void check_outside_actors(Owner owner, Diagnostics& diagnostics)
{
    Function* const function = owner_as<Function>(owner);
    if (function && function->body &&
        (function == function->module->main ||
         std::ranges::count(function->module->tests, function, &Test::function) != 0)) {
        ActorsOnly{diagnostics}.visit(function->body);
    }
}

} // namespace janus::semantics
