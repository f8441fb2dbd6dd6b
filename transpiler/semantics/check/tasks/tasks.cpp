// Checks the concurrency within one actor: tasks, nurseries, channels and `select`.

#include "semantics/check/tasks/tasks.hpp"

#include "semantics/check/body/parts.hpp"

namespace janus::semantics {

// -- tasks

Expr* Tasks::await(ast::Wrapped const& expression, Want want)
{
    need_service(expression.span, "await");
    ast::Expr const* operand = ast::without_parentheses(expression.operand);
    body_.awaited.push_back(operand->span);
    Expr* value = parts_.expressions.value_or_effect(operand, want, nullptr);
    body_.awaited.pop_back();
    TypeRef const type = resolve(value->type);
    if (type->structure != environment_.builtins.task) {
        return value;
    }
    return intrinsic(Intrinsic::await_task, {value}, type->arguments[0], expression.span);
}

void Tasks::require_await(Function const& function, Span call)
{
    bool const is_awaited = std::ranges::any_of(
        body_.awaited, [&](Span span) { return span.begin == call.begin && span.end == call.end; });
    if (!function.async || is_awaited) {
        return;
    }
    std::string const name{function.name};
    auto problem = diagnostic(Code::S0005, call, "missing `await`: `{}` is async", name);
    problem.edits = {{{call.file, call.begin, call.begin}, "await "}};
    report(
        problem.suggest(fmt::format("write `await {0}(…)`, or `spawn {0}(…)` in a nursery", name))
            .at(function.span, fmt::format("`{}` is declared async", name)));
}

/// Sets `nursery` to the innermost nursery, or to null if there is none. Returns false for a
/// `spawn` outside any nursery, where only `async` is allowed.
bool Tasks::require_nursery(ast::Spawn const& expression, Expr*& nursery)
{
    nursery =
        body_.nurseries.empty() ? nullptr : local_ref(body_.nurseries.back(), expression.span);
    if (nursery || expression.async) {
        return true;
    }
    auto const* name = ast::get_if<ast::NameExpr>(expression.target);
    if (name && body_.context.scope->is_poisoned(name->name.text)) {
        return false; // the name's broken declaration may have been an actor
    }
    report(diagnostic(Code::S0100, expression.span, "spawn needs a nursery")
               .suggest("put it inside `nursery do … end`"));
    return false;
}

Expr* Tasks::spawn_task(ast::Spawn const& expression)
{
    need_service(expression.span, expression.async ? "async blocks" : "task spawning");
    Expr* nursery = nullptr;
    bool const placed = require_nursery(expression, nursery);
    Expr* made = expression.body ? spawn_block(*expression.body, nursery, expression.span)
                                 : spawn_value(expression, nursery);
    return placed ? made : error_node(expression.span);
}

Expr* Tasks::spawn_value(ast::Spawn const& expression, Expr* nursery)
{
    ast::Expr const* target = ast::without_parentheses(expression.target);
    if (auto const* tail = ast::get_if<ast::WithContext>(target)) {
        return parts_.contexts.spawn(*tail, nursery, expression.span);
    }
    if (target->kind == ast::ExprKind::closure) {
        return task_of(check(target), nursery, {}, expression.span);
    }
    if (target->kind == ast::ExprKind::block) {
        return spawn_block(*ast::as<ast::BlockExpr>(*target).block, nursery, expression.span);
    }
    if (auto const* call = ast::get_if<ast::Call>(target)) {
        return spawn_call(*call, nursery, expression.span);
    }
    // `spawn f` is a call without parentheses.
    ast::Call call;
    call.kind = ast::ExprKind::call;
    call.span = expression.span;
    call.callee = expression.target;
    return spawn_call(call, nursery, expression.span);
}

/// Checks `spawn do … end` as a closure whose errors make the task fail.
Expr* Tasks::spawn_block(ast::Block const& body, Expr* nursery, Span span)
{
    ast::Closure syntax;
    syntax.kind = ast::ExprKind::closure;
    syntax.span = span;
    syntax.body = const_cast<ast::Block*>(&body);
    body_.next_closure_is_task = true;
    return task_of(parts_.closures.closure(syntax, nullptr), nursery, {}, span);
}

Expr* Tasks::spawn_call(ast::Call const& call, Expr* nursery, Span span)
{
    body_.awaited.push_back(call.span);
    Expr* made = check(&call);
    body_.awaited.pop_back();
    if (is_error(made)) {
        return made;
    }
    std::vector<Let*> evaluated = parts_.function_calls.evaluate_arguments(*made);
    Function& function = add_closure(span);
    function.body = made;
    function.result = made->type;
    auto* closure = node<Closure>(ExprKind::closure, span,
                                  environment_.types.composite(TypeKind::function, {made->type}));
    closure->function = &function;
    return task_of(closure, nursery, std::move(evaluated), span);
}

Expr* Tasks::task_of(Expr* closure, Expr* nursery, std::vector<Let*> evaluated, Span span)
{
    TypeRef const type = resolve(closure->type);
    if (type->kind != TypeKind::function) {
        return error_node(span);
    }
    TypeRef result = type->arguments.back();
    if (resolve(result)->kind == TypeKind::never) {
        result = scalar(TypeKind::void_);
    }
    auto* made =
        node<SpawnTask>(ExprKind::spawn_task, span,
                        environment_.types.structure(environment_.builtins.task, {result}));
    made->evaluated = list(evaluated);
    made->nursery = nursery;
    made->closure = closure;
    if (nursery && nursery->kind == ExprKind::local) {
        record_task_error(*as<LocalRef>(*nursery).local, resolve(result));
    }
    return made;
}

// -- nurseries

void Tasks::record_task_error(Local const& nursery, TypeRef result)
{
    if (result->kind == TypeKind::result) {
        body_.task_errors[&nursery].push_back(resolve(result->arguments[1]));
    }
}

Expr* Tasks::nursery_spawn(Expr* nursery, CallArguments const& arguments)
{
    if (arguments.written.empty() || !arguments.written[0].value) {
        return fail(Code::S2001, arguments.span, "`spawn` needs a function and its arguments");
    }
    ast::Expr const* function = ast::without_parentheses(arguments.written[0].value);
    if (function->kind == ast::ExprKind::closure && arguments.written.size() == 1) {
        auto const& closure_syntax = ast::as<ast::Closure>(*function);
        if (closure_syntax.parameters.empty()) {
            return spawn_block(*closure_syntax.body, nursery, arguments.span);
        }
    }
    if (auto const* whole = ast::get_if<ast::Call>(function);
        whole && arguments.written.size() == 1) {
        return spawn_call(*whole, nursery, arguments.span);
    }
    ast::Call call;
    call.kind = ast::ExprKind::call;
    call.span = arguments.span;
    call.callee = arguments.written[0].value;
    call.arguments = arguments.written.subspan(1);
    return spawn_call(call, nursery, arguments.span);
}

Expr* Tasks::nursery_limit(ast::Nursery const& expression)
{
    Expr* limit = nullptr;
    for (ast::Argument const& argument : expression.arguments) {
        bool const named = argument.name.text == "limit";
        if (argument.value && named && !limit) {
            limit = check_as(argument.value, scalar(TypeKind::i64));
            continue;
        }
        report(
            diagnostic(Code::S2001, expression.span, "the only argument of a nursery is `limit:`")
                .suggest("write `nursery(limit: 4) do … end`"));
    }
    return limit;
}

Expr* Tasks::nursery(ast::Nursery const& expression, Want want)
{
    need_service(keyword_span(expression.span, "nursery"), "nursery blocks");
    auto* made = node<NurseryBlock>(ExprKind::nursery, expression.span, nullptr);
    made->limit = nursery_limit(expression);
    body_.scopes.push();
    Contexts::Mark const known = parts_.contexts.mark();
    if (expression.context) {
        made->context = parts_.contexts.push(expression.context);
    }
    made->nursery =
        declare(expression.name ? expression.name.text : "nursery",
                expression.name ? expression.name.span : expression.span,
                environment_.types.structure(environment_.builtins.nursery), /*mutable_=*/false);
    body_.nurseries.push_back(made->nursery);
    made->body = parts_.statements.block(*expression.body, Want::nothing, nullptr);
    body_.nurseries.pop_back();
    parts_.contexts.forget(known);
    body_.scopes.pop();
    bool const ends = is_never(made->body);
    made->type = scalar(ends ? TypeKind::never : TypeKind::void_);
    if (expression.handler) {
        made->type = scalar(TypeKind::void_);
        made->form = NurseryBlock::Form::caught;
        body_.scopes.push();
        if (expression.error && expression.error.text != "_") {
            made->error = declare(expression.error.text, expression.error.span,
                                  environment_.open_error(), /*mutable_=*/false);
        }
        made->handler = parts_.statements.block(
            *expression.handler, want == Want::outcome ? want : Want::nothing, nullptr);
        body_.scopes.pop();
    } else if (want == Want::value) {
        made->form = NurseryBlock::Form::value;
        made->type = environment_.types.variants(environment_.builtins.nursery_result);
    } else {
        made->form = NurseryBlock::Form::propagates;
        made->propagates_as = parts_.jumps.function_error_type();
        check_task_errors(*made);
    }
    return made;
}

/// Checks that the errors of the tasks fit the function's error type, because the nursery
/// propagates the first failure as `?` does.
void Tasks::check_task_errors(NurseryBlock& made)
{
    TypeRef const function_error = made.propagates_as;
    auto const found = body_.task_errors.find(made.nursery);
    if (!function_error || function_error->kind == TypeKind::open_error ||
        found == body_.task_errors.end()) {
        return;
    }
    std::vector<TypeRef> narrower;
    for (TypeRef error : found->second) {
        error = resolve(error);
        if (error == function_error || std::ranges::find(narrower, error) != narrower.end()) {
            continue;
        }
        if (parts_.coercions.error_fits(error, function_error) &&
            error->kind == TypeKind::variants) {
            narrower.push_back(error);
        } else {
            report(diagnostic(Code::S2001, made.span,
                              "error {} of a task does not fit the function's error type {}",
                              show(error), show(function_error))
                       .suggest("handle it: `nursery do … end catch |e| do … end`"));
        }
    }
    made.narrower = list(narrower);
}

// -- channels

static ast::Expr const* without_await(ast::Expr const* expression)
{
    while (expression->kind == ast::ExprKind::paren || expression->kind == ast::ExprKind::await) {
        expression = static_cast<ast::Wrapped const*>(expression)->operand;
    }
    return expression;
}

Expr* Channels::check_fallible(ast::Expr const* expression)
{
    ast::Expr const* const outer = std::exchange(fallible_, without_await(expression));
    Expr* made = check(expression);
    fallible_ = outer;
    return made;
}

Expr* Channels::check_matched(ast::Expr const* expression, ast::Pattern const* pattern)
{
    Expr* made = is_result_pattern(pattern) ? check_fallible(expression) : check(expression);
    return is_option_pattern(pattern) ? parts_.narrowing.as_declared(made) : made;
}

Call* Channels::channel_call(Expr* expression) const
{
    if (expression->kind != ExprKind::call) {
        return nullptr;
    }
    auto& call = as<Call>(*expression);
    Function const& function = *call.function;
    bool const channel = function.kind == FunctionKind::builtin && function.owner &&
                         function.owner->structure == environment_.builtins.channel;
    return channel && (function.name == "recv" || function.name == "send") ? &call : nullptr;
}

/// Makes the error `ChannelClosed`.
Expr* Channels::all_closed(Span span)
{
    auto* closed = environment_.make<ConstructCase>();
    closed->kind = ExprKind::construct_case;
    closed->span = span;
    closed->type = environment_.types.variants(environment_.builtins.channel_error);
    closed->case_ = &environment_.builtins.channel_error->cases.front();
    return closed;
}

/// Makes the code that runs when a channel is closed. It returns the error, or panics if the
/// function cannot fail with it.
Expr* Channels::channel_failure(Span span)
{
    Expr* const closed = all_closed(span);
    TypeRef const error = closed->type;
    TypeRef const function_error = parts_.jumps.function_error_type();
    bool const escapes = parts_.jumps.errors_escape();
    if (!escapes && (!function_error || !parts_.coercions.error_fits(error, function_error))) {
        return call_builtin(prelude_function("channel.closed"), {}, scalar(TypeKind::never), span);
    }
    auto* made = node<Jump>(ExprKind::return_, span, scalar(TypeKind::never));
    made->value =
        escapes ? convert(Conversion::fail,
                          convert(Conversion::error_widen, closed, environment_.open_error()),
                          environment_.result(scalar(TypeKind::void_), environment_.open_error()))
                : coerce(closed, body_.frames.back()->result);
    return made;
}

Expr* Channels::unwrap_channel_call(Expr* made, ast::Expr const* syntax, TypeRef expected)
{
    Call* call = channel_call(made);
    if (!call || fallible_ == syntax) {
        return made;
    }
    if (expected && resolve(expected)->kind == TypeKind::result) {
        return made;
    }
    TypeRef const value = resolve(made->type)->arguments[0];
    TypeRef const error = resolve(made->type)->arguments[1];
    TypeRef const function_error = parts_.jumps.function_error_type();
    if (parts_.jumps.errors_escape() ||
        (function_error && parts_.coercions.error_fits(error, function_error))) {
        auto* passed = node<Propagate>(ExprKind::propagate, made->span, value);
        passed->operand = made;
        return passed;
    }
    auto* handled = node<Catch>(ExprKind::catch_, made->span, value);
    handled->operand = made;
    handled->handler = channel_failure(made->span);
    return handled;
}

Expr* Channels::channel_of(ast::Call const& expression, TypeRef expected)
{
    // If the type is written, the profile has already been checked there.
    if (!expected) {
        need_service(expression.callee->span, "channels");
    }
    TypeRef const type = environment_.types.structure(environment_.builtins.channel,
                                                      {any_or_integer(expression.span)});
    return parts_.methods.call_static(type, {nullptr, expression.arguments, expression.span},
                                      ast::Name{"new", expression.span}, expected);
}

// -- `select`

Expr* Channels::select(ast::Select const& syntax, Want want, TypeRef expected)
{
    bool const fallible = fallible_ == &syntax;
    need_service(keyword_span(syntax.span, "select"), "select statements");
    auto* made = node<Select>(ExprKind::select, syntax.span, nullptr);
    std::vector<SelectCase> cases;
    TypeRef hint = expected;
    auto const body = [&](ast::SelectCase const& one) {
        Expr* const block_made = parts_.statements.block(*one.body, want, hint);
        hint = hint ? hint : parts_.literals.known_type(block_made);
        return block_made;
    };
    for (ast::SelectCase const& one : syntax.cases) {
        body_.scopes.push();
        bool const timeout = one.kind == ast::SelectCase::Kind::timeout;
        bool const operation = one.kind == ast::SelectCase::Kind::operation;
        if (!operation && (timeout ? made->timeout : made->default_body)) {
            report(Code::S0008, one.span, "a `select` can have only one `{}`",
                   timeout ? "timeout" : "default");
        }
        if (operation) {
            cases.push_back(select_case(one));
            cases.back().body = body(one);
        } else if (timeout) {
            made->timeout = parts_.expressions.check_time(one.value);
            made->timeout_body = body(one);
        } else {
            made->default_body = body(one);
        }
        body_.scopes.pop();
    }
    made->cases = list(cases);
    finish_select(*made, want, expected, fallible);
    return made;
}

void Channels::finish_select(Select& made, Want want, TypeRef expected, bool fallible)
{
    std::vector<Expr**> branches;
    for (SelectCase& one : made.cases) {
        branches.push_back(&one.body);
    }
    for (Expr** other : {&made.timeout_body, &made.default_body}) {
        if (*other) {
            branches.push_back(other);
        }
    }
    // A `select` at the end of a block is treated as a statement if one of its branches has no
    // value.
    bool const effect = std::ranges::any_of(branches, [this](Expr** branch) {
        return resolve((*branch)->type)->kind == TypeKind::void_;
    });
    if (effect && want == Want::value) {
        want = Want::nothing;
        for (Expr** branch : branches) {
            if (!is_never(*branch)) {
                Expr* const value = as<Block>(**branch).value;
                environment_.body->found.dropped.push_back({value ? value : *branch});
                *branch = convert(Conversion::forget, *branch, scalar(TypeKind::void_));
            }
        }
    }
    parts_.branches.unify_branches(branches, want, made.type, expected);
    if (made.timeout || made.default_body) {
        return;
    }
    if (!fallible) {
        made.closed = channel_failure(made.span);
        return;
    }
    TypeRef const error = environment_.types.variants(environment_.builtins.channel_error);
    bool const never = resolve(made.type)->kind == TypeKind::never;
    made.type = environment_.result(never ? scalar(TypeKind::void_) : made.type, error);
    for (Expr** branch : branches) {
        if (!is_never(*branch)) {
            *branch = convert(Conversion::ok, *branch, made.type);
        }
    }
    made.closed = convert(Conversion::fail, all_closed(made.span), made.type);
}

SelectCase Channels::select_case(ast::SelectCase const& syntax)
{
    SelectCase one;
    one.span = syntax.span;
    Expr* operation = check_fallible(syntax.value);
    Call* call = channel_call(operation);
    if (!call) {
        if (!is_error(operation)) {
            report(diagnostic(Code::S0005, syntax.value->span,
                              "a case of `select` must receive from a channel or send to one")
                       .suggest("write `case v = ch.recv()` or `case ch.send(v)`"));
        }
        one.channel = error_node(syntax.value->span);
        if (syntax.binding) {
            declare(syntax.binding.text, syntax.binding.span, environment_.error_type(),
                    /*mutable_=*/false);
        }
        return one;
    }
    one.channel = call->arguments[0];
    if (call->function->name == "send") {
        one.value = call->arguments[1];
    }
    TypeRef const element = resolve(one.channel->type)->arguments[0];
    if (syntax.binding && one.value) {
        report(Code::S2001, syntax.binding.span, "a send has no value to bind");
    } else if (syntax.binding && syntax.binding.text != "_") {
        one.local = declare(syntax.binding.text, syntax.binding.span, element, /*mutable_=*/false);
    }
    return one;
}

} // namespace janus::semantics
