// Follows each `@secret` through the program, so that no exposed grain or `http.json` sends it.
// docs/guides/settings.md lists what counts as derived from a secret.
//
// A taint analysis of the whole program, which ignores the order of statements. Each variable, each
// field of a message and the reply to each case is a cell that only grows. A function has one
// `Activation` for each call and each kind of arguments, so that one use of a helper with a secret
// does not affect its other uses. A condition does not taint what it selects. A message from a
// client refers to that client's cell, and a secret that is written there is an error.

#include "semantics/analyse/grains/passes.hpp"

#include "semantics/analyse/grains/taint.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics::taint {

namespace {

bool is_state(Local const& local)
{
    return local.kind == LocalKind::state || local.kind == LocalKind::actor_parameter;
}

bool is_exit_reason(TypeRef type)
{
    return type->variants && !type->variants->module && type->variants->name == "ExitReason";
}

/// Returns the value with the note that its secrets have been copied to the variable.
Value copied(Value value, Local const& variable, Span place)
{
    for (std::optional<Origin>* const origin : {&value.secret, &value.in_error, &value.in_part}) {
        if (*origin) {
            (*origin)->copy = &variable;
            (*origin)->copied_at = place;
        }
    }
    return value;
}

/// Evaluates the code of one activation once.
class Evaluator final : private Visitor {
public:
    Evaluator(FlowState& flow, Activation& activation)
        : flow_(flow), activation_(activation), calls_(flow, activation),
          result_(&activation.cells[activation.function])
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
    // -- The code of modules and actors

    /// Evaluates the code outside all functions and actors: initial values, the defaults of fields,
    /// and the arguments of supervised children. Also collects what each `to_string` may return.
    void run_module_level()
    {
        for (Global const& global : flow_.program.globals) {
            flow_.add(flow_.shared(&global), initial_value(global.initial, global.type));
        }
        for (Struct const& type : flow_.program.structs) {
            add_defaults(type.fields, flow_.shared(&type.fields));
        }
        for (Variants const& type : flow_.program.variants) {
            for (Case const& one : type.cases) {
                add_defaults(one.fields, flow_.shared(&type.cases));
            }
        }
        for (Impl const& impl : flow_.program.impls) {
            if (Function const* const method = text_method_of(impl)) {
                flow_.add(flow_.types.has_marked(impl.type) ? flow_.texts_of_marked
                                                            : flow_.texts_of_unmarked,
                          read(flow_.activation(*method, nullptr, {}).cells[method]));
            }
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

    template <class Fields> void add_defaults(Fields const& fields, Cell& defaults)
    {
        for (Field const& field : fields) {
            Value const value = evaluate(field.initial);
            flow_.add(defaults, field.is_secret ? value.references() : value);
        }
    }

    void run_handlers(Actor& actor)
    {
        for (std::size_t at = 0; at < actor.state_locals.size(); ++at) {
            assign(actor.state_locals[at],
                   initial_value(actor.state[at].initial, actor.state[at].type));
        }
        add_decoded_defaults(actor);
        Value const message = next_message(actor);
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
            assign(arm.acknowledgement, acknowledgements(actor, arm.cases));
            evaluate(arm.guard);
            evaluate(arm.body);
            escaped.add(read(*result_).error());
            if (!arm.resumes.empty()) {
                std::vector<Case const*> cases = arm.cases; // a `Reply` does not get the error
                std::erase_if(cases, [](Case const* one) { return one->reply_field >= 0; });
                flow_.deliver(acknowledgements(actor, cases), read(*result_), arm.head);
            }
        }
        for (Hook const& hook : actor.hooks) {
            run_hook(actor, hook, escaped);
            flow_.add(flow_.exit_reasons, read(*result_).error());
        }
        flow_.add(flow_.exit_reasons, escaped);
    }

    /// A decoder fills in the defaults of the fields that a client has left out of a key, or that
    /// another version has left out of a stored state or of a reply.
    void add_decoded_defaults(Actor const& actor)
    {
        for (std::size_t at = 0; actor.grain && at < actor.state_locals.size(); ++at) {
            if (!actor.state[at].transient) {
                assign(actor.state_locals[at], calls_.defaults_in(actor.state[at].type));
            }
        }
        for (ExposedCase const& one : actor.exposed) {
            for (Local const* const part : actor.parameters) {
                assign(part, calls_.defaults_in(part->type));
            }
            if (one.message->reply_field >= 0) {
                Field const& reply =
                    one.message->fields[static_cast<std::size_t>(one.message->reply_field)];
                flow_.deliver({.targets = {&flow_.shared(&one)}}, calls_.defaults_in(reply.type),
                              reply.span);
            }
        }
    }

    void run_hook(Actor const& actor, Hook const& hook, Value const& escaped)
    {
        TypeRef const workflow = hook.kind == ast::HookKind::on_run && actor.workflow
                                     ? actor.workflow->protocol
                                     : nullptr;
        result_ = &activation_.cells[&hook];
        for (Local const* const parameter : hook.parameters) {
            if (workflow) {
                Case const& start = flow_.workflow_case("Start");
                assign(parameter, field_of(received(workflow), start.fields[0], &start, workflow));
            } else if (hook.kind == ast::HookKind::on_crash) {
                assign(parameter, escaped);
            } else if (hook.kind == ast::HookKind::on_reminder && parameter == hook.parameters[0]) {
                assign(parameter, read(flow_.reminder_names[&actor]));
                assign(parameter, read(flow_.reminder_names[nullptr]));
            } else if (parameter->type && is_message(parameter->type)) {
                assign(parameter, received(parameter->type));
            }
        }
        flow_.add(*result_, evaluate(hook.body));
        if (workflow) {
            flow_.deliver(flow_.reference_to({&flow_.workflow_case("Result"), workflow}),
                          read(*result_), hook.span);
        }
    }

    // -- Variables, fields and patterns

    Value read(Cell& cell) { return activation_.read(cell); }

    Cell& cell_of(Local const& local)
    {
        return is_state(local) ? flow_.shared(&local) : activation_.cells[&local];
    }

    Value value_of(Local const& local)
    {
        Value value = local.is_secret ? Value::of({local.name, local.span}) : Value();
        value.add(read(cell_of(local)));
        value.add(evaluate(local.stands_for));
        if (activation_.actor && activation_.actor->message_local == &local) {
            value.add(next_message(*activation_.actor));
        }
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
            assign(&local, is_state(local) ? copied(value, local, place.span) : value);
            if (local.stands_for) {
                store(*local.stands_for, value);
            }
        } else if (place.kind == ExprKind::global) {
            flow_.add(flow_.shared(as<GlobalRef>(place).global), value);
        } else if (Expr const* const whole = around(place)) {
            Value part = value;
            if (place.kind == ExprKind::field) {
                auto const& access = as<FieldAccess>(place);
                part = put_in_field(value, *access.field, access.case_, whole->type);
            } else if (place.kind == ExprKind::index && is_map(whole->type)) {
                part.add(evaluate(as<Index>(place).index).as_part());
            }
            store(*whole, part);
        }
    }

