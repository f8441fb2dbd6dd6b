#include "semantics/workflow/installation.hpp"

#include <cassert>

#include <fmt/format.h>

#include "semantics/workflow/frame.hpp"
#include "semantics/workflow/variables.hpp"

namespace janus::semantics::workflow {

namespace {

class Installer {
public:
    Installer(Machine& machine, Nodes& nodes, Actor& grain)
        : machine_(machine), nodes_(nodes), grain_(grain), frame_(machine, nodes, grain)
    {}

    void install(Hook& hook)
    {
        fill_checks();
        choose_positions();
        declare_positions();
        auto* const loop = nodes_.add(While{{StmtKind::while_, hook.span}});
        loop->has_continue = loop->labelled_jump = true;
        // A loop whose steps are all skipped may run for long.
        loop->may_yield = std::ranges::any_of(machine_.order, &State::after_loop);
        fill_transitions(loop);
        std::vector<MatchArm> arms;
        for (State const* const state : positions_) {
            Pattern* const pattern = nodes_.add(CasePattern{
                {PatternKind::case_, {}, position_->type}, case_of(state), {}, nullptr, {}});
            arms.push_back({{}, pattern, nullptr, nodes_.block(code_of(*state))});
        }
        loop->body = nodes_.block({nodes_.statement(nodes_.match(nodes_.read(position_), arms))});
        frame_.rewrite(loop->body);

        Statements code{nodes_.let(position_, stored_position(), hook.span)};
        for (Variable const& variable : machine_.variables) {
            if (variable.home == Variable::Home::segment) {
                variable.local->mutable_ = variable.local->assigned = true;
                code.push_back(nodes_.let(variable.local, nullptr));
            }
        }
        code.push_back(loop);
        hook.body = nodes_.block(code, TypeKind::never);
        hook.parameters.clear();
        hook.suspends = needs_coroutine(hook.body);
    }

private:
    void fill_checks()
    {
        for (Step const& step : machine_.steps) {
            step.cleanup->statements = nodes_.list(
                Statements{frame_.call("frame_keep", describe_variables(*step.state).has)});
        }
        for (Block* const end : machine_.ends) {
            end->statements = nodes_.list(Statements{frame_.call("frame_keep", {})});
        }
        for (State const* const state : machine_.order) {
            if (state->check) {
                state->check->statements = nodes_.list(checks_of(*state));
            }
        }
    }

    Statements checks_of(State const& state)
    {
        Statements checks;
        if (state.is_step) {
            std::vector<std::string> marks;
            for (Deferred const* const deferred : state.scope.deferred) {
                marks.insert(marks.end(), deferred->marks.begin(), deferred->marks.end());
            }
            checks.push_back(frame_.call("frame_allow", marks));
        }
        WorkflowPlace const place = describe_variables(state);
        if (!place.needs.empty()) {
            checks.push_back(frame_.call("frame_require", place.needs));
        }
        for (std::string const& name : place.optional) {
            if (is_declared_once(name)) {
                checks.push_back(frame_.call("frame_restore", {name}));
            }
            checks.push_back(frame_.call("frame_null_if_missing", {name}));
        }
        return checks;
    }

    /// Returns whether an instance passes a declaration with this stored name at most once.
    [[nodiscard]] bool is_declared_once(std::string const& name) const
    {
        auto const& all = machine_.variables;
        return std::ranges::count(all, name, &Variable::stored_name) == 1 &&
               !std::ranges::find(all, name, &Variable::stored_name)->is_in_loop;
    }

    /// Returns whether the state does nothing but pass on to another one.
    [[nodiscard]] bool is_empty(State const& state) const
    {
        return &state != &machine_.states.front() && state.code.size() == 1 &&
               state.transitions.size() == 1 &&
               state.transitions[0].kind != Transition::Kind::repeat &&
               is_transition(*state.code[0], state.transitions[0]);
    }

    static bool is_transition(Stmt const& statement, Transition const& transition)
    {
        return statement.kind == StmtKind::expression &&
               as<ExprStmt>(statement).value == transition.code;
    }

    /// A state needs no position if it is empty, or if its code can replace the only way to it.
    void choose_positions()
    {
        std::erase_if(machine_.order, [&](State const* state) { return is_empty(*state); });
        std::set<State const*> entered;
        std::set<State const*> needed{machine_.order.front()};
        for (State* const state : machine_.order) {
            for (Transition& transition : state->transitions) {
                while (is_empty(*transition.target)) {
                    transition.target = transition.target->transitions[0].target;
                }
                if (!entered.insert(transition.target).second ||
                    transition.kind == Transition::Kind::nested) {
                    needed.insert(transition.target);
                }
            }
        }
        std::ranges::copy_if(
            machine_.order, std::back_inserter(positions_),
            [&](State const* state) { return state->is_step || needed.contains(state); });
    }

    void declare_positions()
    {
        Environment& environment = nodes_.environment;
        Variants& type = environment.program.variants.emplace_back();
        type.name = environment.keep(fmt::format("{}Position", grain_.name));
        type.module = grain_.module;
        type.payload_free = true;
        std::set<std::string> taken;
        for (State const* const state : positions_) {
            std::string name = identifier_of(state->name);
            for (int number = 2; !taken.insert(name).second; ++number) {
                name = identifier_of(fmt::format("{} {}", state->name, number));
            }
            type.cases.emplace_back().name = environment.keep(name);
        }
        grain_.module->declarations.push_back(
            {.kind = Declaration::Kind::variants, .variants = &type});
        position_ = nodes_.variable("position", environment.types.variants(&type));
    }

