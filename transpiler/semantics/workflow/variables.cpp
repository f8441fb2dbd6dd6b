#include "semantics/workflow/variables.hpp"

#include <unordered_map>

#include <fmt/format.h>

#include "semantics/analyse/logged_secrets.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/sendable.hpp"

namespace janus::semantics::workflow {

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
        find_reached_states();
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
    void find_reached_states()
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
            machine_.problems.push_back(Diagnostic{
                Code::S7005, span,
                fmt::format(
                    "{} {}",
                    is_written ? fmt::format("`{}`", variable.local->name) : "this variable", text)}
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
