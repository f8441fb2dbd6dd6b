// Makes an ordinary grain of a workflow, with a struct for its stored variables.

#include "semantics/workflow/installation.hpp"

#include "semantics/program/value_parts.hpp"
#include "semantics/workflow/code_hashes.hpp"
#include "semantics/workflow/variables.hpp"

#include <cassert>
#include <fmt/format.h>

namespace janus::semantics::workflow {

// -- the frame
// The frame is the struct in which a workflow stores its variables. It is flat, so that each
// collection in it has a journal and is not written again at every step.

namespace {

/// Returns whether a default calls a function, which a blank value must not do.
template <class Fields> bool has_computed_default(Fields const& fields)
{
    return std::ranges::any_of(fields, [](Field const& field) {
        return field.initial && any_node(*field.initial, [](Expr& node) {
                   return node.kind == ExprKind::call_value || node.kind == ExprKind::intrinsic ||
                          node.kind == ExprKind::call;
               });
    });
}

/// Returns whether a member of this type can be reset and encoded while its variable is out of
/// scope. Any other member is an option, in which collections have no journals.
bool has_blank_value(TypeTable& types, TypeRef type)
{
    return !find_rejected_part(types, type, [](ValuePart part) -> PartVerdict {
        Variants const* const variants = part.type->variants;
        // The blank value of a type with cases is its first case, which must be all zero and
        // finite.
        if (part.type->extern_type ||
            (variants &&
             (variants->recursive || (!variants->builtin && !variants->cpp_name.empty()) ||
              variants->cases.empty() || variants->cases[0].number.value_or(0) != 0))) {
            return RejectPart{};
        }
        if ((part.type->structure && has_computed_default(part.type->structure->fields)) ||
            (variants && has_computed_default(variants->cases[0].fields))) {
            return RejectPart{};
        }
        bool const is_empty = part.type->kind == TypeKind::option ||
                              (part.type->structure && part.type->structure->builtin);
        return is_empty ? PartVerdict{AcceptPart{}} : InspectPart{};
    });
}

/// Returns whether the statement is the generated block that ends a state, which needs no braces.
bool is_transition(Stmt const& statement)
{
    Expr const* const value = statement.kind == StmtKind::expression && statement.span.empty()
                                  ? as<ExprStmt>(statement).value
                                  : nullptr;
    return value && value->kind == ExprKind::block && is_never(value->type) &&
           !as<Block>(*value).value;
}

/// The struct that holds the stored variables of one workflow.
class StoredFrame final : private Visitor {
public:
    /// Declares the struct, and adds the fields of a workflow to the grain.
    StoredFrame(Machine const& machine, Nodes& nodes, Actor& grain)
        : machine_(machine), nodes_(nodes), grain_(grain)
    {
        Environment& environment = nodes.environment;
        Struct& type = environment.program.structs.emplace_back();
        type.name = environment.keep(fmt::format("{}Frame", grain.name));
        type.module = grain.module;
        grain.module->declarations.push_back(
            {.kind = Declaration::Kind::structure, .structure = &type});

        auto const types = grain.workflow->protocol->arguments;
        grain.state_locals.front()->mutable_ = true; // The runtime changes `status`.
        add_field("step", environment.string());
        add_field("error", environment.string());
        input_ = add_field("input", environment.option(types[0]));
        add_field("output", environment.option(types[1]));
        frame_ = add_field("frame", environment.types.structure(&type));

        std::map<std::string, Field*> by_name;
        for (Variable const& variable : machine.variables) {
            Local const& local = *variable.local;
            variables_[&local] = &variable;
            if (variable.home != Variable::Home::frame) {
                continue;
            }
            Field*& field = by_name[variable.stored_name];
            if (!field) {
                field =
                    &type.fields.emplace_back(Field{environment.keep(variable.name),
                                                    {},
                                                    has_blank_value(environment.types, local.type)
                                                        ? local.type
                                                        : environment.option(local.type)});
                field->stored_as = variable.stored_name == variable.name
                                       ? ""
                                       : environment.keep(variable.stored_name);
            }
            field->is_secret = field->is_secret || local.is_secret;
            frame_->has_alias = frame_->has_alias || local.has_alias;
            members_[&local] = field;
        }
    }

