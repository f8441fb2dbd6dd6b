#include "lowering/values/effects.hpp"

#include <algorithm>
#include <numeric>
#include <set>

#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

namespace janus::lowering {

using namespace semantics;

// -- Effects

namespace {

class StrongestEffect final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override { effect = std::max(effect, effect_of(*slot)); }
    void visit(Stmt*&) override { effect = Effect::any; }
    void visit(Pattern*&) override {}

    Effect effect = Effect::none;
};

Effect of_children(Expr& expression)
{
    StrongestEffect strongest;
    for_each_child(expression, strongest);
    return strongest.effect;
}

Effect of_local(Local const& local)
{
    bool const changes =
        local.mutable_ || local.assigned || local.shared_cell || local.self || local.has_alias;
    return changes ? Effect::reads : Effect::none;
}

/// Returns whether the node itself changes nothing and depends only on its operands. It may panic.
bool is_pure_node(Expr const& node)
{
    Accesses const own = effects_of_node(node);
    return own.effects.is_within({EffectKind::panics}) && !own.calls_values && !own.waits;
}

Effect of_call(Call& call)
{
    Function const& function = *call.function;
    bool const is_pure_method = is_native(function) && function.owner && !function.mutates_self &&
                                !takes_callbacks(function) && is_pure_node(call);
    // The settings of a node never change.
    bool const reads_settings = function.owner && function.owner->structure &&
                                function.owner->structure->current == &function;
    return is_pure_method || reads_settings ? std::max(Effect::panics, of_children(call))
                                            : Effect::any;
}

Effect of_intrinsic(IntrinsicCall& call)
{
    // These references stay the same, even across restarts.
    bool const is_reference =
        call.intrinsic == Intrinsic::self_ref || call.intrinsic == Intrinsic::supervisor_child;
    // Naming a grain does not activate it, but needs a running node.
    bool const may_panic =
        call.intrinsic == Intrinsic::abs || call.intrinsic == Intrinsic::grain_reference;
    if (!is_reference && !may_panic && !effects_of_node(call).effects.empty()) {
        return Effect::any;
    }
    return std::max(may_panic ? Effect::panics : Effect::none, of_children(call));
}

Effect of_binary(Binary& binary)
{
    bool const checked = binary.op >= BinaryOp::shift_left && binary.op <= BinaryOp::power &&
                         !is_float(binary.left->type);
    return std::max(checked ? Effect::panics : Effect::none, of_children(binary));
}

} // namespace

Effect effect_of(Expr& expression)
{
    if (expression.runs_impure_impl) {
        return Effect::any;
    }
    switch (expression.kind) {
    case ExprKind::integer:
    case ExprKind::floating:
    case ExprKind::string:
    case ExprKind::bytes:
    case ExprKind::boolean:
    case ExprKind::unit:
    case ExprKind::none:
    case ExprKind::function_reference:
    case ExprKind::self_reference:
    case ExprKind::enum_case:
    case ExprKind::closure:
        return Effect::none;
    case ExprKind::local:
        return of_local(*as<LocalRef>(expression).local);
    case ExprKind::global:
        return as<GlobalRef>(expression).global->mutable_ ||
                       as<GlobalRef>(expression).global->deferred
                   ? Effect::reads
                   : Effect::none;
    case ExprKind::call:
        return of_call(as<Call>(expression));
    case ExprKind::intrinsic:
        return of_intrinsic(as<IntrinsicCall>(expression));
    case ExprKind::binary:
        return of_binary(as<Binary>(expression));
    case ExprKind::index:
    case ExprKind::slice:
    case ExprKind::unary:
        return std::max(Effect::panics, of_children(expression));
    case ExprKind::convert: {
        bool const checked = as<Convert>(expression).conversion == Conversion::cast;
        return std::max(checked ? Effect::panics : Effect::none, of_children(expression));
    }
    case ExprKind::field:
        return std::max(as<FieldAccess>(expression).case_ ? Effect::panics : Effect::none,
                        of_children(expression));
    case ExprKind::tuple_element:
    case ExprKind::and_:
    case ExprKind::or_:
    case ExprKind::construct:
    case ExprKind::construct_case:
    case ExprKind::tuple:
    case ExprKind::list:
    case ExprKind::repeat:
    case ExprKind::map:
    case ExprKind::range:
    case ExprKind::coalesce:
    case ExprKind::option_chain:
    case ExprKind::interpolation:
        return of_children(expression);
    default:
        return Effect::any;
    }
}

