// A taint analysis of the whole program, which ignores the order of statements. Each variable, each
// field of a message and the reply to each case is a cell that only grows. A function has one
// activation for each call and each combination of secret arguments, so that one use of a helper
// with a secret does not affect its other uses. A condition does not taint what it selects.
#include "semantics/analyse/grains/replied_secrets.hpp"

#include "semantics/analyse/effects/reached_code.hpp"
#include "semantics/analyse/grains/taint.hpp"
#include "semantics/environment/built_in_traits.hpp"
#include "semantics/program/containment.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

#include <fmt/format.h>

#include <utility>

namespace janus::semantics::taint {

namespace {

bool is_state(Local const& local)
{
    return local.kind == LocalKind::state || local.kind == LocalKind::actor_parameter;
}

bool is_message(TypeRef type)
{
    return type->kind == TypeKind::one_of ||
           (type->variants && type->variants->kind == VariantsKind::message);
}

/// Evaluates the code of one activation once.
class Evaluator final : private Visitor {
public:
    Evaluator(FlowState& flow, Activation& activation)
        : flow_(flow), activation_(activation), result_(&activation.cells[activation.function])
    {}

    void run()
    {
        if (activation_.function) {
            flow_.add(*result_, evaluate(activation_.function->body));
        } else if (activation_.actor) {
            run_handlers(*activation_.actor);
        } else {
            run_module_level();
        }
    }

private:
    void run_module_level()
    {
        for (Global const& global : flow_.program.globals) {
            flow_.add(flow_.shared(&global), initial_value(global.initial, global.type));
        }
        for (Supervisor const& supervisor : flow_.program.supervisors) {
            for (ChildSpec const& child : supervisor.children) {
                if (child.actor || child.supervisor) {
                    start(child.actor ? child.actor->parameters : child.supervisor->parameters,
                          child.arguments);
                }
            }
        }
    }

    void run_handlers(Actor& actor)
    {
        for (std::size_t at = 0; at < actor.state_locals.size(); ++at) {
            assign(actor.state_locals[at],
                   initial_value(actor.state[at].initial, actor.state[at].type));
        }
        Value const message = actor.message ? received(actor.message) : Value();
        assign(actor.message_local, message);
        for (Expr* const code : {actor.message_body, actor.after_timeout, actor.after_body}) {
            evaluate(code);
        }
        for (Migration const& migration : actor.migrations) {
            evaluate(migration.body);
        }
        Value escaped = read(*result_).error();
        for (Arm const& arm : actor.arms) {
            result_ = &activation_.cells[&arm];
            match(arm.pattern, message);
            assign(arm.acknowledgement, acknowledgements(arm.cases));
            evaluate(arm.guard);
            evaluate(arm.body);
            escaped.add(read(*result_).error());
            if (!arm.resumes.empty()) {
                flow_.deliver(acknowledgements(arm.cases), read(*result_), arm.head);
            }
        }
        for (Hook const& hook : actor.hooks) {
            run_hook(hook, escaped);
        }
    }

    void run_hook(Hook const& hook, Value const& escaped)
    {
        bool const is_workflow = hook.kind == ast::HookKind::on_run;
        result_ =
            is_workflow ? &flow_.shared(flow_.workflow_case("Result")) : &activation_.cells[&hook];
        for (Local const* const parameter : hook.parameters) {
            if (is_workflow) {
                assign(parameter, received(activation_.actor->message));
                assign(parameter, read(flow_.shared(&flow_.workflow_case("Start")->fields[0])));
            } else if (hook.kind == ast::HookKind::on_crash) {
                assign(parameter, escaped);
            } else if (parameter->type && is_message(parameter->type)) {
                assign(parameter, received(parameter->type));
            }
        }
        flow_.add(*result_, evaluate(hook.body));
    }

    Value read(Cell& cell)
    {
        if (std::ranges::count(cell.readers, &activation_) == 0) {
            cell.readers.push_back(&activation_);
        }
        return cell.value;
    }