    /// Replaces the stored locals in the code with members of the frame.
    void rewrite(Expr*& code) { visit(code); }

private:
    Local* add_field(std::string_view name, TypeRef type)
    {
        grain_.state.push_back({name, {}, type});
        Local* const local = grain_.state_locals.emplace_back(nodes_.variable(name, type));
        local->kind = LocalKind::state;
        return local;
    }

    Expr* member(Local const* local, Span span)
    {
        Field const* const field = members_.at(local);
        return nodes_.add(
            FieldAccess{{ExprKind::field, span, field->type}, nodes_.read(frame_, span), field});
    }

    /// Returns the place that holds the local, or null if the local is not stored.
    Expr* read(Local const* local, Span span)
    {
        Expr* const place = local == machine_.input    ? nodes_.read(input_, span)
                            : members_.contains(local) ? member(local, span)
                                                       : nullptr;
        return place && place->type != local->type ? nodes_.method("unwrap", {place}, local->type)
                                                   : place;
    }

    void rewrite_let(Let const& let, Statements& code)
    {
        Variable const& variable = *variables_.at(let.local);
        Expr* value = let.value;
        if (!value) {
            Local* const zero = nodes_.constant("zero", let.local->type);
            code.push_back(nodes_.let(zero, nullptr, let.span));
            value = nodes_.read(zero);
        }
        if (variable.home == Variable::Home::segment) {
            return code.push_back(nodes_.assign(nodes_.read(let.local), value, let.span));
        }
        Expr* const place = member(let.local, {});
        if (place->type != let.local->type) {
            value = nodes_.convert(Conversion::some, value, place->type);
        }
        code.push_back(nodes_.assign(place, value, let.span));
    }

    void rewrite_block(Block& block)
    {
        Statements code;
        Statements* const outer = std::exchange(before_, &code);
        for (Stmt* statement : block.statements) {
            visit(statement);
            auto const declared = variables_.find(
                statement->kind == StmtKind::let ? as<Let>(*statement).local : nullptr);
            if (declared != variables_.end() && declared->second->home != Variable::Home::state) {
                rewrite_let(as<Let>(*statement), code);
            } else if (statement == block.statements.back() && is_transition(*statement)) {
                std::ranges::copy(as<Block>(*as<ExprStmt>(*statement).value).statements,
                                  std::back_inserter(code));
            } else {
                code.push_back(statement);
            }
        }
        if (block.value) {
            visit(block.value);
        }
        block.statements = nodes_.list(code);
        before_ = outer;
    }

    /// A closure that outlives its statement has copies of constants, as it has in any other code.
    void copy_captures(Expr*& closure)
    {
        std::unordered_map<Local const*, Local*> copies;
        for (LocalRef const* const use : free_locals(closure)) {
            if (Expr* const place = use->local->shared_cell ? nullptr : read(use->local, {})) {
                Local* const copy = nodes_.constant(use->local->name, use->local->type);
                before_->push_back(nodes_.let(copy, place));
                copies[use->local] = copy;
            }
        }
        for_each_expression(*closure, [&](Expr& node) {
            if (node.kind == ExprKind::local && copies.contains(as<LocalRef>(node).local)) {
                as<LocalRef>(node).local = copies.at(as<LocalRef>(node).local);
            }
        });
    }

    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::block) {
            return rewrite_block(as<Block>(*slot));
        }
        if (slot->kind == ExprKind::closure && as<Closure>(*slot).kept) {
            copy_captures(slot);
        }
        if (Expr* const place = slot->kind == ExprKind::local
                                    ? read(as<LocalRef>(*slot).local, slot->span)
                                    : nullptr) {
            place->is_matched_in_place = slot->is_matched_in_place;
            place->is_borrowed_name = slot->is_borrowed_name;
            place->is_viewed_as_copy = slot->is_viewed_as_copy;
            slot = place;
            return;
        }
        for_each_child(*slot, *this);
    }

