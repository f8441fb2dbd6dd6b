#include "semantics/analyse/backfilled_fields.hpp"

#include "semantics/program/walk.hpp"

#include <fmt/format.h>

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

/// Finds the first effect of an expression or of the functions that it calls.
class ActorEffectFinder final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (!found && !effect_on_actors(*slot).empty()) {
            found = slot;
        }
        Function* const called = slot->kind == ExprKind::call ? as<Call>(*slot).function : nullptr;
        if (called && called->body && followed_.insert(called).second) {
            visit(called->body);
        }
        for_each_child(*slot, *this);
    }

    Expr const* found = nullptr;

private:
    std::unordered_set<Function const*> followed_;
};

} // namespace

void check_backfilled_fields(Program& program, diagnostics::Diagnostics& diagnostics)
{
    for (Actor& grain : program.actors) {
        for (Field& field : grain.state) {
            // Creating a closure does not run it.
            if (!grain.row || !field.initial || field.initial->kind == ExprKind::closure) {
                continue;
            }
            ActorEffectFinder finder;
            finder.visit(field.initial);
            if (!finder.found) {
                continue;
            }
            diagnostics.add(
                diagnostics::Diagnostic{diagnostics::Code::P0010, finder.found->span,
                                        fmt::format("the initial value of `{}` {}", field.name,
                                                    effect_on_actors(*finder.found))}
                    .note(fmt::format("`{}` has `@index` or `@column`, so its initial values are "
                                      "also computed without an activation",
                                      grain.name))
                    .suggest("make the field a `@transient` option, and set it in `on_activate`"));
        }
    }
}

} // namespace janus::semantics
