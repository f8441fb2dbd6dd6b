// Translates the code of a machine, or of a function that it calls, into a code graph.

#include "semantics/workflow/code_graph.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/environment/zero_values.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/text/dump.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/workflow/graph_writer.hpp"
#include "semantics/workflow/variables.hpp"

namespace janus::semantics::workflow {

namespace {

bool is_place_or_variable(Expr const& node)
{
    return around(node) || node.kind == ExprKind::local || node.kind == ExprKind::global;
}

bool is_transparent(Convert const& node)
{
    return makes_reference(node) || node.conversion == Conversion::plain_function ||
           node.conversion == Conversion::one_of || node.conversion == Conversion::forget;
}

/// Builds one code graph, by following the values and the control flow of the code.
class GraphBuilder {
public:
    GraphBuilder(GraphContext& context, GraphContext::Summarise const& summarise)
        : context_(context), machine_(context.machine), calls_(out_, context, summarise)
    {}

    CodeGraph build_machine()
    {
        for (Variable const& variable : machine_.variables) {
            out_.graph.of_machine[&variable] = variables_.add_stored(*variable.local);
        }
        std::unordered_map<State const*, GraphNode*> beginnings;
        for (State const* const state : machine_.order) {
            beginnings[state] = out_.add_mark();
        }
        for (State const* const state : machine_.order) {
            for (Transition const& transition : state->transitions) {
                GraphNode* const target = transitions_[transition.code] =
                    beginnings.at(transition.target);
                if (transition.kind == Transition::Kind::repeat) {
                    target->kind = GraphNode::Kind::action;
                    target->label = digest_of("loop");
                }
            }
        }
        for (Step const& step : machine_.steps) {
            entries_[step.entry] = &step;
            out_.graph.steps[&step].resumed = beginnings.at(step.state);
            if (step.restart) {
                GraphNode* const restart = beginnings.at(step.restart);
                restart->kind = GraphNode::Kind::action;
                restart->label = digest_of("evaluate step");
                out_.graph.steps[&step].reached = restart;
            }
        }
        for (State const* const state : machine_.order) {
            out_.branch_from(beginnings.at(state));
            std::ranges::for_each(state->code, [&](Stmt* one) { statement(*one); });
        }
        out_.move_to(&out_.graph.nodes.front());
        initialise_fields();
        out_.jump(beginnings.at(machine_.order.front()));
        return std::move(out_.graph);
    }

    CodeGraph build(CalledCode code)
    {
        if (code.function) {
            whole_function(*code.function);
        } else {
            Term const* const initial = value(*code.body);
            out_.act(digest_of("return"), {initial});
        }
        return std::move(out_.graph);
    }

private:
    using Terms = GraphWriter::Terms;
    using Path = GraphWriter::Path;
    using Paths = GraphWriter::Paths;
    using Outcomes = GraphWriter::Outcomes;

    struct Caller {
        TypeRef result;
        std::size_t open_defers;
        Outcomes returns = {};
    };
    struct LoopEnds {
        GraphNode* head;
        std::size_t open_defers;
        Paths breaks = {};
    };

    // -- variables

    Term const* local_value(Local const& local)
    {
        auto const& key = context_.grain.parameters;
        if (auto const part = std::ranges::find(key, &local); part != key.end()) {
            return out_.operation(digest_of("key", static_cast<std::size_t>(part - key.begin())));
        }
        if (&local == machine_.input) {
            return out_.operation(digest_of("input"));
        }
        if (auto const lent = lent_.find(&local); lent != lent_.end()) {
            return value(*lent->second);
        }
        Field const* const field = context_.grain.field_of(&local);
        if (!field) {
            return out_.read(variables_.of(local));
        }
        if (field->initial && !field->mutable_) {
            return initial_value(*field->initial);
        }
        Term const* const read =
            calls_.with_hooks(out_.read(variables_.of(local)), &local, nullptr);
        // Each activation computes a transient field again.
        return field->transient
                   ? out_.operation(digest_of("transient"), {first_value(*field), read})
                   : read;
    }