    Cell& cell_of(Local const& local)
    {
        return is_state(local) ? flow_.shared(&local) : activation_.cells[&local];
    }

    Value value_of(Local const& local)
    {
        Value value = local.is_secret ? Value::of({local.name, local.span}) : Value();
        value.add(read(cell_of(local)));
        value.add(evaluate(local.stands_for));
        return value;
    }

    void assign(Local const* local, Value const& value)
    {
        if (local) {
            flow_.add(cell_of(*local), value);
        }
    }

    /// Adds the value to the variable that the place is a part of.
    void store(Expr const& place, Value const& value)
    {
        if (place.type->kind == TypeKind::slice || place.type->kind == TypeKind::dyn) {
            flow_.deliver(evaluate(&place), value, place.span);
        }
        if (place.kind == ExprKind::local) {
            Local const& local = *as<LocalRef>(place).local;
            assign(&local, value);
            if (local.stands_for) {
                store(*local.stands_for, value);
            }
        } else if (place.kind == ExprKind::global) {
            flow_.add(flow_.shared(as<GlobalRef>(place).global), value);
        } else if (Expr const* const whole = around(place)) {
            bool const is_marked =
                place.kind == ExprKind::field && as<FieldAccess>(place).field->is_secret;
            Value part = is_marked ? value.references() : value;
            if (place.kind == ExprKind::index && is_map(whole->type)) {
                part.add(evaluate(as<Index>(place).index));
            }
            store(*whole, part);
        }
    }

    Value initial_value(Expr* initial, TypeRef type)
    {
        Value value;
        for (Expr const* const code : initialising_code(initial, type)) {
            value.add(evaluate(code));
        }
        return value;
    }

    /// Returns a field of `whole`. `sent` is the case that has the field, if that is a message.
    Value field_of(Value const& whole, Field const& field, Case const* sent)
    {
        Value value = field.is_secret ? Value::of({field.name, field.span}) : Value();
        value.add(whole);
        if (sent) {
            value.add(read(flow_.shared(&field)));
            if (&field - sent->fields.data() == sent->reply_field) {
                value.add({.targets = {&flow_.shared(sent)}});
            }
        }
        return value;
    }

    void match(Pattern* pattern, Value const& value)
    {
        if (!pattern) {
            return;
        }
        if (pattern->kind == PatternKind::case_) {
            auto const& one = as<CasePattern>(*pattern);
            Case const* const sent = is_message(one.type) ? one.case_ : nullptr;
            for (std::size_t at = 0; at < one.elements.size(); ++at) {
                match(one.elements[at], field_of(value, one.case_->fields[at], sent));
            }
        } else if (pattern->kind == PatternKind::structure) {
            auto const parts = as<StructPattern>(*pattern).elements;
            for (std::size_t at = 0; at < parts.size(); ++at) {
                match(parts[at], field_of(value, pattern->type->structure->fields[at], nullptr));
            }
        } else {
            Value const outer = std::exchange(
                matched_, pattern->kind == PatternKind::error ? value.error() : value);
            for_each_child(*pattern, *this);
            matched_ = outer;
        }
    }

    void visit(Pattern*& slot) override { match(slot, Value(matched_)); }
    void bind(Local& local) override { assign(&local, matched_); }
    void visit(Expr*& slot) override
    {
        Value const value = evaluate(slot);
        operands_.add(value);
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::let) {
            Let const& let = as<Let>(*slot);
            Value const value = initial_value(let.value, let.local ? let.local->type : nullptr);
            assign(let.local, value);
            match(let.pattern, value);
            if (let.global) {
                flow_.add(flow_.shared(let.global), value);
            }
        } else if (slot->kind == StmtKind::assign) {
            evaluate(as<Assign>(*slot).target);
            store(*as<Assign>(*slot).target, evaluate(as<Assign>(*slot).value));
        } else if (slot->kind == StmtKind::while_) {
            match(as<While>(*slot).pattern, evaluate(as<While>(*slot).condition));
            evaluate(as<While>(*slot).body);
        } else if (slot->kind == StmtKind::for_) {
            match(as<For>(*slot).pattern, evaluate(as<For>(*slot).iterable));
            evaluate(as<For>(*slot).body);
        } else {
            Value const outer = operands_;
            for_each_child(*slot, *this);
            operands_ = outer;
        }
    }