    void visit_function(Function& function) override
    {
        function.accesses = {}; // They name the locals of the original code.
        Visitor::visit_function(function);
    }

    void bind(Local& local) override
    {
        if (local.stands_for) {
            visit(local.stands_for);
        }
    }

    Machine const& machine_;
    Nodes& nodes_;
    Actor& grain_;
    Local* frame_ = nullptr;
    Local* input_ = nullptr;
    std::unordered_map<Local const*, Variable const*> variables_;
    std::unordered_map<Local const*, Field const*> members_;
    Statements* before_ = nullptr; // the statements before the one that is being rewritten
};

// -- the grain

/// Chooses the positions of a machine, and turns its states into code of the grain.
class Installer {
public:
    Installer(Machine& machine, Nodes& nodes, Actor& grain)
        : machine_(machine), nodes_(nodes), grain_(grain), frame_(machine, nodes, grain)
    {}

    /// Adds the positions to `described`.
    void install(Hook& hook, WorkflowSteps& described)
    {
        move_errdefers_to_end();
        choose_positions();
        declare_positions();
        auto* const loop = nodes_.add(While{{StmtKind::while_, hook.span}});
        loop->has_continue = loop->labelled_jump = true;
        fill_transitions(loop);
        std::vector<MatchArm> arms;
        for (State const* const state : machine_.order) {
            if (!case_of(state)) {
                continue;
            }
            bool const begins_segment =
                std::ranges::find(positions_, state) - positions_.begin() < entries_;
            described.states.push_back({case_of(state), begins_segment, can_spin(*state)});
            loop->may_yield = loop->may_yield || described.states.back().may_yield;
            Pattern* const pattern = nodes_.add(CasePattern{
                {PatternKind::case_, {}, position_->type}, case_of(state), {}, nullptr, {}});
            arms.push_back({{}, pattern, nullptr, nodes_.block(code_of(*state))});
        }
        loop->body = nodes_.block({nodes_.statement(nodes_.match(nodes_.read(position_), arms))});
        frame_.rewrite(loop->body);

        Expr* const stored =
            nodes_.runtime("workflow_position<>", {}, position_->type, position_->type);
        Statements code;
        for (Variable const& variable : machine_.variables) {
            if (variable.home == Variable::Home::segment) {
                variable.local->mutable_ = variable.local->assigned = true;
                code.push_back(nodes_.let(variable.local, nullptr));
            }
        }
        code.push_back(nodes_.let(position_, stored, hook.span));
        code.push_back(loop);
        hook.body = nodes_.block(code, TypeKind::never);
        hook.parameters.clear();
        hook.suspends = needs_coroutine(hook.body);
        described.positions = position_->type->variants;
    }

private:
    /// The path without errors then reads from top to bottom, and the `errdefer`s follow in the
    /// order in which they run.
    void move_errdefers_to_end()
    {
        std::vector<State*>& order = machine_.order;
        for (auto block = machine_.deferred.rbegin(); block != machine_.deferred.rend(); ++block) {
            auto const first = std::ranges::find(order, block->entry);
            auto const last = std::find(first, order.end(), block->after);
            if (block->statement->on_error && last != order.end()) {
                std::rotate(first, last + 1, order.end());
            }
        }
    }

    /// Returns whether the state begins a loop whose iterations can skip all their steps.
    static bool can_spin(State const& head)
    {
        std::vector<State const*> open{&head};
        std::set<State const*> seen;
        for (std::size_t at = 0; at < open.size(); ++at) {
            for (Transition const& next : open[at]->transitions) {
                if (next.target == &head && next.kind == Transition::Kind::repeat) {
                    return true;
                }
                if (!next.target->is_step && seen.insert(next.target).second) {
                    open.push_back(next.target);
                }
            }
        }
        return false;
    }