    Term const* global_value(Global const& global)
    {
        // Each process sets a variable to its initial value again.
        Term const* const initial = global.initial    ? initial_value(*global.initial)
                                    : global.deferred ? calls_.declaration_in_script(global)
                                                      : calls_.zero_of(global.type);
        if (global.initial && !global.mutable_) {
            return initial;
        }
        Term const* const read = out_.read(variables_.add_named(digest_of("global", global.name)));
        return out_.operation(digest_of("transient"),
                              {initial, calls_.with_hooks(read, nullptr, &global)});
    }

    /// An instance keeps the initial values of the version that has started it. Plain zero values
    /// are left out, so that a field can be added for later code.
    void initialise_fields()
    {
        Terms values;
        for (Field const& field : context_.grain.state) {
            std::string_view const name = stored_name_of(field);
            auto const uses_it = [&](GraphNode const& node) { return node.fields.contains(name); };
            if (field.mutable_ && !field.transient &&
                (field.initial ? !is_zero_literal(*field.initial)
                               : !defaults_in_zero(field.type).empty()) &&
                std::ranges::any_of(out_.graph.nodes, uses_it)) {
                values.push_back(out_.operation(digest_of(name), {first_value(field)}));
            }
        }
        if (!values.empty()) {
            out_.act(digest_of("fields"),
                     {out_.operation(digest_of("values"), values, Term::Kind::set)});
        }
    }

    Term const* first_value(Field const& field)
    {
        return field.initial ? initial_value(*field.initial) : calls_.zero_of(field.type);
    }

    Term const* initial_value(Expr& initial)
    {
        return is_constant(machine_, initial) ? value(initial) : calls_.add({&initial});
    }

    /// Returns the term for a place that the next action may change, and adds its variable.
    Term const* place(Expr& node, std::vector<GraphVariable*>& written)
    {
        if (node.kind == ExprKind::local) {
            Local const& local = *as<LocalRef>(node).local;
            if (auto const lent = lent_.find(&local); lent != lent_.end()) {
                return place(*lent->second, written);
            }
            if (around(node)) {
                place(*local.stands_for, written);
            }
            return out_.place(written.emplace_back(variables_.of(local)));
        }
        if (node.kind == ExprKind::global) {
            return out_.place(
                variables_.add_named(digest_of("global", as<GlobalRef>(node).global->name)));
        }
        if (!around(node)) {
            return value(node);
        }
        Terms parts;
        for (Expr** const operand : operands_of(node)) {
            parts.push_back(parts.empty() ? place(**operand, written) : value(**operand));
        }
        calls_.add_implicit_code(node, parts);
        return out_.operation(label_of(node), parts);
    }

    /// Returns the term for a place into which references will point.
    Term const* borrow(Expr& node)
    {
        std::vector<GraphVariable*> written;
        Term const* const borrowed = place(node, written);
        return out_.write(digest_of("borrow"), {borrowed}, written);
    }

    // -- expressions

    /// Handles a node that evaluates each of its operands once. A constructor or a pure operation
    /// is only a term. Any other operation becomes an action, which records the variables that it
    /// may change.
    Term const* operation(Expr& node)
    {
        std::vector<Expr**> const operands = operands_of(node);
        std::vector<Expr*> changed = changed_arguments(node);
        if (Expr const* const viewed = viewed_by(node)) {
            changed.push_back(const_cast<Expr*>(viewed));
        }
        std::vector<GraphVariable*> written;
        Terms parts(operands.size());
        bool is_pure = changed.empty() && is_plain_data(node.type);
        for (Expr** const operand : operands_in_order(node)) {
            is_pure = is_pure && is_plain_data((*operand)->type);
            parts[static_cast<std::size_t>(std::ranges::find(operands, operand) -
                                           operands.begin())] =
                std::ranges::count(changed, *operand) != 0 ? place(**operand, written)
                                                           : value(**operand);
        }
        std::vector<Field const*> const fields = constructed_fields(node);
        for (std::size_t at = 0; at < fields.size(); ++at) {
            parts[at] = out_.operation(digest_of(stored_name_of(*fields[at])), {parts[at]});
        }
        if (node.kind == ExprKind::construct || node.kind == ExprKind::construct_case) {
            return out_.operation(label_of(node), parts, Term::Kind::set);
        }
        calls_.add_implicit_code(node, parts);
        bool const is_unseen = node.kind == ExprKind::call_value ||
                               (node.kind == ExprKind::call && as<Call>(node).function->module);
        if (makes_reference(node) || (is_pure && !is_unseen && parts.size() == operands.size() &&
                                      effects_of_node(node).effects.empty())) {
            return out_.operation(label_of(node), parts);
        }
        for (Local const* const local : written_locals(accesses_during(node))) {
            if (variables_.has(*local)) {
                written.push_back(variables_.of(*local));
            }
        }
        return out_.write(label_of(node), parts, written);
    }