    Value evaluate(Expr const* node)
    {
        if (!node) {
            return {};
        }
        Value value = evaluate_node(*node);
        if (Expr const* const viewed = viewed_by(*node)) {
            if (Local const* const root = changed_local(*viewed)) {
                value.add({.targets = {&cell_of(*root)}});
            } else if (changed_root(*viewed).kind == ExprKind::global) {
                value.add(
                    {.targets = {&flow_.shared(as<GlobalRef>(changed_root(*viewed)).global)}});
            }
        }
        if (node->type && is_library_type(node->type, {"Channel"})) {
            value.add(read(flow_.channels));
        }
        // The `post` in a `step.ask` has no type, but stands for the reply.
        bool const is_post = node->kind == ExprKind::intrinsic &&
                             as<IntrinsicCall>(*node).intrinsic == Intrinsic::post;
        return is_post && as<IntrinsicCall>(*node).text == "step"
                   ? value
                   : flow_.types.narrowed(std::move(value), node->type);
    }

    /// Returns what any operand of the node may hold.
    Value operands_of(Expr const& node)
    {
        Value outer = std::exchange(operands_, {});
        for_each_child(const_cast<Expr&>(node), *this); // This visitor replaces nothing.
        return std::exchange(operands_, std::move(outer));
    }

    /// A kind of node without a rule of its own is derived from all of its operands.
    Value evaluate_node(Expr const& node)
    {
        switch (node.kind) {
        case ExprKind::local:
            return value_of(*as<LocalRef>(node).local);
        case ExprKind::global:
            return read(flow_.shared(as<GlobalRef>(node).global));
        case ExprKind::function_reference:
            return {.callables = {{as<FunctionRef>(node).function, nullptr}}};
        case ExprKind::closure: {
            Function const* const function = as<Closure>(node).function;
            Cell* const outer = std::exchange(result_, &activation_.cells[function]);
            flow_.add(*result_, evaluate(function->body));
            result_ = outer;
            return {.callables = {{function, &activation_}}};
        }
        case ExprKind::call:
        case ExprKind::call_value:
            return evaluate_call(node);
        case ExprKind::intrinsic:
            return evaluate_intrinsic(as<IntrinsicCall>(node));
        case ExprKind::field: {
            auto const& access = as<FieldAccess>(node);
            return field_of(evaluate(access.base), *access.field,
                            is_message(access.base->type) ? access.case_ : nullptr);
        }
        case ExprKind::index:
            if (is_map(as<Index>(node).base->type)) {
                evaluate(as<Index>(node).index);
                return evaluate(as<Index>(node).base);
            }
            return operands_of(node);
        case ExprKind::binary: {
            Value const operands = operands_of(node);
            return as<Binary>(node).op <= BinaryOp::greater_equal ? Value() : operands;
        }
        case ExprKind::convert: {
            Value const operand = operands_of(node);
            return as<Convert>(node).conversion == Conversion::fail ? operand.as_failure()
                                                                    : operand;
        }
        case ExprKind::construct:
            return construct(node.type->structure->fields, as<Construct>(node).fields, false);
        case ExprKind::construct_case:
            return construct(as<ConstructCase>(node).case_->fields, as<ConstructCase>(node).fields,
                             is_message(node.type));
        case ExprKind::interpolation: {
            Value text;
            for (InterpolationPart const& part : as<Interpolation>(node).parts) {
                if (part.value) {
                    text.add(text_of(evaluate(part.value), part.value->type, node));
                }
            }
            return text;
        }
        default:
            return evaluate_control(node);
        }
    }

