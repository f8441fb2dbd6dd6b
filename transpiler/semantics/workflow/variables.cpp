// Replaces aliases, and decides where the other variables of a workflow live.

#include "semantics/workflow/variables.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/analyse/logged_secrets.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/workflow/rules.hpp"

namespace janus::semantics::workflow {

// -- aliases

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
    std::set<Expr const*> of_steps;
    for_each_expression(*code, [&](Expr& node) {
        if (!step_kind(node).empty() && as<Call>(node).arguments.size() > 1) {
            of_steps.insert(as<Call>(node).arguments[1]);
        } else if (node.kind == ExprKind::closure && !of_steps.contains(&node)) {
            for (LocalRef const* const use : free_locals(&node)) {
                machine.captured.insert(use->local);
            }
        }
    });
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

// -- stored variables

namespace {

std::optional<std::string> why_not_stored(Local const& local)
{
    return local.reference ? "a `&mut` reference is not a value" : why_not_storable(local.type);
}

std::vector<Variable*> all_variables(Scope const& scope)
{
    std::vector<Variable*> all = scope.variables;
    all.insert(all.end(), scope.pending.begin(), scope.pending.end());
    return all;
}

/// Computes in which states each variable is live, and from that which variables must be stored.
class VariableChooser final : private Visitor {
public:
    explicit VariableChooser(Machine& machine) : machine_(machine)
    {
        for (Variable& variable : machine.variables) {
            variables_[variable.local] = &variable;
            variable.may_be_missing = variable.origin == Variable::Origin::written &&
                                      variable.local->type->kind == TypeKind::option;
        }
    }

    void run()
    {
        remove_unreached_states();
        for (State* const state : machine_.order) {
            state_ = state;
            for (Stmt* statement : state->code) {
                visit(statement);
            }
        }
        spread_liveness();
        for (Step const& step : machine_.steps) {
            store_at(step);
        }
        for (Variable& variable : machine_.variables) {
            if (variable.home == Variable::Home::segment &&
                variable.origin != Variable::Origin::control) {
                check_storable(variable);
            }
        }
    }

private:
    void remove_unreached_states()
    {
        std::vector<State*> open{&machine_.states.front()};
        for (Step const& step : machine_.steps) {
            open.insert(open.end(), {step.state, step.restart ? step.restart : step.state});
        }
        while (!open.empty()) {
            State& state = *open.back();
            open.pop_back();
            if (!std::exchange(state.is_reached, true)) {
                std::ranges::transform(state.transitions, std::back_inserter(open),
                                       &Transition::target);
            }
        }
        std::erase_if(machine_.order, [](State const* state) { return !state->is_reached; });
    }

    Variable* variable_in(Expr const& node)
    {
        return node.kind == ExprKind::local ? variables_[as<LocalRef>(node).local] : nullptr;
    }

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (Variable* const variable = variable_in(*slot)) {
            bind(*variable->local);
            if (make_live(*state_, variable)) {
                variable->home = Variable::Home::segment;
                later_uses_.emplace(variable,
                                    slot->span.empty() ? variable->local->span : slot->span);
            }
        } else if (slot->kind == ExprKind::call && is_unwrap(*as<Call>(*slot).function)) {
            // A test before the step may be what has proved that the option has a value.
            Variable* const option = variable_in(*as<Call>(*slot).arguments[0]);
            if (option && !state_->live.contains(option) &&
                std::ranges::count(state_->scope.variables, option) != 0) {
                option->may_be_missing = false;
            }
        }
        for_each_child(*slot, *this);
    }

    void visit(Stmt*& slot) override
    {
        auto const* const let = slot->kind == StmtKind::let ? &as<Let>(*slot) : nullptr;
        auto const* const assign = slot->kind == StmtKind::assign ? &as<Assign>(*slot) : nullptr;
        Local* const target = let ? let->local : assign ? changed_local(*assign->target) : nullptr;
        Expr const* const value = let ? let->value : assign ? assign->value : nullptr;
        if (value && variables_[target] && reveals_secret(*value)) {
            target->is_secret = true;
        }
        for_each_child(*slot, *this);
    }

    void bind(Local& local) override
    {
        if (Variable* const variable = variables_[&local];
            variable && variable->origin == Variable::Origin::control) {
            variable->home = Variable::Home::segment;
        }
    }

    static bool make_live(State& state, Variable const* variable)
    {
        return std::ranges::count(state.scope.variables, variable) != 0 &&
               state.live.insert(variable).second;
    }

    /// A deferred block checks its variables itself, because an instance that has not registered
    /// the block does not need them.
    void spread_liveness()
    {
        for (bool has_changed = true; std::exchange(has_changed, false);) {
            for (auto state = machine_.order.rbegin(); state != machine_.order.rend(); ++state) {
                std::vector<State const*> later = (*state)->registers;
                if ((*state)->restart) {
                    later.push_back((*state)->restart);
                }
                for (Transition const& transition : (*state)->transitions) {
                    if (transition.kind != Transition::Kind::registered) {
                        later.push_back(transition.target);
                    }
                }
                for (State const* const next : later) {
                    for (Variable const* const variable : next->live) {
                        has_changed = make_live(**state, variable) || has_changed;
                    }
                }
            }
        }
    }