    Term const* value(Expr& node)
    {
        if (node.kind != ExprKind::block) {
            out_.note_source(head_of(node.span));
        }
        if (auto const alias = machine_.alias_sources.find(&node);
            alias != machine_.alias_sources.end()) {
            out_.note_source(alias->second);
        }
        Term const* const made = node.is_matched_in_place && is_place_or_variable(node)
                                     ? borrow(node)
                                 : entries_.contains(&node) ? enter(*entries_.at(&node))
                                                            : value_by_kind(node);
        if (is_never(node.type)) {
            out_.stop();
        }
        return has_value(node.type) ? made : out_.unit();
    }

    Term const* value_by_kind(Expr& node)
    {
        switch (node.kind) {
        case ExprKind::local:
            return local_value(*as<LocalRef>(node).local);
        case ExprKind::global:
            return global_value(*as<GlobalRef>(node).global);
        case ExprKind::call:
            return call(as<Call>(node));
        case ExprKind::convert:
            return is_transparent(as<Convert>(node)) ? value(*as<Convert>(node).operand)
                                                     : operation(node);
        case ExprKind::block:
            return block(as<Block>(node), [&](Expr& last) { return value(last); });
        case ExprKind::and_:
        case ExprKind::or_:
        case ExprKind::if_:
        case ExprKind::match:
        case ExprKind::catch_:
        case ExprKind::coalesce:
        case ExprKind::option_chain: {
            Paths ends;
            choice(node, ends);
            return out_.join(ends);
        }
        case ExprKind::propagate:
            return propagate(as<Propagate>(node));
        case ExprKind::closure:
            return closure(*as<Closure>(node).function);
        case ExprKind::return_:
            return_(as<Jump>(node).value);
            return out_.unit();
        case ExprKind::break_:
        case ExprKind::continue_: {
            LoopEnds& loop = *loops_.at(as<Jump>(node).loop);
            end_defers(loop.open_defers);
            if (node.kind == ExprKind::break_) {
                out_.leave(loop.breaks);
            } else {
                out_.jump(loop.head);
            }
            return out_.unit();
        }
        case ExprKind::spawn_task:
        case ExprKind::nursery:
        case ExprKind::select:
            return concurrent(node);
        default:
            return operation(node);
        }
    }

    /// Runs `last` for the value of the block, if it has one.
    Term const* block(Block& node, std::function<Term const*(Expr&)> const& last)
    {
        if (auto const transition = transitions_.find(&node); transition != transitions_.end()) {
            end_defers(0);
            out_.jump(transition->second);
            return out_.unit();
        }
        std::size_t const outer = open_defers_;
        std::ranges::for_each(node.statements, [&](Stmt* one) { statement(*one); });
        Term const* const made = node.value ? last(*node.value) : out_.unit();
        end_defers(outer);
        open_defers_ = outer;
        return made;
    }

    void end_defers(std::size_t remaining, bool is_error = false)
    {
        for (std::size_t count = remaining; count < open_defers_; ++count) {
            out_.act(digest_of(is_error && is_errdefer_[count] ? "errdefer" : "end of defer"));
        }
    }

    /// Adds the paths on which the condition holds to `yes`, and the others to `no`.
    void condition(Expr& node, Paths& yes, Paths& no)
    {
        if (node.kind == ExprKind::unary && as<Unary>(node).op == UnaryOp::not_) {
            return condition(*as<Unary>(node).operand, no, yes);
        }
        if (node.kind == ExprKind::and_ || node.kind == ExprKind::or_) {
            Paths undecided;
            bool const is_and = node.kind == ExprKind::and_;
            condition(*as<Logical>(node).left, is_and ? undecided : yes, is_and ? no : undecided);
            out_.join(undecided);
            return condition(*as<Logical>(node).right, yes, no);
        }
        Term const* const holds = value(node);
        out_.fork(out_.act(digest_of("if"), {holds}), yes, no);
    }

