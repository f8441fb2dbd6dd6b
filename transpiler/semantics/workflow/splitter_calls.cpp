// Splits the code that is a routine or a step: the hook, deferred blocks, and calls.

#include "semantics/workflow/splitter.hpp"

#include "semantics/analyse/logged_secrets.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/workflow/variables.hpp"

namespace janus::semantics::workflow {

// -- the hook and inlined functions

/// Nested scopes can double the code at each level, and the result is one C++ function.
constexpr std::size_t max_states = 10'000;

/// Returns whether the place is the same whenever it is evaluated.
static bool is_fixed_place(Expr const& place)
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

void Splitter::split_hook(Actor const& grain, Hook const& hook)
{
    grain_ = &grain;
    Environment& environment = nodes_.environment;
    TypeRef const output = grain.workflow->protocol->arguments[1];
    Cloner cloner(nodes_);
    machine_.input = hook.parameters.empty() ? nullptr : cloner.renew(hook.parameters[0]);
    flow_.span = hook.span;
    flow_.begin(flow_.add_state("start"));
    Routine routine{.name = "on_run",
                    .result = environment.result(output, environment.open_error())};
    routine.value = has_value(output) ? flow_.add_control("on_run.return.value", output) : nullptr;
    routine.error = flow_.add_control("on_run.return.error", environment.open_error());
    routine.final_error = routine.error;
    split_routine(routine, cloner.copy(hook.body), {});
    replace_aliases(machine_, nodes_);
}

void Splitter::split_routine(Routine& routine, Expr* body, std::vector<Local*> const& parameters)
{
    std::size_t const outer = flow_.depth();
    flow_.push(&routine);
    for (Local* const parameter : parameters) {
        flow_.declare(parameter);
    }
    note_captures(machine_, body);
    split_into(body, Return{});
    flow_.append(nodes_.call("unreachable"));
    flow_.pop(outer);
}

Expr* Splitter::inline_body(Routine routine, Expr* body, std::vector<Local*> const& parameters,
                            bool is_propagated)
{
    Span const span = flow_.span;
    Routine const& caller = flow_.routine();
    TypeRef const type = routine.result;
    bool const is_result = type->kind == TypeKind::result;
    routine.block = caller.block;
    if (TypeRef const value = is_result ? type->arguments[0] : type; has_value(value)) {
        routine.value = flow_.add_control(routine.name + ".return.value", value);
    }
    routine.returned = flow_.add_state(routine.name + " returned", routine.value);
    // An error that would leave deferred code pauses the workflow where it arises, so that the
    // failed step is the one that is repeated.
    routine.shares_error =
        is_propagated && (!caller.error || caller.error->local->type == type->arguments[1]);
    if (routine.shares_error) {
        routine.error = caller.error;
    } else if (is_result) {
        routine.error = flow_.add_control(routine.name + ".return.error", type->arguments[1]);
        routine.failed = flow_.add_state(routine.name + " failed", routine.error);
    }
    routine.final_error = is_propagated ? caller.final_error : routine.error;
    split_routine(routine, body, parameters);
    flow_.span = span;
    Expr* const value = nodes_.read(routine.value ? routine.value->local : nullptr);
    Expr* const failure =
        routine.failed ? nodes_.convert(Conversion::fail, nodes_.read(routine.error->local), type)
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

/// Splits a copy of the body of a function with steps in place of the call. A parameter that is
/// passed by value becomes a variable or an alias, and a borrowed one is replaced by the borrowed
/// place. Returns null if the function cannot be inlined.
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
    Cloner cloner(nodes_, substitution_for(call));
    std::vector<Local*> parameters;
    std::vector<Expr*> const whole_call{&call};
    note_captures(machine_, function.body);
    for (Expr** const slot : operands_in_order(call)) {
        Local* const declared =
            function.parameters[static_cast<std::size_t>(slot - call.arguments.data())];
        Expr* const argument = *slot;
        if (argument->type->kind == TypeKind::dyn && argument->type->trait->changes_objects) {
            return refuse(argument->span,
                          fmt::format("`{}` has steps, so it cannot change a value through `&dyn`",
                                      function.name),
                          "make the function generic, with a parameter of the type `&mut T`");
        }
        if (!declared->reference && !(declared->self && function.mutates_self)) {
            Local* const parameter = cloner.renew(declared);
            parameter->kind = LocalKind::variable;
            parameter->self = false;
            parameter->is_secret = reveals_secret(*argument);
            bool const may_outlive_call = machine_.captured.contains(declared);
            if (!try_add_alias(flow_, *parameter, argument,
                               may_outlive_call ? nullptr : &whole_call)) {
                append_plain(flow_, nodes_.let(parameters.emplace_back(parameter), argument));
            }
        } else if (is_fixed_place(*argument)) {
            check_borrow(*argument, /*is_matched=*/false, machine_.problems);
            cloner.replace(declared, argument);
        } else {
            return refuse(
                argument->span,
                fmt::format("`{}` has steps, so it can only borrow a place that stays the same",
                            function.name),
                "borrow a variable or a field, and put any index into a `let` first");
        }
    }
    Routine const& caller = flow_.routine();
    bool const is_part_of_hook = function.stored_as == "on_run";
    std::string name = caller.step_prefix;
    name += function.stored_as.empty() || is_part_of_hook ? function.name : function.stored_as;
    if (int const count = ++call_counts_[name]; count > 1) {
        name += fmt::format("#{}", count);
    }
    return inline_body({.step_prefix = caller.step_prefix,
                        .shown_prefix = caller.shown_prefix,
                        .variable_prefix = is_part_of_hook ? caller.step_prefix : name + ".",
                        .name = name,
                        .function = &function,
                        .result = call.type},
                       cloner.copy(function.body), parameters, is_propagated);
}

// -- deferred blocks

/// Names the arguments that `defer f(…)` has evaluated after the parameters of `f`, so that another
/// version cannot mistake one for another.
static void name_deferred_arguments(Flow& flow, Defer const& statement, Call const& call)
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

/// Splits a deferred block into states that lie outside the normal path. The state `entry` skips to
/// `after` unless the instance has registered the block, and otherwise continues at `body`. The
/// condition of that test names the block by its steps, so `register_deferred` fills it in last.
void Splitter::split_defer(Defer& statement)
{
    std::string_view const word = statement.on_error ? "errdefer" : "defer";
    if (!users_.find_step(statement.body)) {
        machine_.problems.push_back(
            diagnostic(Code::S7007, statement.span,
                       "this `{}` is pending during a step, so it needs a step of its own", word)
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
    deferred.exit = around.exit;
    deferred.outer_variables = flow_.enclosing<Variable*>();
    if (statement.on_error && !statement.is_retired && !is_retired_ && !around.block) {
        deferred.expected_error = around.final_error;
    }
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
        Routine block{around.step_prefix, around.shown_prefix, around.variable_prefix,
                      around.name + ".defer"};
        block.block = &deferred;
        bool const was_retired = std::exchange(is_retired_, is_retired_ || statement.is_retired);
        flow_.push(&deferred);
        flow_.push(&block);
        flow_.begin(deferred.entry);
        as<If>(*test).then = flow_.nested([&] { flow_.go(deferred.after); });
        flow_.append(test);
        flow_.go(deferred.body, Transition::Kind::registered);
        flow_.begin(deferred.body);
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

/// Names a deferred block, and appends the code that registers it. The name of any of its steps
/// identifies the block, so that a later version can add steps anywhere in the block.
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
            diagnostic(Code::S7007, deferred.statement->span,
                       "this block needs a step of its own, whose name identifies it")
                .suggest("add a step that is not in a further deferred block"));
    }
    bool const has_current_step = !std::ranges::all_of(steps, &Step::is_retired);
    WorkflowBlock& names = deferred.names;
    for (Step const* const step : steps) {
        bool const is_retired =
            deferred.statement->is_retired || (step->is_retired && has_current_step);
        (is_retired ? names.retired_steps : names.steps).push_back(step->name);
    }
    names.name = steps.empty() ? "" : steps.front()->name;
    test.condition = nodes_.negate(nodes_.runtime("workflow_is_deferred", {nodes_.text(names.name)},
                                                  nodes_.type(TypeKind::boolean)));
    deferred.test = &test;
    Expr* const registration = nodes_.runtime("workflow_defer", {nodes_.text(names.name)});
    flow_.append(registration);
    deferred.registration = registration;
    deferred.entry->name += " " + names.name;
    deferred.after->name = "end of " + deferred.entry->name;
    flow_.defer(deferred);
}

// -- steps

Expr* Splitter::split_call(Call& call, bool is_propagated)
{
    std::string_view const kind = step_kind(call);
    Span const span = flow_.span;
    split_operands({flow_, call}, is_retried(kind));
    flow_.span = span;
    Expr* rest = nullptr;
    if (kind == "retired") {
        refuse_steps(&call, {});
    } else if (kind.empty()) {
        rest = call.function->body ? inline_function(call, is_propagated) : nullptr;
    } else if (kind != "scope") {
        rest = split_step(call, is_propagated);
    } else if (Function const* const closure = closure_of(call)) {
        auto const [shown, stored] = names_of(call);
        rest = inline_body({.step_prefix = stored + "/",
                            .shown_prefix = shown + "/",
                            .variable_prefix = stored + "/",
                            .name = stored + "/scope",
                            .result = call.type},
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
        diagnostic(Code::S7006, argument.span,
                   "`step.{}` needs a closure that is written in the call", step_kind(call))
            .note("a function value cannot be stored")
            .suggest(fmt::format("write `step.{}(\"name\", || …)`", step_kind(call))));
    return nullptr;
}

std::pair<std::string, std::string> Splitter::names_of(Call const& call)
{
    Span const span = call.arguments[0]->span;
    Expr const& written = resolve_alias(machine_, *call.arguments[0]);
    std::string_view const name = written.kind == ExprKind::string ? as<Text>(written).value : "";
    if (written.kind != ExprKind::string) {
        machine_.problems.push_back(
            diagnostic(Code::S7002, span, "the name of a step must be a string literal")
                .suggest(fmt::format(
                    "write `step.{}(\"name\", …)`; a step in a loop needs only one name",
                    step_kind(call))));
    } else if (name.empty() || std::ranges::any_of(name, [](unsigned char c) {
                   return c < ' ' || c == '"' || c == '\\';
               })) {
        machine_.problems.push_back(
            diagnostic(Code::S7002, span, "this is not a valid name for a step")
                .note("a name has no quote, backslash or control character")
                .suggest("use a few words, such as \"charge card\""));
    }
    Routine const& routine = flow_.routine();
    std::string_view const former = call.stored_as;
    return {routine.shown_prefix + std::string(name),
            former.starts_with('/')
                ? std::string(former.substr(1))
                : routine.step_prefix + std::string(former.empty() ? name : former)};
}

/// When a function is inlined again, its steps get the suffixes `#2`, `#3` and so on.
Step& Splitter::add_step(Call const& call)
{
    auto const [shown, stored] = names_of(call);
    Step step{stored,
              shown,
              step_kind(call),
              call.span,
              call.arguments[0]->span,
              call.type->arguments[0],
              flow_.routine().block,
              is_retired_};
    for (int number = 2; std::ranges::any_of(
             machine_.steps,
             [&](Step const& other) { return other.call == step.call && other.name == step.name; });
         ++number) {
        step.name = fmt::format("{}#{}", stored, number);
        step.shown_name = fmt::format("{}#{}", shown, number);
    }
    check_step(call, step, machine_);
    return machine_.steps.emplace_back(step);
}

bool Splitter::is_retried(std::string_view kind) const
{
    return kind == "run" ||
           (flow_.routine().block && (kind == "ask" || kind == "until" || kind == "join"));
}

Expr* Splitter::split_step(Call& call, bool is_propagated)
{
    Step& step = add_step(call);
    if (is_retried(step.kind)) {
        SavedOperands(flow_, call).save_side_effects();
        step.restart = flow_.add_state("enter " + step.shown_name);
        flow_.go(step.restart);
        flow_.begin(step.restart);
    }
    step.entry = enter_step(call, step);
    append_plain(flow_, nodes_.statement(step.entry));
    step.state = flow_.add_state(step.shown_name);
    step.state->is_step = true;
    step.state->restart = step.restart;
    // A condition is tested at once.
    flow_.go(step.state,
             step.kind == "until" ? Transition::Kind::plain : Transition::Kind::suspend);
    flow_.begin(step.state);
    if (step.kind == "until") {
        await_condition(call);
    }
    return take_outcome(call, is_propagated);
}

/// The checker has turned a `timeout` into milliseconds.
static Expr* as_duration(Nodes& nodes, Expr* time)
{
    auto const* const call = time->kind == ExprKind::call ? &as<Call>(*time) : nullptr;
    bool const is_converted =
        call && call->function->name == "millis" && call->function->owner &&
        call->function->owner->structure == nodes.environment.builtins.duration;
    return is_converted ? call->arguments[0] : nodes.call("Duration.millis", {time});
}

Expr* Splitter::enter_step(Call& call, Step const& step)
{
    std::vector<Expr*> arguments{nodes_.text(step.shown_name)};
    if (step.kind == "ask") {
        auto& post = as<IntrinsicCall>(*call.arguments[1]);
        arguments.insert(arguments.begin(), post.arguments.begin(), post.arguments.end());
        post.arguments = nodes_.list(arguments);
        return &post;
    }
    if (step.kind == "run") {
        arguments.push_back(effect_of(call));
    }
    bool const has_closure = step.kind == "run" || step.kind == "until";
    // Trailing defaults, whose spans are in the prelude, are omitted because the runtime has them
    // too.
    std::size_t given = call.arguments.size();
    while (given > 2 && call.arguments[given - 1]->span.file == call.function->span.file) {
        --given;
    }
    for (std::size_t at = has_closure ? 2 : 1; at < given; ++at) {
        Expr* const value = call.arguments[at];
        arguments.push_back(
            call.function->parameters[at]->name == "timeout" ? as_duration(nodes_, value) : value);
    }
    return nodes_.runtime(fmt::format("workflow_{}", step.kind), arguments);
}

/// Appends the copies that the closure of `step.run` captures, and returns that closure.
Expr* Splitter::effect_of(Call& call)
{
    Expr* const named = without_conversions(call.arguments[1]);
    if (named->kind == ExprKind::function_reference &&
        as<FunctionRef>(*named).function->kind == FunctionKind::free) {
        return named;
    }
    Function const* const closure = closure_of(call);
    if (!closure || users_.find_step(closure->body)) {
        return nodes_.unit(); // `StepUsers` reports the step.
    }
    check_effect(nodes_.environment, *grain_, call.arguments[1], machine_.problems);
    Statements copies;
    Expr* const effect = detach_effect(nodes_, call.arguments[1], copies);
    for (Stmt* const copy : copies) {
        flow_.append(copy);
    }
    return effect;
}

void Splitter::await_condition(Call& call)
{
    Function const* const closure = closure_of(call);
    if (!closure || users_.find_step(closure->body)) {
        return; // `StepUsers` reports the step.
    }
    check_condition(nodes_.environment.program, closure->body, machine_.problems);
    TypeRef const boolean = nodes_.type(TypeKind::boolean);
    // A condition that panics must not hold up a step that `Cancel` has ended.
    Expr* const test = nodes_.add(Logical{{ExprKind::and_, {}, boolean},
                                          nodes_.runtime("workflow_is_waiting", {}, boolean),
                                          closure->body});
    Expr* const holds = leaves(*test) ? inline_body({.name = "condition", .result = boolean}, test,
                                                    {}, /*is_propagated=*/false)
                                      : adapt_plain(flow_, test);
    Expr* const is_over = nodes_.runtime("workflow_reached", {holds}, boolean);
    flow_.append(nodes_.if_(nodes_.negate(is_over), nodes_.return_()));
}

Expr* Splitter::take_outcome(Call const& call, bool is_propagated)
{
    TypeRef const value = call.type->arguments[0];
    if (!is_propagated) {
        return nodes_.runtime("workflow_outcome<>", {}, call.type, value);
    }
    if (flow_.routine().error) {
        Expr* const error = nodes_.runtime("workflow_error", {}, call.type->arguments[1]);
        Expr* const check =
            nodes_.if_(nodes_.runtime("workflow_has_failed", {}, nodes_.type(TypeKind::boolean)),
                       nodes_.return_(nodes_.convert(Conversion::fail, error, call.type)));
        append_plain(flow_, nodes_.statement(check));
    } else {
        flow_.append(nodes_.runtime("workflow_require_success", {}));
    }
    return has_value(value) ? nodes_.runtime("workflow_value<>", {}, value, value) : nodes_.unit();
}

} // namespace janus::semantics::workflow