    Value evaluate_control(Expr const& node)
    {
        Value value;
        if (node.kind == ExprKind::if_) {
            match(as<If>(node).pattern, evaluate(as<If>(node).condition));
            value.add(evaluate(as<If>(node).then));
            value.add(evaluate(as<If>(node).otherwise));
        } else if (node.kind == ExprKind::match) {
            Value const subject = evaluate(as<Match>(node).value);
            for (MatchArm const& arm : as<Match>(node).arms) {
                match(arm.pattern, subject);
                evaluate(arm.guard);
                value.add(evaluate(arm.body));
            }
        } else if (node.kind == ExprKind::return_) {
            flow_.add(*result_, operands_of(node));
        } else if (node.kind == ExprKind::propagate) {
            value = operands_of(node);
            flow_.add(*result_, value.error().as_failure());
        } else if (node.kind == ExprKind::catch_) {
            value = evaluate(as<Catch>(node).operand);
            assign(as<Catch>(node).binding, value.error());
            value.add(evaluate(as<Catch>(node).handler));
        } else if (node.kind == ExprKind::option_chain) {
            assign(as<OptionChain>(node).local, evaluate(as<OptionChain>(node).operand));
            value = evaluate(as<OptionChain>(node).body);
        } else {
            return evaluate_concurrency(node);
        }
        return value;
    }

    Value evaluate_concurrency(Expr const& node)
    {
        // `bind` gives this value to the locals that the node declares.
        Value declared;
        if (node.kind == ExprKind::select) {
            for (SelectCase const& one : as<Select>(node).cases) {
                flow_.add(flow_.channels, evaluate(one.value));
            }
            declared = read(flow_.channels);
        } else if (node.kind == ExprKind::nursery) {
            declared = read(flow_.task_errors);
            flow_.add(*result_, declared.as_failure());
        }
        Value const outer = std::exchange(matched_, declared);
        Value value = operands_of(node);
        matched_ = outer;
        value.add(declared);
        if (node.kind == ExprKind::spawn_task) {
            std::vector<Value> none;
            value = call_any(value, node, none);
            if (as<SpawnTask>(node).nursery) {
                flow_.add(flow_.task_errors, value.error());
            }
        }
        return value;
    }

    template <class Fields>
    Value construct(Fields const& fields, NodeList<Expr*> values, bool is_sent)
    {
        Value whole;
        for (std::size_t at = 0; at < values.size(); ++at) {
            Value const part = evaluate(values[at]);
            whole.add(fields[at].is_secret ? part.references() : part);
            if (is_sent) {
                flow_.add(flow_.shared(&fields[at]), part);
            }
        }
        return whole;
    }

    /// Includes what the program's own implementations of `Display` and `Show` may write.
    Value text_of(Value const& value, TypeRef type, Expr const& site)
    {
        Value text{.secret = value.any_secret()};
        bool const may_be_any = flow_.types.hides_parts(type) && value.marked;
        for (Impl const& impl : flow_.program.impls) {
            auto const is_its_type = [&](TypeRef part) {
                return part->kind != TypeKind::parameter && may_be_same(part, impl.type);
            };
            if (!impl.trait || !impl.type || !is_built_in(*impl.trait) ||
                !(may_be_any || any_part(type, is_its_type))) {
                continue;
            }
            for (Function const* const method : impl.methods) {
                if (method && method->body && method->result &&
                    is_library_type(method->result, {"String"})) {
                    std::vector<Value> self{value};
                    text.add(call_body({method, nullptr}, site, self));
                }
            }
        }
        return text;
    }

    Value evaluate_call(Expr const& node)
    {
        auto const written = arguments_of(node);
        std::vector<Value> arguments;
        for (Expr const* const argument : written) {
            arguments.push_back(evaluate(argument));
        }
        Value result;
        std::vector<Expr*> changed = changed_arguments(node);
        if (node.kind == ExprKind::call) {
            Function const& callee = *as<Call>(node).function;
            result = call({&callee, nullptr}, node, arguments);
            if (!written.empty() && !callee.is_static &&
                (callee.mutates_self || callee.changing_form)) {
                changed.push_back(written[0]);
            }
        } else {
            Value const function = evaluate(as<CallValue>(node).callee);
            result.secret = function.secret; // A function can itself be stored in a secret.
            result.add(call_any(function, node, arguments));
        }
        for (std::size_t at = 0; at < written.size(); ++at) {
            if (std::ranges::count(changed, written[at]) != 0) {
                store(*written[at], arguments[at]);
            }
        }
        return result;
    }