    /// Continues where the pattern has matched, and adds the other path to `no`.
    void match(Pattern const* pattern, Term const* subject, Paths* no)
    {
        std::vector<Expr*> literals;
        std::vector<Local*> locals;
        Digest const label = label_of(pattern, literals, locals);
        if (pattern->kind == PatternKind::binding && !as<BindingPattern>(*pattern).inner) {
            return variables_.declare(locals.front(), subject);
        }
        Terms operands{subject};
        std::ranges::transform(literals, std::back_inserter(operands),
                               [&](Expr* literal) { return value(*literal); });
        calls_.add_implicit_code(literals.empty() ? std::vector<TypeRef>()
                                                  : std::vector{pattern->type},
                                 /*runs_defaults=*/false, operands);
        if (label != 0 && (no || !is_plain_data(pattern->type))) {
            GraphNode* const test = out_.act(label, operands);
            operands = {out_.result_of(test)};
            if (no) {
                Paths yes;
                out_.fork(test, yes, *no);
                out_.join(yes);
            }
        }
        for (std::size_t at = 0; at < locals.size(); ++at) {
            variables_.declare(locals[at], out_.operation(extended(label, at), operands));
        }
    }

    /// Continues where the condition of an `if` or a `while` holds, and returns the other paths.
    Paths enter_if(Expr& subject, Pattern const* pattern)
    {
        Paths yes;
        Paths no;
        if (pattern) {
            match(pattern, value(subject), &no);
        } else {
            condition(subject, yes, no);
            out_.join(yes);
        }
        return no;
    }

    /// Adds the end of each branch of the node to `ends`.
    void choice(Expr& node, Paths& ends)
    {
        auto const finish = [&](Expr* branch) {
            Term const* const made = branch ? value(*branch) : nullptr;
            out_.leave(ends, has_value(node.type) ? made : nullptr);
        };
        Paths others;
        if (node.kind == ExprKind::if_) {
            auto const deferred = std::ranges::find(machine_.deferred, &node, &Deferred::test);
            if (deferred == machine_.deferred.end()) {
                others = enter_if(*as<If>(node).condition, as<If>(node).pattern);
            } else {
                // This generated `if` skips a deferred block that has not been registered.
                Paths yes;
                out_.fork(out_.append({.kind = GraphNode::Kind::test, .block = &*deferred}), others,
                          yes);
                out_.join(yes);
            }
            finish(as<If>(node).then);
            out_.join(others);
            finish(as<If>(node).otherwise);
        } else if (node.kind == ExprKind::match) {
            Term const* const subject = value(*as<Match>(node).value);
            for (MatchArm const& arm : as<Match>(node).arms) {
                out_.note_source(head_of(arm.span));
                match(arm.pattern, subject, &others);
                if (arm.guard) {
                    std::ranges::copy(enter_if(*arm.guard, nullptr), std::back_inserter(others));
                }
                finish(arm.body);
                out_.join(std::exchange(others, {}));
            }
            if (as<Match>(node).exhaustive || has_value(node.type)) {
                out_.stop();
            }
            finish(nullptr);
        } else if (node.kind == ExprKind::catch_) {
            catch_(as<Catch>(node), ends);
        } else if (node.kind == ExprKind::and_ || node.kind == ExprKind::or_) {
            Paths yes;
            condition(node, yes, others);
            out_.join(yes);
            out_.leave(ends, out_.operation(digest_of("true")));
            out_.join(others);
            out_.leave(ends, out_.operation(digest_of("false")));
        } else if (node.kind == ExprKind::coalesce) {
            Outcomes const found = unwrap(*as<Coalesce>(node).operand);
            Term const* const content = out_.join(found.values);
            out_.leave(ends, has_value(node.type) ? content : nullptr);
            out_.join(found.errors);
            finish(as<Coalesce>(node).otherwise);
        } else {
            auto& chain = as<OptionChain>(node);
            Outcomes const found = unwrap(*chain.operand);
            variables_.declare(chain.local, out_.join(found.values));
            finish(chain.body);
            out_.join(found.errors);
            out_.leave(ends, has_value(node.type) ? out_.operation(digest_of("null")) : nullptr);
        }
    }

