#include "semantics/workflow/aliases.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/analyse/logged_secrets.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/workflow/cloner.hpp"
#include "semantics/workflow/step_users.hpp"

namespace janus::semantics::workflow {

namespace {

/// Each use of an alias gets its own copy of the value, so a larger constant is stored instead.
constexpr int max_constant_nodes = 200;

/// Returns the expression that a name stands for, or null.
Expr* definition_of(Machine const& machine, Expr const& name)
{
    if (name.kind == ExprKind::global) {
        Global const& global = *as<GlobalRef>(name).global;
        return global.mutable_ || global.deferred ? nullptr : global.initial;
    }
    auto const alias = name.kind == ExprKind::local ? machine.aliases.find(as<LocalRef>(name).local)
                                                    : machine.aliases.end();
    return alias == machine.aliases.end() ? nullptr : alias->second;
}

/// Returns whether the node yields a constant if its operands are constants.
bool keeps_constant(Expr const& node)
{
    switch (node.kind) {
    case ExprKind::integer:
    case ExprKind::floating:
    case ExprKind::string:
    case ExprKind::bytes:
    case ExprKind::boolean:
    case ExprKind::none:
    case ExprKind::enum_case:
    case ExprKind::unary:
    case ExprKind::construct:
    case ExprKind::construct_case:
    case ExprKind::tuple:
    case ExprKind::list:
    case ExprKind::tuple_element:
        return true;
    case ExprKind::field:
        return !as<FieldAccess>(node).case_;
    case ExprKind::binary:
    case ExprKind::convert:
    case ExprKind::interpolation:
    case ExprKind::map:
        return !effects_of_node(node).calls_impls;
    case ExprKind::call: { // for example `3.days`
        Function const& callee = *as<Call>(node).function;
        return !callee.module && is_native(callee) && callee.declared_effects.empty() &&
               is_library_type(node.type, {"Duration"});
    }
    default:
        return false;
    }
}

bool is_constant(Machine const& machine, Expr& value, int& budget)
{
    if (--budget < 0) {
        return false;
    }
    if (Expr* const definition = definition_of(machine, value)) {
        return is_constant(machine, *definition, budget);
    }
    return keeps_constant(value) && !why_not_storable(value.type) &&
           std::ranges::all_of(operands_of(value), [&](Expr** operand) {
               return is_constant(machine, **operand, budget);
           });
}

bool is_invariant_local(Flow const& flow, Local const& local, std::vector<Expr*> const* meanwhile)
{
    if (flow.machine.aliases.contains(&local) || &local == flow.machine.input ||
        local.kind == LocalKind::actor_parameter) {
        return true;
    }
    if (std::ranges::count(flow.enclosing<Variable*>(), &local, &Variable::local) == 0 ||
        local.reference || local.stands_for || why_not_storable(local.type)) {
        return false;
    }
    // The accesses of a closure name the locals of the code from which it was copied.
    auto const may_run_closure_with_it = [&](Expr const& node) {
        if (node.kind == ExprKind::closure) {
            return !as<Closure>(node).function->is_step_effect &&
                   std::ranges::count(free_locals(const_cast<Expr*>(&node)), &local,
                                      &LocalRef::local) != 0;
        }
        return (node.kind == ExprKind::local && may_hold_code(node.type)) ||
               (node.kind == ExprKind::call &&
                as<Call>(node).function->kind == FunctionKind::closure);
    };
    auto const may_change_it = [&](Expr* code) {
        return find_node(code, may_run_closure_with_it) ||
               std::ranges::count(written_locals(accesses_of(*code)), &local) != 0;
    };
    return !local.mutable_ || (meanwhile && !flow.machine.captured.contains(&local) &&
                               !local.has_alias && std::ranges::none_of(*meanwhile, may_change_it));
}

class AliasReplacer final : public Visitor {
public:
    AliasReplacer(Machine& machine, Nodes& nodes) : machine_(machine), nodes_(nodes) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (Expr* const value =
                slot->kind == ExprKind::local ? definition_of(machine_, *slot) : nullptr) {
            slot = copy_for(*slot, value);
            return;
        }
        for_each_child(*slot, *this);
        // The cloner has made `let stock = Stock(item)` a `GrainRef`, and its uses convert it back.
        if (Expr* const inner = converted_reference(*slot)) {
            Expr* const original = converted_reference(*inner);
            slot = original && original->type == slot->type ? original : slot;
        }
    }