    /// Like the other functions for calls, this adds to each argument what is written through it.
    Value call_any(Value const& function, Expr const& site, std::vector<Value>& arguments)
    {
        Value result;
        for (Callable const one : function.callables) {
            result.add(call(one, site, arguments));
        }
        return result;
    }

    Value call(Callable callee, Expr const& site, std::vector<Value>& arguments)
    {
        Function const& function = *callee.function;
        Value result = function.body ? call_body(callee, site, arguments) : Value();
        if (function.result &&
            (is_native(function) || (is_trait_method(function) && !function.module))) {
            result.add(call_native(function, site, arguments));
        }
        if (!is_trait_method(function) || function.kind == FunctionKind::closure) {
            return result;
        }
        bool const has_receiver = site.kind == ExprKind::call && !function.is_static &&
                                  as<Call>(site).function == &function && !arguments.empty();
        TypeRef const receiver = has_receiver ? as<Call>(site).arguments[0]->type : function.owner;
        for (Impl const& impl : flow_.program.impls) {
            if (!impl.trait || !impl.type || impl.trait->self != function.owner ||
                !(flow_.types.hides_parts(receiver) || may_be_same(receiver, impl.type))) {
                continue;
            }
            for (Function const* const method : impl.methods) {
                if (method && method->body && method->name == function.name) {
                    result.add(call_body({method, nullptr}, site, arguments));
                }
            }
        }
        return result;
    }

    Value call_body(Callable callee, Expr const& site, std::vector<Value>& arguments)
    {
        Function const& function = *callee.function;
        Activation& inside =
            callee.creator ? *callee.creator : flow_.activation(function, &site, arguments);
        for (std::size_t at = 0; at < arguments.size() && at < function.parameters.size(); ++at) {
            Local const* const parameter = function.parameters[at];
            flow_.add(inside.cells[parameter], arguments[at]);
            if (parameter->reference || parameter->self) {
                arguments[at].add(read(inside.cells[parameter]));
            }
        }
        return read(inside.cells[&function]);
    }

    /// The function may pass any argument to any callback, and store it in any that it changes.
    Value call_native(Function const& function, Expr const& site, std::vector<Value>& arguments)
    {
        if (function.owner && is_library_type(function.owner, {"Reply", "Channel"})) {
            return call_mailbox(function, site, arguments);
        }
        bool const is_direct = site.kind == ExprKind::call && as<Call>(site).function == &function;
        Value given;
        Value result;
        for (std::size_t at = 0; at < arguments.size() && at < function.parameters.size(); ++at) {
            Value argument = arguments[at];
            if (takes_callback(function, at)) {
                continue;
            }
            given.add(argument);
            Shown const shown = shown_in_result(function, at);
            if (shown == Shown::all && argument.marked) {
                argument.add(Value::of(*argument.marked));
            }
            if (shown != Shown::nothing) {
                result.add(argument);
                if (is_library_type(function.result, {"String"})) {
                    result.add(text_of(argument,
                                       is_direct ? as<Call>(site).arguments[at]->type
                                                 : function.parameters[at]->type,
                                       site));
                }
            }
        }
        // A callback gets its own earlier results, as in `fold`.
        Cell& returned = activation_.cells[&site];
        given.add(read(returned));
        for (std::size_t at = 0; at < arguments.size() && is_direct; ++at) {
            if (takes_callback(function, at)) {
                std::vector<Value> passed(function.parameters[at]->type->arguments.size() - 1,
                                          given);
                flow_.add(returned, call_any(arguments[at], site, passed));
            }
        }
        if (function.parameters.empty() || shown_in_result(function, 0) != Shown::nothing) {
            result.add(returned.value);
        }
        if (function.name != "remove") {
            std::ranges::for_each(arguments, [&](Value& argument) { argument.add(given); });
        }
        if (function.role == LibraryRole::step && function.name.ends_with("join")) {
            result.add(read(flow_.shared(flow_.workflow_case("Result"))));
        }
        // The function may make an error from its arguments, or a value from their errors.
        TypeRef const type = function.result;
        if (type->kind == TypeKind::result && !type->arguments[1]->open &&
            function.role != LibraryRole::step) {
            result.add(result.as_failure());
        } else if (type->kind != TypeKind::result && !is_unwrap(function)) {
            result.add(result.error());
        }
        return result;
    }