    Value initial_value(Expr* initial, TypeRef type)
    {
        return initial ? evaluate(initial) : calls_.defaults_in(type);
    }

    /// Returns a field of `whole`, which has the type `type`. `owner` is null for a struct.
    Value field_of(Value whole, Field const& field, Case const* owner, TypeRef type)
    {
        Value value = field.is_secret ? Value::of({field.name, field.span}) : Value();
        if (owner && is_message(type)) {
            bool const is_reply = &field - owner->fields.data() == owner->reply_field;
            value.add(flow_.read_sent(activation_, {owner, type, &field}));
            value.add(is_reply ? flow_.reference_to({owner, type}) : Value());
            // The field's own cell has what the program has put there, but not a client's `Reply`.
            whole.in_part.reset();
            std::erase_if(whole.targets, [&](Cell const* target) {
                return target->exposed && !(is_reply && target->exposed == owner);
            });
        }
        value.add(whole);
        return value;
    }

    /// Returns what a value of the type `type` gains when its field gets `value`.
    Value put_in_field(Value const& value, Field const& field, Case const* owner, TypeRef type)
    {
        Value const visible = field.is_secret ? value.references() : value;
        if (!owner || !is_message(type)) {
            return visible;
        }
        flow_.deliver(flow_.reference_to({owner, type, &field}), value, field.span);
        return visible.as_part();
    }