    bool check_storable(Variable const& variable)
    {
        auto const reason = why_not_stored(*variable.local);
        if (reason && variable.home != Variable::Home::state &&
            reported_.insert(&variable).second) {
            bool const is_written = variable.origin == Variable::Origin::written;
            Diagnostic problem{
                Code::S7005, is_written ? later_uses_.at(&variable) : variable.local->span,
                is_written
                    ? fmt::format("`{}` is used after a step has begun, but it cannot be stored",
                                  variable.local->name)
                    : "this value is needed after a step, but it cannot be stored"};
            if (is_written) {
                problem.at(variable.local->span, "declared here");
            }
            machine_.problems.push_back(problem.note(*reason).suggest(
                "create it where it is used, such as in the closure of `step.run`; keep only plain "
                "data or a `GrainRef`"));
        }
        return !reason;
    }

    void store_at(Step const& step)
    {
        std::map<std::string, Variable const*> in_scope;
        int temporaries = 0;
        for (Variable* const variable : all_variables(step.state->scope)) {
            bool const is_unused = variable->origin == Variable::Origin::temporary &&
                                   variable->home == Variable::Home::state;
            if (is_unused || !check_storable(*variable)) {
                continue;
            }
            variable->home = Variable::Home::frame;
            if (variable->name.empty()) {
                variable->stored_name = variable->name =
                    fmt::format("{}.temporary.{}", step.name, ++temporaries);
            }
            Variable const& outer =
                *in_scope.emplace(variable->stored_name, variable).first->second;
            Variable const& first =
                *by_name_.emplace(variable->stored_name, variable).first->second;
            if (&outer != variable) {
                report_clash(*variable, outer,
                             "shadows another variable, and both are stored at a step");
            } else if (first.local->type != variable->local->type) {
                report_clash(*variable, first,
                             "is stored under the same name as a variable of another type");
            }
        }
    }

    void report_clash(Variable const& variable, Variable const& other, std::string_view text)
    {
        Span const span = variable.local->span;
        if (std::ranges::count(machine_.problems, span, &Diagnostic::span) == 0) {
            bool const is_written = variable.origin == Variable::Origin::written;
            machine_.problems.push_back(
                diagnostic(Code::S7005, span, "{} {}",
                           is_written ? fmt::format("`{}`", variable.local->name) : "this variable",
                           text)
                    .at(other.local->span, "the other one is declared here")
                    .suggest("give one of them another name"));
        }
    }

    Machine& machine_;
    State* state_ = nullptr;
    std::unordered_map<Local const*, Variable*> variables_; // null for any other local
    std::unordered_map<Variable const*, Span> later_uses_;
    std::map<std::string, Variable const*> by_name_;
    std::set<Variable const*> reported_;
};

/// Returns the names of the steps that can follow without another step between them.
StoredNames next_steps(Machine const& machine, Step const& from)
{
    std::vector<State const*> open{from.state};
    std::set<State const*> reached;
    for (std::size_t at = 0; at < open.size(); ++at) {
        for (Transition const& transition : open[at]->transitions) {
            if (reached.insert(transition.target).second && !transition.target->is_step) {
                open.push_back(transition.target);
            }
        }
    }
    StoredNames names;
    for (Step const& step : machine.steps) {
        if (reached.contains(step.state)) {
            names.push_back(step.name);
        }
    }
    return names;
}

/// Returns whether an instance passes a declaration with this stored name at most once.
bool is_declared_once(Machine const& machine, Variable const& variable)
{
    return !variable.is_in_loop &&
           std::ranges::count(machine.variables, variable.stored_name, &Variable::stored_name) == 1;
}

WorkflowVariables describe_variables(Machine const& machine, State const& state)
{
    WorkflowVariables described;
    for (Variable const* const variable : stored_variables(state)) {
        bool const is_used =
            state.live.contains(variable) || std::ranges::count(state.scope.pending, variable) != 0;
        StoredNames& names = !is_used                               ? described.unused
                             : !variable->may_be_missing            ? described.needs
                             : is_declared_once(machine, *variable) ? described.optional
                                                                    : described.optional_in_loop;
        names.push_back(variable->stored_name);
    }
    return described;
}

} // namespace

void choose_stored_variables(Machine& machine)
{
    VariableChooser(machine).run();
}

std::vector<Variable const*> stored_variables(State const& state)
{
    std::vector<Variable const*> stored;
    std::ranges::copy_if(all_variables(state.scope), std::back_inserter(stored),
                         [](Variable const* one) { return one->home == Variable::Home::frame; });
    return stored;
}

WorkflowSteps describe_machine(Machine const& machine)
{
    WorkflowSteps workflow;
    for (Step const& step : machine.steps) {
        workflow.steps.push_back({step.name, step.shown_name, step.kind, step.result,
                                  step.is_retired, step.block != nullptr,
                                  describe_variables(machine, *step.state),
                                  next_steps(machine, step)});
    }
    for (Deferred const& deferred : machine.deferred) {
        WorkflowBlock& block = workflow.deferred.emplace_back(deferred.names);
        block.variables = describe_variables(machine, *deferred.body);
        block.variables.unused.clear();
        // The way in which a block is left is set just before its deferred code runs.
        for (Variable const* const variable : stored_variables(*deferred.body)) {
            if (std::ranges::count(deferred.outer_variables, variable) == 0) {
                std::erase(block.variables.needs, variable->stored_name);
            }
        }
        for (auto const& exit : deferred.exits) {
            block.exits.push_back(exit.first);
        }
    }
    return workflow;
}

} // namespace janus::semantics::workflow