    Value call_mailbox(Function const& method, Expr const& site, std::vector<Value>& arguments)
    {
        if (method.is_static) {
            return {.targets = {&flow_.channels}};
        }
        if (arguments.size() == 2 && method.parameters[1]->type->open) {
            bool const is_reply = is_library_type(method.owner, {"Reply"});
            flow_.deliver(is_reply ? arguments[0] : Value{.targets = {&flow_.channels}},
                          arguments[1], site.span);
            return {};
        }
        return method.result->open ? read(flow_.channels) : Value();
    }

    /// Passes the arguments to the parameters of an actor, and returns the reference to it.
    Value start(std::vector<Local*> const& parameters, std::span<Expr* const> arguments)
    {
        Value reference;
        for (std::size_t at = 0; at < arguments.size(); ++at) {
            Value const value = evaluate(arguments[at]);
            if (at < parameters.size()) {
                flow_.add(flow_.shared(parameters[at]), value);
                reference.add(parameters[at]->is_secret ? Value() : value);
            }
        }
        return reference;
    }

    Value received(TypeRef message)
    {
        Value value = read(flow_.generic_messages);
        for (Cell* const mailbox : flow_.mailboxes_for(message)) {
            value.add(read(*mailbox));
        }
        return value;
    }

    /// Returns the reply. The fields of a case that is written in the call have their own cells.
    Value send(Expr const* message)
    {
        while (message->kind == ExprKind::convert) {
            message = as<Convert>(*message).operand;
        }
        Value const value = evaluate(message);
        if (message->kind == ExprKind::construct_case && is_message(message->type)) {
            return read(flow_.shared(as<ConstructCase>(*message).case_));
        }
        for (Cell* const mailbox : flow_.mailboxes_for(message->type)) {
            flow_.add(*mailbox, value);
        }
        return {};
    }

    Value acknowledgements(std::vector<Case const*> const& cases)
    {
        Value reply;
        for (Case const* const one : cases) {
            if (one->reply_field < 0) {
                reply.targets.push_back(&flow_.shared(one));
            }
        }
        return reply;
    }

    Value evaluate_intrinsic(IntrinsicCall const& call)
    {
        auto const arguments = call.arguments;
        switch (call.intrinsic) {
        case Intrinsic::send:
        case Intrinsic::try_send:
        case Intrinsic::post:
        case Intrinsic::ask:
            operands_of(call);
            return send(arguments[1]);
        case Intrinsic::send_after:
            operands_of(call);
            send(arguments[2]);
            return {};
        case Intrinsic::spawn_actor:
        case Intrinsic::spawn_remote:
        case Intrinsic::grain_reference:
        case Intrinsic::activate_grain:
            return start(call.actor->parameters, arguments);
        case Intrinsic::start_supervisor:
            return start(call.supervisor->parameters, arguments);
        case Intrinsic::start_child:
        case Intrinsic::start_remote_child:
            operands_of(call);
            return start(call.actor ? call.actor->parameters : call.supervisor->parameters,
                         arguments.subspan(2));
        case Intrinsic::to_text:
        case Intrinsic::format_text:
            return text_of(evaluate(arguments[0]), arguments[0]->type, call);
        case Intrinsic::error_name:
        case Intrinsic::flags_has:
            operands_of(call);
            return {};
        default:
            return evaluate_actor_intrinsic(call);
        }
    }