    void match(Pattern* pattern, Value const& value)
    {
        if (!pattern) {
            return;
        }
        if (pattern->kind == PatternKind::case_) {
            auto const& one = as<CasePattern>(*pattern);
            for (std::size_t at = 0; at < one.elements.size(); ++at) {
                match(one.elements[at],
                      field_of(value, one.case_->fields[at], one.case_, one.type));
            }
        } else if (pattern->kind == PatternKind::structure) {
            auto const parts = as<StructPattern>(*pattern).elements;
            for (std::size_t at = 0; at < parts.size(); ++at) {
                match(parts[at], field_of(value, pattern->type->structure->fields[at], nullptr,
                                          pattern->type));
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
    // -- Statements and expressions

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
            Expr const* const iterable = as<For>(*slot).iterable;
            bool const lists_keys = !is_library_type(iterable->type, {"List", "Deque"});
            Value const items = evaluate(iterable);
            match(as<For>(*slot).pattern, lists_keys ? items.opened() : items);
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
        if (node->type && is_exit_reason(node->type)) {
            if (node->kind == ExprKind::construct_case) {
                flow_.add(flow_.exit_reasons, value);
            }
            value.add(read(flow_.exit_reasons));
        }
        // The `post` in a `step.ask` has no type, but stands for the reply.
        IntrinsicCall const* const post = as_intrinsic(*node, Intrinsic::post);
        return post && post->text == "step" ? value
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
            return field_of(evaluate(access.base), *access.field, access.case_, access.base->type);
        }
        case ExprKind::index:
            if (is_map(as<Index>(node).base->type)) {
                evaluate(as<Index>(node).index);
                return evaluate(as<Index>(node).base);
            }
            return operands_of(node);
        case ExprKind::binary: {
            Value const operands = operands_of(node);
            // The result of a comparison does not count as derived from its operands.
            return as<Binary>(node).op <= BinaryOp::greater_equal ? Value() : operands;
        }
        case ExprKind::convert: {
            Value const operand = operands_of(node);
            return as<Convert>(node).conversion == Conversion::fail ? operand.as_failure()
                                                                    : operand;
        }
        case ExprKind::construct:
            return construct(node.type->structure->fields, as<Construct>(node).fields, nullptr,
                             node.type);
        case ExprKind::construct_case:
            return construct(as<ConstructCase>(node).case_->fields, as<ConstructCase>(node).fields,
                             as<ConstructCase>(node).case_, node.type);
        case ExprKind::interpolation: {
            Value text;
            for (InterpolationPart const& part : as<Interpolation>(node).parts) {
                if (part.value) {
                    text.add(calls_.text_of(evaluate(part.value), part.value->type));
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
            value = calls_.call_any(value, node, none);
            if (as<SpawnTask>(node).nursery) {
                flow_.add(flow_.task_errors, value.error());
            }
        }
        return value;
    }

    template <class Fields>
    Value construct(Fields const& fields, NodeList<Expr*> values, Case const* owner, TypeRef type)
    {
        Value whole;
        for (std::size_t at = 0; at < values.size(); ++at) {
            whole.add(put_in_field(evaluate(values[at]), fields[at], owner, type));
        }
        return whole;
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
            result = calls_.call({&callee, nullptr}, node, arguments);
            if (!written.empty() && !callee.is_static &&
                (callee.mutates_self || callee.changing_form)) {
                changed.push_back(written[0]);
            }
        } else {
            Value const function = evaluate(as<CallValue>(node).callee);
            result.secret = function.secret; // A function can itself be stored in a secret.
            result.add(calls_.call_any(function, node, arguments));
        }
        for (std::size_t at = 0; at < written.size(); ++at) {
            if (std::ranges::count(changed, written[at]) != 0) {
                store(*written[at], arguments[at]);
            }
        }
        return result;
    }

    // -- Messages and intrinsics

    /// Passes the arguments to the parameters of an actor, and returns the reference to it.
    Value start(std::vector<Local*> const& parameters, std::span<Expr* const> arguments)
    {
        Value reference;
        for (std::size_t at = 0; at < arguments.size(); ++at) {
            Value const value = evaluate(arguments[at]);
            if (at < parameters.size()) {
                flow_.add(flow_.shared(parameters[at]), value);
                reference.add(parameters[at]->is_secret ? Value() : value.opened());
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

    /// Returns the message that the actor receives, which may come from a client.
    Value next_message(Actor const& actor)
    {
        Value message = actor.message ? received(actor.message) : Value();
        for (ExposedCase const& one : actor.exposed) {
            message.targets.push_back(&flow_.shared(&one));
        }
        for (ExposedCase const& one : actor.exposed) {
            for (Field const& field : one.message->fields) {
                if (&field - one.message->fields.data() == one.message->reply_field) {
                    continue;
                }
                // The client may leave out any field that has a default.
                Value defaults = evaluate(field.initial);
                defaults.add(calls_.defaults_in(field.type));
                for (TypeRef const argument : one.protocol->arguments) {
                    defaults.add(field.type->open ? calls_.defaults_in(argument) : Value());
                }
                message.add(put_in_field(defaults, field, one.message, one.protocol));
            }
        }
        return message;
    }

    /// Sends the argument at `position`, and returns the reply. A case that is constructed in the
    /// call needs no entry in a mailbox, because each of its fields has its own cell.
    Value send(IntrinsicCall const& call, std::size_t position)
    {
        for (std::size_t at = 0; at < call.arguments.size(); ++at) {
            evaluate(at == position ? nullptr : call.arguments[at]);
        }
        Expr const* const message = without_conversions(call.arguments[position]);
        Value const value = evaluate(message);
        if (message->kind == ExprKind::construct_case && is_message(message->type)) {
            return flow_.read_sent(activation_, {as<ConstructCase>(*message).case_, message->type});
        }
        for (Cell* const mailbox : flow_.mailboxes_for(message->type)) {
            flow_.add(*mailbox, value);
        }
        return {};
    }

    /// Returns the implicit `reply` of the actor for these cases.
    Value acknowledgements(Actor const& actor, std::vector<Case const*> const& cases)
    {
        Value reply;
        for (Case const* const one : cases) {
            reply.add(flow_.reference_to({one, actor.message}));
            for (ExposedCase const& exposed : actor.exposed) {
                if (exposed.message == one) {
                    reply.targets.push_back(&flow_.shared(&exposed));
                }
            }
        }
        return reply;
    }

    Value evaluate_intrinsic(IntrinsicCall const& call)
    {
        auto const arguments = call.arguments;
        switch (call.intrinsic) {
        case Intrinsic::post:
        case Intrinsic::enlist:
        case Intrinsic::ask:
            return send(call, 1);
        case Intrinsic::send:
        case Intrinsic::try_send:
        case Intrinsic::send_after:
            send(call, call.intrinsic == Intrinsic::send_after ? 2 : 1);
            return {};
        case Intrinsic::remind:
        case Intrinsic::remind_cron:
            operands_of(call);
            flow_.add(flow_.reminder_names[activation_.actor], evaluate(arguments[0]));
            return {};
        case Intrinsic::stop_self:
        case Intrinsic::assert_:
            flow_.add(flow_.exit_reasons, operands_of(call));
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
            // The supervisor and the id precede the child's arguments.
            return start(call.actor ? call.actor->parameters : call.supervisor->parameters,
                         arguments.subspan(2));
        case Intrinsic::to_text:
        case Intrinsic::format_text:
            return calls_.text_of(evaluate(arguments[0]), arguments[0]->type);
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
        bool const is_query =
            call.intrinsic == Intrinsic::query || call.intrinsic == Intrinsic::count;
        Actor const* const actor = is_query ? call.actor : activation_.actor;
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
        } else if (call.intrinsic == Intrinsic::receive_message) {
            value = next_message(*actor);
        } else if (call.intrinsic == Intrinsic::acknowledgement) {
            for (TypeRef const protocol : actor->protocols) {
                for (Case const& one : protocol->variants->cases) {
                    value.add(acknowledgements(*actor, {&one}));
                }
            }
        } else if (call.intrinsic == Intrinsic::old_field) {
            add_state(call.text);
        } else if (is_query) {
            value = flow_.read_key(activation_, *actor);
            std::ranges::for_each(actor->columns, add_state, &ExposedField::name);
        }
        return value;
    }

    FlowState& flow_;
    Activation& activation_;
    Calls calls_;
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

void check_replied_secrets(Program& program, Diagnostics& diagnostics)
{
    if (!taint::declares_secret(program)) {
        return;
    }
    taint::FlowState flow{program};
    std::deque<taint::Activation> roots(1); // The first one is for the code at module level.
    for (Actor& actor : program.actors) {
        roots.emplace_back().actor = &actor;
        for (ExposedCase const& one : actor.exposed) {
            flow.shared(&one).exposed = one.message;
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
        auto problem = diagnostic(
            Code::S8002, leak.span, "{} may show the secret `{}` to a client",
            leak.exposed ? fmt::format("the reply to `{}`", leak.exposed->name) : "`http.json`",
            leak.origin.name);
        problem.at(leak.origin.span, "marked as `@secret` here");
        if (leak.origin.copy) {
            problem.at(leak.origin.copied_at,
                       fmt::format("copied into `{}` here", leak.origin.copy->name));
        }
        diagnostics.add(
            problem.note("a value counts as secret as a whole if an unmarked part of it is")
                .suggest("reply with a comparison, a length or a digest instead, and mark each "
                         "field that holds a copy of the secret"));
    }
}

} // namespace janus::semantics