    /// Returns whether the state does nothing but pass on to another one.
    [[nodiscard]] bool is_empty(State const& state) const
    {
        return &state != &machine_.states.front() && !state.is_step && state.code.size() == 1 &&
               state.transitions.size() == 1 &&
               state.transitions[0].kind != Transition::Kind::repeat &&
               is_transition(*state.code[0], state.transitions[0]);
    }

    static bool is_transition(Stmt const& statement, Transition const& transition)
    {
        return statement.kind == StmtKind::expression &&
               as<ExprStmt>(statement).value == transition.code;
    }

    /// Fills `positions_`. A state needs no position if it is empty, or if its code can be inlined
    /// at the only transition to it. The list begins with the start, the steps and their restarts,
    /// because `janus::workflow_position` numbers them in that order.
    void choose_positions()
    {
        std::erase_if(machine_.order, [&](State const* state) { return is_empty(*state); });
        std::set<State const*> entered;
        std::set<State const*> needed;
        for (State* const state : machine_.order) {
            for (Transition& transition : state->transitions) {
                while (is_empty(*transition.target)) {
                    transition.target = transition.target->transitions[0].target;
                }
                if (!entered.insert(transition.target).second ||
                    transition.kind == Transition::Kind::nested ||
                    transition.kind == Transition::Kind::repeat) {
                    needed.insert(transition.target);
                }
            }
        }
        positions_.push_back(machine_.order.front());
        std::ranges::transform(machine_.steps, std::back_inserter(positions_), &Step::state);
        for (Step const& step : machine_.steps) {
            if (step.restart) {
                positions_.push_back(step.restart);
            }
        }
        entries_ = std::ssize(positions_);
        std::ranges::for_each(positions_, [&](State const* state) { needed.erase(state); });
        std::ranges::copy_if(machine_.order, std::back_inserter(positions_),
                             [&](State const* state) { return needed.contains(state); });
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
        position_ = nodes_.constant("position", environment.types.variants(&type));
    }

    /// Returns null if the state has no position.
    [[nodiscard]] Case const* case_of(State const* state) const
    {
        auto const found = std::ranges::find(positions_, state);
        return found == positions_.end()
                   ? nullptr
                   : position_->type->variants->cases.data() + (found - positions_.begin());
    }

    /// Lowering turns a `continue` that has a position as its value into a `goto`.
    Stmt* jump_to(State const* state, While* loop)
    {
        Expr* const position =
            nodes_.add(EnumCase{{ExprKind::enum_case, {}, position_->type}, case_of(state)});
        return nodes_.statement(nodes_.add(
            Jump{{ExprKind::continue_, {}, nodes_.type(TypeKind::never)}, position, loop}));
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
                if (transition.kind == Transition::Kind::suspend) {
                    transition.code->statements =
                        nodes_.list(Statements{nodes_.statement(nodes_.return_())});
                    continue;
                }
                State const* const target = transition.target;
                transition.code->statements = nodes_.list(
                    case_of(target) ? Statements{jump_to(target, loop)} : code_of(*target));
            }
        }
    }

    Machine& machine_;
    Nodes& nodes_;
    Actor& grain_;
    StoredFrame frame_;
    std::vector<State const*> positions_;
    std::ptrdiff_t entries_ = 0; // the number of positions that can begin a segment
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
    auto const steps = std::make_shared<WorkflowSteps>(describe_machine(machine));
    add_code_hashes(machine, nodes.environment.program, grain, *steps);
    Installer(machine, nodes, grain).install(hook, *steps);
    grain.workflow->translated = steps;
    add_protocol_arms(nodes, grain);
}

} // namespace janus::semantics::workflow
