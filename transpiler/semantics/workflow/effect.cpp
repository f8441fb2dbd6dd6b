#include "semantics/workflow/effect.hpp"

#include "semantics/program/places.hpp"
#include "semantics/program/sendable.hpp"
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

static bool is_member(Expr const& node)
{
    return node.kind == ExprKind::field || node.kind == ExprKind::tuple_element;
}

static bool is_same_path(Expr const& left, Expr const& right)
{
    if (left.kind != right.kind) {
        return false;
    }
    if (left.kind == ExprKind::local) {
        return as<LocalRef>(left).local == as<LocalRef>(right).local;
    }
    if (left.kind == ExprKind::global) {
        return as<GlobalRef>(left).global == as<GlobalRef>(right).global;
    }
    return (left.kind == ExprKind::field
                ? as<FieldAccess>(left).field == as<FieldAccess>(right).field
                : as<TupleElement>(left).index == as<TupleElement>(right).index) &&
           is_same_path(*whole_of(left), *whole_of(right));
}

std::vector<Expr*> inputs_of_effect(Expr& effect)
{
    struct Finder final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            if (!is_input(*slot)) {
                for_each_child(*slot, *this);
            } else if (std::ranges::none_of(
                           found, [&](Expr* known) { return is_same_path(*known, *slot); })) {
                found.push_back(slot);
            }
        }
        [[nodiscard]] bool is_input(Expr const& path) const
        {
            if (path.kind == ExprKind::local) {
                return std::ranges::count(free, as<LocalRef>(path).local, &LocalRef::local) != 0;
            }
            if (path.kind == ExprKind::global) {
                return !as<GlobalRef>(path).global->mutable_ && !why_not_storable(path.type);
            }
            return is_member(path) && is_input(*whole_of(path));
        }
        std::vector<LocalRef*> free;
        std::vector<Expr*> found;
    } finder;
    finder.free = free_locals(&effect);
    for_each_child(effect, finder);
    return std::move(finder.found);
}

} // namespace janus::semantics::workflow
