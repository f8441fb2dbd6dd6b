// Checks the code that leaves a function or a loop early, and the operators that handle errors.

#include "semantics/check/control/control.hpp"

#include "semantics/advice/fixes.hpp"
#include "semantics/check/body/parts.hpp"

namespace janus::semantics {

// -- jumps

TypeRef Jumps::function_error_type(bool failing)
{
    if (failing && !body_.frames.empty() && body_.frames.back()->script) {
        body_.frames.back()->result =
            environment_.result(scalar(TypeKind::void_), environment_.open_error());
    }
    if (body_.frames.empty() || !body_.frames.back()->result) {
        return nullptr;
    }
    TypeRef const result = resolve(body_.frames.back()->result);
    return result->kind == TypeKind::result ? resolve(result->arguments[1]) : nullptr;
}

bool Jumps::errors_escape() const
{
    Frame const* frame = body_.innermost_frame();
    return frame && (frame->task ||
                     (!frame->closure && !frame->function && !frame->is_workflow && body_.actor));
}

void Jumps::offer_propagation(Diagnostic& problem, Expr const& value)
{
    TypeRef const type = resolve(value.type);
    if (type->kind != TypeKind::result || body_.frames.empty()) {
        return;
    }
    TypeRef const allowed = function_error_type();
    if (errors_escape() || body_.frames.back()->script ||
        (allowed &&
         (allowed->kind == TypeKind::open_error || allowed == resolve(type->arguments[1])))) {
        problem.enclose(value.span, "", "?", "propagate the error with `?`");
    }
}

Expr* Jumps::jump(ast::Jump const& expression)
{
    if (expression.kind == ast::ExprKind::return_) {
        return return_(expression);
    }
    bool const leaves = expression.kind == ast::ExprKind::break_;
    auto* made = node<Jump>(leaves ? ExprKind::break_ : ExprKind::continue_, expression.span,
                            scalar(TypeKind::never));
    std::vector<Frame::Loop> const& loops = body_.frame_here().loops;
    if (loops.empty()) {
        return fail(Code::S0005, expression.span, "`{}` outside a loop",
                    leaves ? "break" : "continue");
    }
    Frame::Loop target = loops.back();
    if (expression.label) {
        auto const found = std::find_if(loops.rbegin(), loops.rend(), [&](Frame::Loop const& loop) {
            return loop.label == expression.label.text;
        });
        if (found == loops.rend()) {
            std::vector<std::string_view> labels;
            for (Frame::Loop const& loop : loops) {
                labels.push_back(loop.label);
            }
            auto problem = diagnostic(Code::S0001, expression.label.span,
                                      "no enclosing loop is labelled `{}`", expression.label.text);
            suggest_nearest(problem, expression.label.text, labels);
            return fail(std::move(problem));
        }
        target = *found;
    }
    if (std::ranges::count(std::span(loops).first(body_.frame_here().outer_loops), target.statement,
                           &Frame::Loop::statement) != 0) {
        return fail(
            diagnostic(Code::S0005, expression.span, "this would jump out of a deferred block")
                .suggest("put the rest of the block into an `if`"));
    }
    made->loop = target.statement;
    bool const inner = target.statement == loops.back().statement;
    if (target.statement->kind == StmtKind::while_) {
        auto& loop = *static_cast<While*>(target.statement);
        loop.has_break = loop.has_break || leaves;
        loop.has_continue = loop.has_continue || !leaves;
        loop.labelled_jump = loop.labelled_jump || !inner;
    } else {
        auto& loop = *static_cast<For*>(target.statement);
        loop.labelled_jump = loop.labelled_jump || !inner;
    }
    return made;
}

Expr* Jumps::empty_return_value(Span span, TypeRef declared)
{
    TypeRef const result = resolve(declared);
    if (result->kind == TypeKind::result &&
        (resolve(result->arguments[0])->kind == TypeKind::void_ ||
         (inference_.is_variable(result->arguments[0], VariableKind::any) &&
          inference_.unify(result->arguments[0], scalar(TypeKind::void_))))) {
        return convert(Conversion::ok, unit(span), result);
    }
    bool const known = result->kind != TypeKind::error && result->kind != TypeKind::variable;
    if (!known || result->kind == TypeKind::void_) {
        return nullptr;
    }
    return fail(Code::S0009, span, "`return` without a value in a function that returns {}",
                show(result));
}

Expr* Jumps::return_(ast::Jump const& expression)
{
    auto* made = node<Jump>(ExprKind::return_, expression.span, scalar(TypeKind::never));
    if (body_.frames.empty()) {
        return fail(Code::S0005, expression.span, "`return` outside a function");
    }
    Frame& frame = *body_.frames.back();
    if (frame.infer_result) {
        made->value =
            expression.value
                ? parts_.contracts.with_postconditions(check(expression.value, frame.result))
                : nullptr;
        frame.returns.push_back(made);
        if (!frame.result && made->value && !is_never(made->value)) {
            frame.result = made->value->type;
        }
        return expression.value ? made : parts_.contracts.return_with_postconditions(made);
    }
    TypeRef const result = resolve(frame.result);
    bool const nothing = result->kind == TypeKind::void_;
    if (!expression.value) {
        made->value = frame.is_message_body
                          ? node<Integer>(ExprKind::integer, expression.span, result)
                          : empty_return_value(expression.span, result);
        return made->value && is_error(made->value)
                   ? made->value
                   : parts_.contracts.return_with_postconditions(made);
    }
    if (nothing) {
        Expr* value = check(expression.value);
        if (resolve(value->type)->kind != TypeKind::void_ && !is_error(value) && !is_never(value)) {
            return fail(Diagnostic{
                Code::S0009, expression.value->span,
                frame.function || frame.closure
                    ? fmt::format("this returns {}, but the function has no result type",
                                  show(value->type))
                    : "an arm or hook cannot return a value; an arm sends its result with `reply`"}
                            .suggest(frame.function
                                         ? fmt::format("write its result type: `-> {}`",
                                                       to_string(inference_.deep(value->type)))
                                         : ""));
        }
        made->value = value;
        return made;
    }
    ast::ExprKind const kind = ast::without_parentheses(expression.value)->kind;
    bool const has_branches =
        kind == ast::ExprKind::if_ || kind == ast::ExprKind::match || kind == ast::ExprKind::block;
    if (has_branches && parts_.statements.want_of_body(result) == Want::outcome) {
        return return_outcome(expression, *made);
    }
    made->value = parts_.contracts.with_postconditions(check_as(expression.value, frame.result));
    return made;
}

/// Treats the operand of `return` like the last expression of the `void ! E` body: a branch that
/// ends with an error fails, and any other succeeds.
Expr* Jumps::return_outcome(ast::Jump const& expression, Jump& success)
{
    Expr* const branches = parts_.statements.as_statement(expression.value, Want::outcome,
                                                          DroppedValue::Place::statement);
    if (is_never(branches)) {
        return branches;
    }
    success.value = empty_return_value(expression.span, body_.frames.back()->result);
    return block_node(
        expression.span, scalar(TypeKind::never),
        {wrap(branches), wrap(parts_.contracts.return_with_postconditions(&success))});
}

Expr* Jumps::fail_(ast::Jump const& expression)
{
    auto* made = node<Jump>(ExprKind::return_, expression.span, scalar(TypeKind::never));
    Frame const* frame = body_.innermost_frame();
    bool const in_arm = errors_escape();
    TypeRef const function_error = function_error_type(/*failing=*/true);
    // `fail Name` adds an ad-hoc error to an open set.
    auto const* word = ast::get_if<ast::NameExpr>(expression.value);
    bool const open = in_arm || (function_error && function_error->kind == TypeKind::open_error);
    if (word && open && !find_local(word->name.text) &&
        !body_.context.scope->find(word->name.text)) {
        made->value = parts_.library_calls.open_error(word->name, {}, expression.value->span);
    } else {
        made->value = check(expression.value, function_error);
    }
    if (is_error(made->value)) {
        return made;
    }
    TypeRef const type = resolve(made->value->type);
    if (!is_error_type(type)) {
        return fail(Code::S2001, expression.value->span, "`fail` needs an error, found {}",
                    show(type));
    }
    if (in_arm) {
        if (frame->nursery) {
            body_.task_errors[frame->nursery].push_back(type);
        }
        // The error leaves the arm, and the actor crashes with the reason `error(name)`.
        made->value =
            convert(Conversion::fail,
                    type->kind == TypeKind::open_error
                        ? made->value
                        : convert(Conversion::error_widen, made->value, environment_.open_error()),
                    environment_.result(scalar(TypeKind::void_), environment_.open_error()));
        return made;
    }
    if (!function_error && frame && frame->closure) {
        return fail(
            diagnostic(Code::S2001, expression.span,
                       "`fail` returns from the closure, whose result is not an error union")
                .suggest("write a `for` loop, in which `fail` leaves the enclosing function"));
    }
    if (!function_error) {
        auto problem = diagnostic(Code::S2001, expression.span,
                                  "`fail` outside a function returning an error union");
        offer_error_result(problem, environment_, frame ? frame->function : nullptr, type);
        return fail(
            problem.suggest(fmt::format("declare the result as `T ! {}`", to_string(type))));
    }
    // Coercing to the whole result type would turn the error into a success for `E ! E`.
    made->value = convert(Conversion::fail, coerce(made->value, function_error), frame->result);
    return made;
}

// -- `?`, `catch`, `.?` and `?.`

static Diagnostic cannot_leave_closure(Span span, bool is_option)
{
    if (is_option) {
        return diagnostic(Code::S2001, span,
                          "`?` returns from the closure, whose result is not known to be an option")
            .suggest("provide a default with `??`, or write a `for` loop");
    }
    return diagnostic(
               Code::S2001, span,
               "`?` returns from the closure, whose result is not known to be an error union")
        .suggest("let the closure return the result, as in `xs.map(|x| f(x)).try_collect()?`, or "
                 "write a `for` loop");
}

/// Adds advice if the operand of `?` or `catch` is a call of `enlist`, which returns nothing.
static void explain_enlist(Diagnostic& problem, Expr const& operand, std::string_view keyword)
{
    if (operand.kind != ExprKind::intrinsic ||
        as<IntrinsicCall>(operand).intrinsic != Intrinsic::enlist) {
        return;
    }
    problem
        .note("`enlist` returns nothing, because the other grain handles the message later; if "
              "that grain replies with an error, the transaction is undone and its caller gets "
              "the error")
        .suggest(fmt::format("write `grain.enlist(message)` without `{}`; to check a value, put it "
                             "into the message and let the other grain refuse",
                             keyword));
}

Expr* Errors::propagate(ast::Wrapped const& expression)
{
    return propagated(parts_.channels.check_fallible(expression.operand), expression.span);
}

Expr* Errors::propagated(Expr* operand, Span span)
{
    TypeRef const type = resolve(operand->type);
    if (type->kind == TypeKind::error) {
        return operand;
    }
    if (type->kind != TypeKind::result && type->kind != TypeKind::option) {
        auto problem = diagnostic(Code::S0005, span,
                                  "`?` needs an error union or an option, found {}", show(type));
        if (operand->kind == ExprKind::convert) {
            problem.suggest("remove the `?`; an optional type is written `?T`");
        }
        explain_enlist(problem, *operand, "?");
        return fail(std::move(problem));
    }
    auto* made = node<Propagate>(ExprKind::propagate, span, type->arguments[0]);
    made->operand = operand;
    made->option = type->kind == TypeKind::option;
    Frame const* frame = body_.innermost_frame();
    // In an arm or hook an error that escapes crashes the actor.
    if (!made->option && parts_.jumps.errors_escape()) {
        if (frame->nursery) {
            parts_.tasks.record_task_error(*frame->nursery, type);
        }
        return made;
    }
    TypeRef const result = frame && frame->result ? resolve(frame->result) : nullptr;
    if (frame && frame->closure && (!result || result->kind != type->kind)) {
        return fail(cannot_leave_closure(span, made->option));
    }
    if (made->option) {
        if (!result || result->kind != TypeKind::option) {
            return fail(diagnostic(Code::S2001, span,
                                   "`?` on an option needs a function that returns an option")
                            .suggest("provide a default with `??`, or use `if let`"));
        }
        return made;
    }
    TypeRef const function_error = parts_.jumps.function_error_type(/*failing=*/true);
    if (!function_error) {
        auto problem =
            diagnostic(Code::S2001, span, "`?` outside a function returning an error union");
        offer_error_result(problem, environment_, frame ? frame->function : nullptr,
                           environment_.open_error());
        return fail(
            problem.suggest("handle the error with `catch`, or declare the result as `T ! Error`"));
    }
    if (!parts_.coercions.error_fits(type->arguments[1], function_error)) {
        return fail(Code::S2001, span, "error {} does not fit the function's error type {}",
                    show(type->arguments[1]), show(function_error));
    }
    return made;
}

Expr* Errors::unwrap(ast::Wrapped const& expression)
{
    Expr* operand = parts_.narrowing.as_declared(check(expression.operand));
    TypeRef const type = resolve(operand->type);
    if (type->kind == TypeKind::error) {
        return operand;
    }
    if (type->kind != TypeKind::option) {
        return fail(Code::S0005, expression.span, "`.?` needs an option, found {}", show(type));
    }
    return call_builtin(builtin_method(*environment_.builtins.option, "unwrap"), {operand},
                        type->arguments[0], expression.span);
}

/// Returns `?T` for `T`. An option, or a type that is not known, stays as it is.
TypeRef Errors::optional(TypeRef type)
{
    bool const stays = resolve(type)->kind == TypeKind::option ||
                       resolve(type)->kind == TypeKind::error ||
                       inference_.is_variable(type, VariableKind::any);
    return stays ? type : environment_.option(type);
}

Expr* Errors::catch_(ast::Catch const& expression, Want want, TypeRef expected)
{
    Expr* operand = parts_.channels.check_fallible(expression.operand);
    TypeRef const type = resolve(operand->type);
    bool const ok = type->kind == TypeKind::result;
    TypeRef const value = ok ? type->arguments[0] : environment_.error_type();
    TypeRef const error = ok ? type->arguments[1] : environment_.error_type();
    if (!ok && type->kind != TypeKind::error) {
        Span const span = expression.operand->span;
        auto problem =
            diagnostic(Code::S0005, span, "nothing to catch: {} is not an error union", show(type));
        explain_enlist(problem, *operand, "catch");
        report(std::move(problem));
    }
    auto* made = node<Catch>(ExprKind::catch_, expression.span, value);
    made->operand = operand;
    body_.scopes.push();
    if (expression.binding && expression.binding.text != "_") {
        made->binding =
            declare(expression.binding.text, expression.binding.span, error, /*mutable_=*/false);
    }
    bool const void_value = resolve(value)->kind == TypeKind::void_;
    if (void_value) {
        Want const effect = want == Want::outcome ? want : Want::nothing;
        made->handler = expression.body
                            ? parts_.statements.block(*expression.body, effect, nullptr)
                            : parts_.statements.as_statement(expression.value, effect,
                                                             DroppedValue::Place::fallback);
    } else {
        bool const wants_option = expected_inside(expected, TypeKind::option);
        TypeRef const hint = wants_option ? optional(value) : value;
        made->handler = expression.body
                            ? parts_.statements.block(*expression.body, Want::value, hint)
                            : check(expression.value, hint);
        // `catch null` turns the result into an option.
        if (resolve(made->handler->type)->kind == TypeKind::option) {
            made->type = optional(value);
        }
    }
    body_.scopes.pop();
    // A statement drops its value, so the handler does not have to produce one.
    if (want != Want::value && resolve(made->handler->type)->kind == TypeKind::void_) {
        return made;
    }
    if (!void_value) {
        made->handler = coerce(made->handler, made->type);
    }
    return made;
}

Expr* Errors::inside_option(ast::Expr const& base, Span span,
                            std::function<Expr*(Expr*)> const& rest)
{
    Expr* operand = parts_.narrowing.as_declared(parts_.channels.check_fallible(&base));
    TypeRef type = resolve(operand->type);
    // `f()?.x` of an error union is `(f()?).x`.
    if (type->kind == TypeKind::result) {
        operand = propagated(operand, base.span);
        type = resolve(operand->type);
        if (type->kind != TypeKind::option) {
            return type->kind == TypeKind::error ? operand : rest(operand);
        }
    }
    if (type->kind == TypeKind::error) {
        return operand;
    }
    if (type->kind != TypeKind::option) {
        return fail(Code::S0005, span, "`?.` needs an option, found {}", show(type));
    }
    return chain(operand, base.span, span, rest);
}

Expr* Errors::chain(Expr* option, Span base, Span span, std::function<Expr*(Expr*)> const& rest)
{
    OptionChain* made =
        option->kind == ExprKind::option_chain ? &as<OptionChain>(*option) : nullptr;
    if (made && (made->body->kind == ExprKind::option_chain || path_of(*made->body))) {
        // `a?.b?.push(x)` is `a?.(b?.push(x))`, so that it changes `b` and not a copy.
        bool const is_option = resolve(made->body->type)->kind == TypeKind::option;
        made->body = is_option ? chain(made->body, base, span, rest) : rest(made->body);
        made->span = span;
    } else {
        TypeRef const content = resolve(option->type)->arguments[0];
        made = node<OptionChain>(ExprKind::option_chain, span, nullptr);
        made->operand = option;
        made->local = hidden_local(span, content);
        if (path_of(*option)) {
            made->local->stands_for = call_builtin(
                builtin_method(*environment_.builtins.option, "unwrap"), {option}, content, base);
        }
        made->body = rest(local_ref(made->local, base));
    }
    TypeRef const inner = resolve(made->body->type);
    made->type = inner->kind == TypeKind::option ? inner : environment_.option(inner);
    return inner->kind == TypeKind::error ? made->body : made;
}

} // namespace janus::semantics