    /// Adds the ends of a `catch` to `ends`. A handler that was generated for a `?` is repeated on
    /// each failing path, so that the graph is the same whether or not a `fail` is in an inlined
    /// function.
    void catch_(Catch& node, Paths& ends)
    {
        Outcomes const found = unwrap(*node.operand);
        std::ranges::copy(found.values, std::back_inserter(ends));
        auto const handle = [&](Term const* error) {
            variables_.declare(node.binding, error);
            out_.leave(ends, value(*node.handler));
        };
        if (!node.handler->span.empty() || !is_never(node.handler->type)) {
            return handle(out_.join(found.errors));
        }
        std::ranges::for_each(found.errors, [&](Path const& path) { handle(out_.resume(path)); });
    }

    /// Returns the paths on which a result or an option has a value, and those without one.
    Outcomes unwrap(Expr& node)
    {
        Outcomes found;
        if (node.kind == ExprKind::convert && (as<Convert>(node).conversion == Conversion::ok ||
                                               as<Convert>(node).conversion == Conversion::fail)) {
            out_.leave(as<Convert>(node).conversion == Conversion::ok ? found.values : found.errors,
                       value(*as<Convert>(node).operand));
            return found;
        }
        if (node.type->kind == TypeKind::result && node.kind == ExprKind::call &&
            calls_.can_inline(as<Call>(node))) {
            return inline_call(as<Call>(node));
        }
        Term const* const whole = value(node);
        if (is_never(node.type)) {
            return found;
        }
        GraphNode* const test = out_.act(digest_of("has value"), {whole});
        out_.branch_from(test);
        out_.leave(found.values, has_value(node.type->arguments[0])
                                     ? out_.operation(digest_of("value"), {whole})
                                     : nullptr);
        out_.branch_from(test);
        out_.leave(found.errors, out_.operation(digest_of("error"), {whole}));
        return found;
    }

    Term const* propagate(Propagate& node)
    {
        Outcomes const found = unwrap(*node.operand);
        for (Path const& path : found.errors) {
            Term const* error = out_.resume(path);
            bool const can_fail = caller_ && caller_->result->kind == TypeKind::result;
            if (!node.option && !can_fail) {
                out_.act(digest_of("throw"), {error});
                continue;
            }
            if (node.option) {
                error = out_.operation(digest_of("null"));
            } else if (TypeRef const from = node.operand->type->arguments[1];
                       from != caller_->result->arguments[1]) {
                Terms parts{error};
                calls_.add_implicit_code({from}, /*runs_defaults=*/false, parts);
                error =
                    out_.operation(label_of_widening(from, caller_->result->arguments[1]), parts);
            }
            end_defers(caller_->open_defers, !node.option);
            out_.leave(node.option ? caller_->returns.values : caller_->returns.errors, error);
        }
        return out_.join(found.values);
    }

    // -- functions

    void return_(Expr* result)
    {
        if (!caller_) { // The segment ends.
            end_defers(0);
            out_.act(digest_of("return"));
            return out_.stop();
        }
        if (result && result->kind == ExprKind::block && as<Block>(*result).value) {
            block(as<Block>(*result), [&](Expr& last) {
                return_(&last);
                return out_.unit();
            });
            return;
        }
        Outcomes found;
        if (result && result->type->kind == TypeKind::result &&
            caller_->result->kind == TypeKind::result) {
            out_.note_source(head_of(result->span));
            found = unwrap(*result);
        } else {
            out_.leave(found.values, result ? value(*result) : nullptr);
        }
        for (auto const paths : {&Outcomes::values, &Outcomes::errors}) {
            for (Path const& path : found.*paths) {
                out_.resume(path);
                end_defers(caller_->open_defers, paths == &Outcomes::errors);
                out_.leave(caller_->returns.*paths, path.value);
            }
        }
    }

