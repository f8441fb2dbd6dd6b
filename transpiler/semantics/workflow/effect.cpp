#include "semantics/workflow/effect.hpp"

#include "semantics/workflow/cloner.hpp"

namespace janus::semantics::workflow {

Expr* detach_effect(Nodes& nodes, Expr* effect, Statements& before)
{
    Cloner cloner(nodes);
    for (LocalRef* const use : free_locals(effect)) {
        Local* const copy = nodes.constant(use->local->name, use->local->type);
        before.push_back(nodes.let(copy, use));
        cloner.replace(use->local, nodes.read(copy));
    }
    effect = cloner.copy(effect);
    struct SelfCopier final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            if (slot->kind == ExprKind::intrinsic &&
                as<IntrinsicCall>(*slot).intrinsic == Intrinsic::self_ref) {
                slot = copy(slot);
            }
            for_each_child(*slot, *this);
        }
        std::function<Expr*(Expr*)> copy;
    } copier;
    copier.copy = [&](Expr* self) {
        Local* const grain = nodes.constant("own_grain", self->type);
        before.push_back(nodes.let(grain, self));
        return nodes.read(grain);
    };
    copier.visit(effect);
    Function& function = *as<Closure>(*effect).function;
    function.suspends = needs_coroutine(function.body);
    effect->type =
        nodes.environment.types.composite(TypeKind::function, {function.result}, function.suspends);
    return effect;
}

} // namespace janus::semantics::workflow