    Value evaluate_actor_intrinsic(IntrinsicCall const& call)
    {
        Value value = operands_of(call);
        Actor const* const actor =
            call.intrinsic == Intrinsic::query ? call.actor : activation_.actor;
        if (!actor) {
            return value;
        }
        auto const add_state = [&](std::string_view name) {
            auto const found = std::ranges::find(actor->state_locals, name, &Local::name);
            value.add(found == actor->state_locals.end() ? Value() : value_of(**found));
        };
        if (call.intrinsic == Intrinsic::cache_put) {
            flow_.add(flow_.shared(actor), value);
        } else if (call.intrinsic == Intrinsic::cache_get) {
            value = read(flow_.shared(actor));
        } else if (call.intrinsic == Intrinsic::receive_message && actor->message) {
            value = received(actor->message);
        } else if (call.intrinsic == Intrinsic::acknowledgement) {
            for (TypeRef const protocol : actor->protocols) {
                for (Case const& one : protocol->variants->cases) {
                    value.add(acknowledgements({&one}));
                }
            }
        } else if (call.intrinsic == Intrinsic::old_field) {
            add_state(call.text);
        } else if (call.intrinsic == Intrinsic::query) {
            value = {};
            std::ranges::for_each(actor->columns, add_state, &ExposedField::name);
            for (Local const* const part : actor->parameters) {
                value.add(value_of(*part));
            }
        }
        return value;
    }

    FlowState& flow_;
    Activation& activation_;
    Cell* result_;   // what the innermost function, arm or hook returns
    Value operands_; // the operands that `operands_of` has visited so far
    Value matched_;  // the value for the locals that the visited pattern or node declares
};

bool declares_secret(Program const& program)
{
    auto const has_one = [](auto const& owner) {
        return std::ranges::any_of(owner.fields, &Field::is_secret);
    };
    return std::ranges::any_of(program.locals, &Local::is_secret) ||
           std::ranges::any_of(program.structs, has_one) ||
           std::ranges::any_of(program.variants, [&](Variants const& type) {
               return std::ranges::any_of(type.cases, has_one);
           });
}

} // namespace

} // namespace janus::semantics::taint

namespace janus::semantics {

void check_replied_secrets(Program& program, diagnostics::Diagnostics& diagnostics)
{
    auto const is_exposed = [](Actor const& actor) { return !actor.exposed.empty(); };
    if (std::ranges::none_of(program.actors, is_exposed) || !taint::declares_secret(program)) {
        return;
    }
    taint::FlowState flow{program};
    std::deque<taint::Activation> roots(1); // The first one is for the code at module level.
    for (Actor& actor : program.actors) {
        roots.emplace_back().actor = &actor;
        for (ExposedCase const& one : actor.exposed) {
            flow.shared(one.message).exposed = one.message;
        }
    }
    for (taint::Activation& root : roots) {
        flow.enqueue(root);
    }
    for (Function const& function : program.functions) {
        if (function.body && function.kind != FunctionKind::closure) {
            flow.activation(function, nullptr, {});
        }
    }
    for (; !flow.queue.empty(); flow.queue.pop_front()) {
        flow.queue.front()->is_queued = false;
        taint::Evaluator{flow, *flow.queue.front()}.run();
    }
    for (auto const& [place, leak] : flow.leaks) {
        diagnostics.add(
            diagnostics::Diagnostic{diagnostics::Code::S8002, leak.span,
                                    fmt::format("the reply to `{}` may show the secret `{}` to a "
                                                "client",
                                                leak.exposed->name, leak.origin.name)}
                .at(leak.origin.span, "marked as `@secret` here")
                .note("a value counts as secret as a whole if an unmarked part of it is")
                .suggest("reply with a comparison, a length or a digest instead, and mark each "
                         "field that holds a copy of the secret"));
    }
}

} // namespace janus::semantics