    Outcomes body_of(Function const& function)
    {
        Caller own{function.result, open_defers_};
        Caller* const outer = std::exchange(caller_, &own);
        return_(function.body);
        caller_ = outer;
        return own.returns;
    }

    void whole_function(Function const& function)
    {
        for (Local const* const parameter : function.parameters) {
            variables_.declare(parameter, out_.result_of(out_.act(digest_of("parameter"))));
            variables_.of(*parameter)->is_shared |= parameter->self;
        }
        Term const* const result = out_.join_result(body_of(function), function.result);
        out_.act(digest_of("return"), {result});
    }

    Term const* closure(Function const& function)
    {
        return out_.detour(out_.act(digest_of("closure")), [&] { whole_function(function); });
    }

    Outcomes inline_call(Call& node)
    {
        std::vector<Expr*> const changed = changed_arguments(node);
        std::vector<std::pair<Local const*, Term const*>> copies;
        std::vector<std::pair<Local const*, Expr*>> loans;
        for (Expr** const argument : operands_in_order(node)) {
            Local const* const parameter =
                node.function
                    ->parameters[static_cast<std::size_t>(argument - node.arguments.data())];
            if (std::ranges::count(changed, *argument) != 0) {
                loans.emplace_back(parameter, *argument);
            } else {
                copies.emplace_back(parameter, value(**argument));
            }
        }
        std::ranges::for_each(
            copies, [&](auto const& copy) { variables_.declare(copy.first, copy.second); });
        lent_.insert(loans.begin(), loans.end());
        Outcomes const returns = body_of(*node.function);
        std::ranges::for_each(loans, [&](auto const& loan) { lent_.erase(loan.first); });
        return returns;
    }

    Term const* call(Call& node)
    {
        auto const deferred = std::ranges::find(machine_.deferred, &node, &Deferred::registration);
        if (deferred != machine_.deferred.end()) {
            out_.append({.kind = GraphNode::Kind::registration, .block = &*deferred});
            return out_.unit();
        }
        return calls_.can_inline(node) ? out_.join_result(inline_call(node), node.type)
                                       : operation(node);
    }

    /// Handles a `spawn`, a nursery or a `select`. Only an effect or a task contains such a node,
    /// so each of its parts is simply added as a detour.
    Term const* concurrent(Expr& node)
    {
        struct Parts final : Visitor {
            explicit Parts(GraphBuilder& builder_) : builder(builder_) {}
            void visit(Expr*& slot) override
            {
                builder.out_.detour(builder.out_.act(digest_of("part")), [&] {
                    Term const* const made = builder.value(*slot);
                    builder.out_.act(digest_of("end of part"), {made});
                });
            }
            void visit(Stmt*& slot) override { builder.statement(*slot); }
            void visit(Pattern*&) override {}
            void bind(Local& local) override
            {
                builder.variables_.declare(
                    &local, builder.out_.result_of(builder.out_.act(digest_of("bind"))));
            }
            GraphBuilder& builder;
        } parts(*this);
        for_each_child(node, parts);
        return out_.result_of(out_.act(label_of(node)));
    }

    // -- steps

    Term const* enter(Step const& step)
    {
        std::vector<Expr**> const arguments = operands_of(*step.entry);
        Terms operands;
        if (step.kind == "run") {
            effect(**arguments[1]); // Like the closure, `attempts` and `timeout` may be repaired.
        } else {
            // The name in the source is the last argument of an `ask`, and the first of any other.
            for (Expr** const argument :
                 std::span(arguments).subspan(step.kind == "ask" ? 0 : 1, arguments.size() - 1)) {
                operands.push_back(value(**argument));
            }
        }
        GraphStep& nodes = out_.graph.steps.at(&step);
        nodes.entered = out_.act(digest_of(step.kind, step.name, step.block != nullptr), operands);
        nodes.reached = step.restart ? nodes.reached : nodes.entered;
        return out_.unit();
    }

    void effect(Expr& code)
    {
        Terms values;
        std::ranges::transform(inputs_of_effect(code), std::back_inserter(values),
                               [&](Expr* path) { return value(*path); });
        out_.append({GraphNode::Kind::captures, digest_of("captures"), values});
        out_.detour(out_.append({GraphNode::Kind::effect, digest_of("effect")}), [&] {
            calls_.is_in_effect = true;
            Term const* const function = value(code);
            out_.act(digest_of("end of effect"), {function});
            calls_.is_in_effect = false;
        });
    }