    /// Returns null if the state has no position.
    [[nodiscard]] Case const* case_of(State const* state) const
    {
        auto const found = std::ranges::find(positions_, state);
        return found == positions_.end()
                   ? nullptr
                   : position_->type->variants->cases.data() + (found - positions_.begin());
    }

    Expr* position_of(State const* state)
    {
        return nodes_.add(EnumCase{{ExprKind::enum_case, {}, position_->type}, case_of(state)});
    }

    /// Returns the code of the state, followed by that of the states that only it leads to.
    [[nodiscard]] Statements code_of(State const& first) const
    {
        Statements code = first.code;
        for (State const* state = &first; !state->transitions.empty() &&
                                          is_transition(*code.back(), state->transitions.back()) &&
                                          !case_of(state->transitions.back().target);) {
            state = state->transitions.back().target;
            code.pop_back();
            code.insert(code.end(), state->code.begin(), state->code.end());
        }
        return code;
    }

    void fill_transitions(While* loop)
    {
        for (State const* const state : machine_.order) {
            for (Transition const& transition : state->transitions) {
                State const* const target = transition.target;
                Expr* const next = nodes_.add(
                    Jump{{ExprKind::continue_, {}, nodes_.type(TypeKind::never)}, nullptr, loop});
                transition.code->statements = nodes_.list(
                    case_of(target)
                        ? Statements{nodes_.assign(nodes_.read(position_), position_of(target)),
                                     nodes_.statement(next)}
                        : code_of(*target));
            }
        }
    }

    /// Returns the code that finds the position for the name of the stored step.
    Expr* stored_position()
    {
        TypeRef const string = nodes_.environment.string();
        std::vector<MatchArm> arms;
        for (State const* const state : positions_) {
            if (state->is_step || state == positions_.front()) {
                Pattern* const name =
                    nodes_.add(LiteralPattern{{PatternKind::literal, {}, string},
                                              nodes_.text(state->is_step ? state->name : "")});
                arms.push_back({{}, name, nullptr, position_of(state)});
            }
        }
        Local* const other = nodes_.constant("unknown", string);
        std::vector<InterpolationPart> const parts{
            {"this version has no step '", nodes_.read(other), {}}, {"'", nullptr, {}}};
        Expr* const reason =
            nodes_.add(Interpolation{{ExprKind::interpolation, {}, string}, nodes_.list(parts)});
        arms.push_back({{},
                        nodes_.binding(other),
                        nullptr,
                        nodes_.runtime("workflow_stuck", {reason}, nodes_.type(TypeKind::never))});
        Call* const stored = nodes_.runtime("workflow_position", {}, string);
        stored->function->name = "stored_step";
        Expr* const chosen = nodes_.match(stored, arms);
        chosen->type = position_->type;
        return chosen;
    }

    Machine& machine_;
    Nodes& nodes_;
    Actor& grain_;
    StoredFrame frame_;
    std::vector<State const*> positions_;
    Local* position_ = nullptr;
};

/// Puts the arms for `Start`, `Result` and `Cancel` before those of the program.
void add_protocol_arms(Nodes& nodes, Actor& grain)
{
    Environment& environment = nodes.environment;
    TypeRef const protocol = grain.workflow->protocol;
    Local* const payloads[] = {
        nodes.constant("argument", protocol->arguments[0]),
        nodes.constant("reply", environment.types.structure(environment.builtins.reply,
                                                            {protocol->arguments[1]})),
        nullptr};
    constexpr std::string_view functions[] = {"workflow_start", "workflow_result",
                                              "workflow_cancel"};
    std::vector<Arm> arms(std::size(functions));
    for (std::size_t at = 0; at < arms.size(); ++at) {
        Case const& message = protocol->variants->cases[at];
        CasePattern pattern{{PatternKind::case_, {}, protocol}, &message, {}, nullptr, {}};
        if (grain.protocols.size() > 1) {
            pattern.protocol = static_cast<std::size_t>(
                std::ranges::find(grain.protocols, protocol) - grain.protocols.begin());
        }
        std::vector<Expr*> arguments;
        if (payloads[at]) {
            pattern.elements = nodes.list(std::vector{nodes.binding(payloads[at])});
            arguments.push_back(nodes.read(payloads[at]));
        }
        Call* const call = nodes.runtime(functions[at], arguments);
        if (message.reply_field < 0) {
            call->function->declared_effects.add({EffectKind::changes_grain});
        }
        arms[at].pattern = nodes.add(pattern);
        arms[at].body = nodes.block({nodes.statement(call)});
        arms[at].cases = {&message};
    }
    grain.arms.insert(grain.arms.begin(), arms.begin(), arms.end());
}

} // namespace

void install_machine(Machine& machine, Nodes& nodes, Actor& grain, Hook& hook)
{
    assert(machine.problems.empty());
    auto const steps = std::make_shared<WorkflowSteps>();
    describe_machine(machine, *steps);
    grain.workflow->translated = steps;
    Installer(machine, nodes, grain).install(hook);
    add_protocol_arms(nodes, grain);
}

} // namespace janus::semantics::workflow