// -- Places and jumps

Local const* root_of(Expr const& place)
{
    switch (place.kind) {
    case ExprKind::local:
        return as<LocalRef>(place).local;
    case ExprKind::field:
        return root_of(*as<FieldAccess>(place).base);
    case ExprKind::tuple_element:
        return root_of(*as<TupleElement>(place).base);
    case ExprKind::index:
        return root_of(*as<Index>(place).base);
    default:
        return nullptr;
    }
}

bool is_stored(Expr const& value)
{
    if (value.kind == ExprKind::local || value.kind == ExprKind::global) {
        return true;
    }
    return value.kind != ExprKind::call && whole_of(value) && is_stored(*whole_of(value));
}

bool can_move(Expr const& place)
{
    std::optional<Path> const path = path_of(place);
    return path && !path->is_fixed();
}

static bool is_in_element(Expr const& place)
{
    Expr const* part = &place;
    while (part->kind == ExprKind::field) {
        part = as<FieldAccess>(*part).base;
    }
    return part->kind == ExprKind::index;
}

bool is_mutable_place(Expr const& place)
{
    if (Local const* root = root_of(place)) {
        return of_local(*root) != Effect::none;
    }
    Expr const& base = changed_root(place);
    if (base.kind != ExprKind::global) {
        return false;
    }
    // The elements of a `let` can be replaced.
    return as<GlobalRef>(base).global->mutable_ || is_in_element(place);
}

namespace {

class BreakFinder final : public Visitor {
public:
    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::closure) {
            return;
        }
        if (slot->kind == ExprKind::break_ && !inside_.contains(as<Jump>(*slot).loop)) {
            found = true;
        }
        for_each_child(*slot, *this);
    }
    void visit(Stmt*& slot) override
    {
        inside_.insert(slot);
        for_each_child(*slot, *this);
    }

    bool found = false;

private:
    std::set<Stmt const*> inside_;
};

} // namespace

bool breaks_out(Expr& body)
{
    BreakFinder breaks;
    Expr* root = &body;
    breaks.visit(root);
    return breaks.found;
}

// -- Locals

namespace {

class LocalUsageCollector final : public Visitor {
public:
    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::local) {
            use(as<LocalRef>(*slot).local);
        }
        Function const* const named = slot->kind == ExprKind::call ? as<Call>(*slot).function
                                      : slot->kind == ExprKind::function_reference
                                          ? as<FunctionRef>(*slot).function
                                          : nullptr;
        if (named && named->kind == FunctionKind::actor_method) {
            found.actor_functions = true;
        }
        if (slot->kind == ExprKind::intrinsic) {
            Intrinsic const which = as<IntrinsicCall>(*slot).intrinsic;
            bool const caches = which == Intrinsic::cache_get || which == Intrinsic::cache_put ||
                                which == Intrinsic::cache_drop;
            found.actor_functions = found.actor_functions || caches;
        }
        for_each_child(*slot, *this);
    }

    void bind(Local& local) override { found.bound.insert(&local); }

    LocalUsage found;

private:
    void use(Local const* local)
    {
        if (!found.uses(local)) {
            found.used.push_back(local);
        }
    }
};

} // namespace

bool LocalUsage::uses(Local const* local) const
{
    return std::find(used.begin(), used.end(), local) != used.end();
}

LocalUsage local_usage_in(Expr& body)
{
    LocalUsageCollector collector;
    Expr* root = &body;
    collector.visit(root);
    return std::move(collector.found);
}

// -- Order of operands

std::vector<std::size_t> written_order(std::span<Expr* const> operands, source::Span whole)
{
    std::vector<std::size_t> order(operands.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    auto const position = [&](std::size_t i) {
        bool const here = operands[i] && whole.contains(operands[i]->span);
        return here ? operands[i]->span.begin : whole.end;
    };
    std::ranges::stable_sort(order, {}, position);
    return order;
}

} // namespace janus::lowering