    // -- statements

    void statement(Stmt& node)
    {
        out_.note_source(head_of(node.span));
        switch (node.kind) {
        case StmtKind::let:
            return let(as<Let>(node));
        case StmtKind::assign:
            return assign(as<Assign>(node));
        case StmtKind::expression:
            value(*as<ExprStmt>(node).value);
            return;
        case StmtKind::while_:
            return loop(node, *as<While>(node).body, [&, &head = as<While>(node)] {
                return head.condition ? enter_if(*head.condition, head.pattern) : Paths();
            });
        case StmtKind::for_: {
            Expr& iterable = *as<For>(node).iterable;
            Term const* const items = calls_.iteration_of(value(iterable), iterable.type);
            Term const* const iterator = out_.result_of(out_.act(digest_of("for"), {items}));
            return loop(node, *as<For>(node).body, [&] {
                Paths yes;
                Paths no;
                GraphNode* const next = out_.act(digest_of("next"), {iterator});
                out_.fork(next, yes, no);
                out_.join(yes);
                match(as<For>(node).pattern, out_.result_of(next), nullptr);
                return no;
            });
        }
        case StmtKind::defer:
            std::ranges::for_each(as<Defer>(node).evaluated, [&](Let* one) { let(*one); });
            out_.detour(out_.act(digest_of("defer", as<Defer>(node).on_error)),
                        [&] { value(*as<Defer>(node).body); });
            is_errdefer_.resize(++open_defers_);
            is_errdefer_.back() = as<Defer>(node).on_error;
            return;
        }
    }

    void let(Let& node)
    {
        if (node.pattern) {
            return match(node.pattern, value(*node.value), nullptr);
        }
        if (node.value) {
            return variables_.declare(node.local, node.local && node.local->reference
                                                      ? borrow(*node.value)
                                                      : value(*node.value));
        }
        if (node.local) {
            variables_.declare(node.local, calls_.zero_of(node.local->type));
        }
    }

    void assign(Assign& node)
    {
        std::vector<GraphVariable*> written;
        Term const* const target = place(*node.target, written);
        bool const is_expanded = node.compound && root_of_path(*node.target);
        Term const* const old = is_expanded ? value(*node.target) : nullptr;
        Term const* made = value(*node.value);
        Digest const op = digest_of("binary", name_of(node.op));
        if (is_expanded) {
            made = out_.operation(op, {old, made});
        }
        out_.write(node.compound && !is_expanded ? op : digest_of("assign"), {target, made},
                   written);
    }

    /// `enter` continues in the body, and returns the paths on which the loop ends instead.
    void loop(Stmt const& node, Expr& body, std::function<Paths()> const& enter)
    {
        LoopEnds ends{out_.act(digest_of("loop")), open_defers_};
        loops_[&node] = &ends;
        out_.branch_from(ends.head);
        std::ranges::copy(enter(), std::back_inserter(ends.breaks));
        value(body);
        out_.jump(ends.head);
        out_.join(ends.breaks);
    }

    GraphContext& context_;
    Machine const& machine_;
    GraphWriter out_;
    GraphCalls calls_;
    GraphVariables variables_{out_, context_.grain};
    std::unordered_map<Local const*, Expr*> lent_; // the arguments for `&mut`
    std::unordered_map<Block const*, GraphNode*> transitions_;
    std::unordered_map<Expr const*, Step const*> entries_;
    std::unordered_map<Stmt const*, LoopEnds*> loops_;
    Caller* caller_ = nullptr;      // null in the code of the machine itself
    std::size_t open_defers_ = 0;   // counts the open `defer`s without steps
    std::vector<bool> is_errdefer_; // has a flag for each of these `defer`s
};

} // namespace

CodeGraph GraphContext::graph_of_machine(Summarise const& summarise)
{
    return GraphBuilder(*this, summarise).build_machine();
}

CodeGraph GraphContext::graph_of(CalledCode code, Summarise const& summarise)
{
    return GraphBuilder(*this, summarise).build(code);
}

} // namespace janus::semantics::workflow