    void bind(Local& local) override
    {
        if (local.stands_for) {
            visit(local.stands_for);
        }
    }

private:
    static Expr* converted_reference(Expr const& node)
    {
        return node.kind == ExprKind::convert &&
                       as<Convert>(node).conversion == Conversion::grain_ref
                   ? as<Convert>(node).operand
                   : nullptr;
    }

    /// `Local::stands_for` shares nodes with the code, so one use always gets the same copy.
    Expr* copy_for(Expr const& use, Expr* value)
    {
        Expr*& copy = copies_[&use];
        if (!copy) {
            copy = Cloner(nodes_).copy(value);
            visit(copy);
            machine_.alias_sources[copy] = value->span;
            copy->span = use.span;
            copy->is_viewed_as_copy = use.is_viewed_as_copy;
        }
        return copy;
    }

    Machine& machine_;
    Nodes& nodes_;
    std::unordered_map<Expr const*, Expr*> copies_;
};

} // namespace

void note_captures(Machine& machine, Expr* code)
{
    struct Finder final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            if (!step_kind(*slot).empty() && as<Call>(*slot).arguments.size() > 1) {
                of_steps.insert(as<Call>(*slot).arguments[1]);
            } else if (slot->kind == ExprKind::closure && !of_steps.contains(slot)) {
                std::ranges::transform(free_locals(slot), std::inserter(*found, found->end()),
                                       &LocalRef::local);
            }
            for_each_child(*slot, *this);
        }
        std::set<Expr const*> of_steps;
        std::set<Local const*>* found = nullptr;
    } finder;
    finder.found = &machine.captured;
    finder.visit(code);
}

bool is_constant(Machine const& machine, Expr& value)
{
    int budget = max_constant_nodes;
    return is_constant(machine, value, budget);
}

bool is_invariant(Flow const& flow, Expr& value, std::vector<Expr*> const* meanwhile)
{
    if (is_constant(flow.machine, value)) {
        return true;
    }
    if (value.kind == ExprKind::local) {
        return is_invariant_local(flow, *as<LocalRef>(value).local, meanwhile);
    }
    bool const is_part = value.kind == ExprKind::tuple_element ||
                         (value.kind == ExprKind::field && !as<FieldAccess>(value).case_);
    return (is_part || makes_reference(value)) &&
           std::ranges::all_of(operands_of(value), [&](Expr** operand) {
               return is_invariant(flow, **operand, meanwhile);
           });
}

bool try_add_alias(Flow& flow, Local const& local, Expr* value, std::vector<Expr*> const* meanwhile)
{
    // What is computed from an alias would not inherit the mark `@secret`.
    return value && !local.mutable_ && !local.reference && !local.has_alias &&
           local.type == value->type && (!local.is_secret || reveals_secret(*value)) &&
           is_invariant(flow, *value, meanwhile) &&
           flow.machine.aliases.emplace(&local, value).second;
}

Expr const& resolve_alias(Machine const& machine, Expr const& value)
{
    Expr const* const definition = definition_of(machine, value);
    return definition ? resolve_alias(machine, *definition) : value;
}

void replace_aliases(Machine& machine, Nodes& nodes)
{
    AliasReplacer replacer(machine, nodes);
    for (State* const state : machine.order) {
        for (Stmt*& statement : state->code) {
            replacer.visit(statement);
        }
    }
}

} // namespace janus::semantics::workflow
