// Splits the code that is a routine or a step: the hook, deferred blocks, and calls.
#include <numeric>

#include <fmt/format.h>

#include "semantics/analyse/logged_secrets.hpp"
#include "semantics/program/leaves.hpp"
#include "semantics/program/places.hpp"

#include "semantics/workflow/effect.hpp"
#include "semantics/workflow/plain_code.hpp"
#include "semantics/workflow/rules.hpp"
#include "semantics/workflow/splitter.hpp"

namespace janus::semantics::workflow {

namespace {

/// Nested scopes can double the code at each level, and the result is one C++ function.
constexpr std::size_t max_states = 10'000;

/// Returns whether the place is the same whenever it is evaluated.
bool is_fixed_place(Expr const& place)
{
    if (place.kind == ExprKind::index) {
        Expr const& index = *as<Index>(place).index;
        if (index.kind == ExprKind::local
                ? as<LocalRef>(index).local->mutable_
                : index.kind != ExprKind::integer && index.kind != ExprKind::string) {
            return false;
        }
    }
    Expr const* const whole = whole_of(place);
    return whole ? is_fixed_place(*whole)
                 : place.kind == ExprKind::local || place.kind == ExprKind::global;
}

Substitution type_arguments_of(Call const& call)
{
    Substitution types;
    if (TypeRef const owner = call.function->owner) {
        bind_parameters(owner, call.static_owner ? call.static_owner : call.arguments[0]->type,
                        types);
    }
    for (std::size_t at = 0; at < call.type_arguments.size(); ++at) {
        types[call.function->generics[at].type->number] = call.type_arguments[at];
    }
    return types;
}

/// Returns the positions of the arguments in the order of evaluation, in which defaults are last.
std::vector<std::size_t> evaluation_order(Call const& call)
{
    std::vector<std::size_t> order(call.arguments.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::sort(order, {}, [&](std::size_t at) {
        Span const span = call.arguments[at]->span;
        return std::pair(call.span.contains(span) ? span.begin : at == 0 ? 0 : call.span.end, at);
    });
    return order;
}

/// Names the arguments that `defer f(…)` has evaluated after the parameters of `f`, so that another
/// version cannot mistake one for another.
void name_deferred_arguments(Flow& flow, Defer const& statement, Call const& call)
{
    std::size_t const count = std::min(call.arguments.size(), call.function->parameters.size());
    for (std::size_t at = 0; at < count; ++at) {
        std::string name = fmt::format("{}{}.argument.{}", flow.routine().step_prefix,
                                       call.function->name, call.function->parameters[at]->name);
        std::vector<LocalRef*> const used = free_locals(call.arguments[at]);
        for (Variable* const variable : flow.enclosing<Variable*>()) {
            if (std::ranges::count(statement.evaluated, variable->local, &Let::local) != 0 &&
                std::ranges::count(used, variable->local, &LocalRef::local) != 0) {
                variable->stored_name = variable->name = name;
                name += ".index"; // A borrowed place may have several.
            }
        }
    }
}

/// The checker has turned a `timeout` into milliseconds.
Expr* as_duration(Nodes& nodes, Expr* time)
{
    auto const* const call = time->kind == ExprKind::call ? &as<Call>(*time) : nullptr;
    bool const is_converted =
        call && call->function->name == "millis" && call->function->owner &&
        call->function->owner->structure == nodes.environment.builtins.duration;
    return is_converted ? call->arguments[0] : nodes.call("Duration.millis", {time});
}

} // namespace

void Splitter::split_hook(Actor const& grain, Hook const& hook)
{
    grain_ = &grain;
    Environment& environment = nodes_.environment;
    TypeRef const output = grain.workflow->protocol->arguments[1];
    Cloner cloner(nodes_);
    machine_.input = hook.parameters.empty() ? nullptr : cloner.renew(hook.parameters[0]);
    machine_.defined = nodes_.variable(
        "defined", environment.types.structure(environment.builtins.set, {environment.string()}));
    flow_.span = hook.span;
    flow_.begin(flow_.add_state("start"));
    Routine routine{.name = "on_run",
                    .result = environment.result(output, environment.open_error())};
    split_routine(routine, cloner.copy(hook.body), {}, true);

    flow_.span = {hook.declaration.file, hook.declaration.end - 1, hook.declaration.end};
    auto const end = [&](State* state, Expr* report) {
        flow_.begin(state);
        flow_.append(report);
        flow_.append(machine_.ends.emplace_back(nodes_.block({})));
        flow_.append(nodes_.return_());
    };
    end(routine.returned, routine.value
                              ? nodes_.runtime("workflow_return<>",
                                               {nodes_.read(routine.value->local)}, nullptr, output)
                              : nodes_.runtime("workflow_return", {}));
    end(routine.failed, nodes_.runtime("workflow_fail", {nodes_.read(routine.error->local)}));
}

void Splitter::split_routine(Routine& routine, Expr* body, std::vector<Local*> const& parameters,
                             bool can_fail)
{
    bool const is_result = routine.result->kind == TypeKind::result;
    if (TypeRef const value = is_result ? routine.result->arguments[0] : routine.result;
        has_value(value)) {
        routine.value = flow_.add_control(routine.name + ".return.value", value);
    }
    if (is_result && can_fail) {
        routine.error =
            flow_.add_control(routine.name + ".return.error", routine.result->arguments[1]);
        routine.failed = flow_.add_state(routine.name + " failed", routine.error);
    }
    routine.returned = flow_.add_state(routine.name + " returned", routine.value);
    std::size_t const outer = flow_.depth();
    flow_.push(&routine);
    for (Local* const parameter : parameters) {
        flow_.declare(parameter);
    }
    split_into(body, Return{});
    flow_.append(nodes_.call("unreachable"));
    flow_.pop(outer);
}

Expr* Splitter::inline_body(Routine routine, Expr* body, std::vector<Local*> const& parameters,
                            bool is_propagated)
{
    Span const span = flow_.span;
    TypeRef const type = routine.result;
    routine.block = flow_.routine().block;
    // An error that would leave deferred code pauses the workflow where it arises, so that the
    // failed step is the one that is repeated.
    split_routine(routine, body, parameters, !is_propagated || flow_.routine().error);
    flow_.span = span;
    Expr* const value = nodes_.read(routine.value ? routine.value->local : nullptr);
    Expr* const failure =
        routine.error ? nodes_.convert(Conversion::fail, nodes_.read(routine.error->local), type)
                      : nullptr;
    if (failure && is_propagated) {
        flow_.begin(routine.failed);
        append_plain(flow_, deliver(failure, Return{}));
    }
    flow_.begin(routine.returned);
    if (!failure || is_propagated) {
        return value;
    }
    Local* const result = flow_.add_control(routine.name + " result", type)->local;
    State* const join = flow_.add_state("after " + routine.name);
    flow_.append(deliver(nodes_.convert(Conversion::ok, value, type), result));
    flow_.go(join);
    flow_.begin(routine.failed);
    flow_.append(deliver(failure, result));
    flow_.go(join);
    flow_.begin(join);
    return nodes_.read(result);
}

Expr* Splitter::inline_function(Call& call, bool is_propagated)
{
    Function const& function = *call.function;
    auto const refuse = [&](Span span, std::string text, std::string help) {
        machine_.problems.push_back(
            Diagnostic{Code::S7008, span, std::move(text)}.suggest(std::move(help)));
        return nullptr;
    };
    if (std::ranges::count(flow_.enclosing<Routine*>(), &function, &Routine::function) != 0) {
        return refuse(call.span,
                      fmt::format("`{}` has steps, so it cannot be recursive", function.name),
                      "write a loop, or start a child workflow and `step.join` it");
    }
    if (machine_.states.size() > max_states) {
        return machine_.problems.empty()
                   ? refuse(call.span, "this workflow is too large once its functions are inlined",
                            "use loops or child workflows")
                   : nullptr;
    }
    check_receiver(call, machine_.problems);
    Cloner cloner(nodes_, type_arguments_of(call));
    std::vector<Local*> parameters;
    for (std::size_t const at : evaluation_order(call)) {
        Local* const declared = function.parameters[at];
        Expr* const argument = call.arguments[at];
        if (argument->type->kind == TypeKind::dyn && argument->type->trait->changes_objects) {
            return refuse(argument->span,
                          fmt::format("`{}` has steps, so it cannot change a value through `&dyn`",
                                      function.name),
                          "make the function generic, with a parameter of the type `&mut T`");
        }
        if (!declared->reference && !(declared->self && function.mutates_self)) {
            Local* const parameter = parameters.emplace_back(cloner.renew(declared));
            parameter->kind = LocalKind::variable;
            parameter->self = false;
            parameter->is_secret = reveals_secret(*argument);
            append_plain(flow_, nodes_.let(parameter, argument));
        } else if (is_fixed_place(*argument)) {
            check_borrow(*argument, false, machine_.problems);
            cloner.replace(declared, argument);
        } else {
            return refuse(
                argument->span,
                fmt::format("`{}` has steps, so it can only borrow a place that stays the same",
                            function.name),
                "borrow a variable or a field, and put any index into a `let` first");
        }
    }
    std::string const& scope = flow_.routine().step_prefix;
    std::string const name = scope + std::string(function.name);
    return inline_body({scope, name + ".", name, &function, call.span, call.type},
                       cloner.copy(function.body), parameters, is_propagated);
}

void Splitter::split_defer(Defer& statement)
{
    std::string_view const word = statement.on_error ? "errdefer" : "defer";
    if (!users_.find_step(statement.body)) {
        machine_.problems.push_back(
            Diagnostic{
                Code::S7007, statement.span,
                fmt::format("this `{}` is pending during a step, so it needs a step of its own",
                            word)}
                .note("the name of that step identifies the block in later versions of the program")
                .suggest(fmt::format("write `{} do step.run(\"name\", || …)? end`, or end its "
                                     "block before the next step",
                                     word)));
        return;
    }
    for (Let* const argument : statement.evaluated) {
        split_statement(*argument);
    }
    name_deferred_arguments(flow_, statement, as<Call>(*users_.find_step(statement.body)));
    flow_.span = head_of(statement.span);
    Routine& around = flow_.routine();
    if (!statement.on_error && !around.exit) {
        around.exit = flow_.add_control(around.name + ".defer.exit", nodes_.environment.string());
    }
    Deferred& deferred = machine_.deferred.emplace_back(Deferred{&statement});
    deferred.expects_error =
        statement.on_error && !statement.is_retired && !is_retired_ && !around.block;
    std::size_t const outer = flow_.depth();
    Variable* const reason = statement.on_error ? around.error : around.exit;
    for (Variable* const pending : {around.value, around.error}) {
        if (pending && !statement.on_error) {
            flow_.push(Flow::Pending{pending});
        }
    }
    if (reason) {
        flow_.push(reason);
    }
    for (State** const state : {&deferred.entry, &deferred.body, &deferred.after}) {
        *state = flow_.add_state(std::string(word));
    }
    std::size_t const first_step = machine_.steps.size();
    Expr* const test = nodes_.if_(nodes_.boolean(false), nullptr);
    flow_.aside([&] {
        Routine block{around.step_prefix, around.variable_prefix, around.name + ".defer"};
        block.block = &deferred;
        bool const was_retired = std::exchange(is_retired_, is_retired_ || statement.is_retired);
        flow_.push(&deferred);
        flow_.push(&block);
        flow_.begin(deferred.entry);
        as<If>(*test).then =
            flow_.nested([&] { flow_.go(deferred.body, Transition::Kind::registered); });
        flow_.append(test);
        flow_.go(deferred.after);
        flow_.begin(deferred.body);
        flow_.check_variables();
        split_into(statement.body, Discard{});
        flow_.go(deferred.after);
        flow_.pop(outer);
        is_retired_ = was_retired;
        if (statement.on_error) {
            flow_.begin(deferred.after);
            if (reason) {
                deferred.after->live.insert(reason);
                flow_.leave({Exit::Kind::error});
            }
            flow_.append(nodes_.call("unreachable"));
        }
    });
    register_deferred(deferred, first_step, as<If>(*test));
}

/// Each step of a block identifies it, so that a later version can add steps anywhere in it.
void Splitter::register_deferred(Deferred& deferred, std::size_t first_step, If& test)
{
    std::vector<Step const*> steps;
    for (std::size_t at = first_step; at < machine_.steps.size(); ++at) {
        if (machine_.steps[at].block == &deferred) {
            steps.push_back(&machine_.steps[at]);
        }
    }
    if (steps.empty() && machine_.problems.empty()) {
        machine_.problems.push_back(
            Diagnostic{Code::S7007, deferred.statement->span,
                       "this block needs a step of its own, whose name identifies it"}
                .suggest("add a step that is not in a further deferred block"));
    }
    bool const has_current_step = !std::ranges::all_of(steps, &Step::is_retired);
    TypeRef const boolean = nodes_.type(TypeKind::boolean);
    for (Step const* const step : steps) {
        std::string const& mark =
            deferred.marks.emplace_back(deferred.body->name + " " + step->name);
        auto const apply = [&](std::string_view method) {
            return nodes_.method(method, {nodes_.read(machine_.defined), nodes_.text(mark)},
                                 boolean);
        };
        test.condition =
            step == steps.front()
                ? apply("contains")
                : nodes_.add(
                      Logical{{ExprKind::or_, {}, boolean}, test.condition, apply("contains")});
        // An earlier iteration of a loop may have left the mark of a retired step.
        bool const is_retired =
            deferred.statement->is_retired || (step->is_retired && has_current_step);
        flow_.append(apply(is_retired ? "remove" : "insert"));
        deferred.entry->name = deferred.marks.front();
    }
    deferred.after->name = "end of " + deferred.entry->name;
    flow_.defer(deferred);
}

Expr* Splitter::split_call(Call& call, bool is_propagated)
{
    std::string_view const kind = step_kind(call);
    Expr* rest = nullptr;
    if (kind == "retired") {
        refuse_steps(&call);
    } else if (std::ranges::any_of(call.arguments,
                                   [&](Expr* argument) { return refuse_steps(argument); })) {
        // The call has been reported.
    } else if (kind.empty()) {
        rest = call.function->body ? inline_function(call, is_propagated) : nullptr;
    } else if (kind != "scope") {
        rest = split_step(call);
        if (is_propagated) {
            rest = nodes_.add(
                Propagate{{ExprKind::propagate, call.span, call.type->arguments[0]}, rest});
        }
    } else if (Function const* const closure = closure_of(call)) {
        std::string const prefix = step_name(call) + "/";
        rest = inline_body({prefix, prefix, prefix + "scope", nullptr, {}, call.type},
                           closure->body, {}, is_propagated);
    }
    return rest ? rest
                : nodes_.read(
                      nodes_.constant("", is_propagated ? call.type->arguments[0] : call.type));
}

Function* Splitter::closure_of(Call const& call)
{
    Expr const& argument = *call.arguments[1];
    if (argument.kind == ExprKind::closure) {
        return as<Closure>(argument).function;
    }
    machine_.problems.push_back(
        Diagnostic{
            Code::S7006, argument.span,
            fmt::format("`step.{}` needs a closure that is written in the call", step_kind(call))}
            .note("a function value cannot be stored")
            .suggest(fmt::format("write `step.{}(\"name\", || …)`", step_kind(call))));
    return nullptr;
}

std::string Splitter::step_name(Call const& call)
{
    Expr const& written = *call.arguments[0];
    std::string_view const name = written.kind == ExprKind::string ? as<Text>(written).value : "";
    if (written.kind != ExprKind::string) {
        machine_.problems.push_back(
            Diagnostic{Code::S7002, written.span, "the name of a step must be a string literal"}
                .suggest(fmt::format(
                    "write `step.{}(\"name\", …)`; a step in a loop needs only one name",
                    step_kind(call))));
    } else if (name.empty() || name[0] == '#' || name.starts_with("defer ") ||
               name.starts_with("errdefer ") || std::ranges::any_of(name, [](unsigned char c) {
                   return c < ' ' || c == '"' || c == '\\';
               })) {
        machine_.problems.push_back(
            Diagnostic{Code::S7002, written.span, "this is not a valid name for a step"}
                .note("a name has no quote, backslash or control character, and does not begin "
                      "with `#`, `defer` or `errdefer`")
                .suggest("use a few words, such as \"charge card\""));
    }
    return flow_.routine().step_prefix + std::string(name);
}

Expr* Splitter::split_step(Call& call)
{
    Step step{step_name(call), step_kind(call), call.arguments[0]->span, call.type->arguments[0]};
    step.is_retired = is_retired_;
    step.block = flow_.routine().block;
    for (Routine const* const routine : flow_.enclosing<Routine*>()) {
        if (routine->function) {
            step.calls.push_back(routine->call);
        }
    }
    check_step(call, step, machine_);
    step.state = flow_.add_state(step.name);
    step.state->is_step = true;
    step.cleanup = nodes_.block({});
    machine_.steps.push_back(step);
    flow_.describe_loops(machine_.steps.back());

    append_plain(flow_, nodes_.statement(enter_step(call, step)));
    flow_.append(step.cleanup);
    flow_.go(step.state);
    flow_.begin(step.state);
    flow_.check_variables();
    // The copies for an effect end with this block, so that later changes need not copy a list.
    Statements wait;
    Expr* const is_over = has_outcome(call, wait);
    wait.push_back(nodes_.statement(nodes_.if_(nodes_.negate(is_over), nodes_.return_())));
    flow_.append(nodes_.block(wait));
    return nodes_.runtime("workflow_outcome<>", {}, call.type, step.result);
}

Expr* Splitter::enter_step(Call& call, Step const& step)
{
    std::vector<Expr*> arguments{nodes_.text(step.name), nodes_.boolean(step.block != nullptr)};
    if (step.kind == "ask") {
        auto& post = as<IntrinsicCall>(*call.arguments[1]);
        arguments.insert(arguments.begin(), post.arguments.begin(), post.arguments.end());
        post.arguments = nodes_.list(arguments);
        return &post;
    }
    bool const has_closure = step.kind == "run" || step.kind == "until";
    // The runtime has the same defaults as the prelude.
    std::size_t given = call.arguments.size();
    while (call.arguments[given - 1]->span.file == call.function->span.file) {
        --given;
    }
    for (std::size_t at = has_closure ? 2 : 1; at < given; ++at) {
        Expr* const value = call.arguments[at];
        arguments.push_back(
            call.function->parameters[at]->name == "timeout" ? as_duration(nodes_, value) : value);
    }
    return nodes_.runtime(fmt::format("workflow_{}", step.kind), arguments);
}

Expr* Splitter::has_outcome(Call& call, Statements& before)
{
    std::string_view const kind = step_kind(call);
    TypeRef const boolean = nodes_.type(TypeKind::boolean);
    if (kind != "run" && kind != "until") {
        return nodes_.runtime(kind == "ask"     ? "workflow_replied"
                              : kind == "sleep" ? "workflow_slept"
                                                : "workflow_joined",
                              {}, boolean);
    }
    Expr* named = call.arguments[1];
    while (named->kind == ExprKind::convert) {
        named = as<Convert>(*named).operand;
    }
    if (kind == "run" && named->kind == ExprKind::function_reference &&
        as<FunctionRef>(*named).function->kind == FunctionKind::free) {
        return nodes_.runtime("workflow_ran", {named}, boolean);
    }
    Function const* const closure = closure_of(call);
    if (!closure || users_.find_step(closure->body)) {
        return nodes_.boolean(false); // `StepUsers` reports the step.
    }
    if (kind == "run") {
        check_effect(nodes_.environment, *grain_, call.arguments[1], machine_.problems);
        return nodes_.runtime("workflow_ran", {detach_effect(nodes_, call.arguments[1], before)},
                              boolean);
    }
    check_condition(nodes_.environment.program, closure->body, machine_.problems);
    // A condition that panics must not hold up a step that `Cancel` has ended.
    Expr* const test = nodes_.add(Logical{{ExprKind::and_, {}, boolean},
                                          nodes_.runtime("workflow_is_waiting", {}, boolean),
                                          closure->body});
    Expr* const holds = leaves(*test)
                            ? inline_body({.name = "condition", .result = boolean}, test, {}, false)
                            : adapt_plain(flow_, test);
    return nodes_.runtime("workflow_reached", {holds}, boolean);
}

} // namespace janus::semantics::workflow
