#include "semantics/check/body/function_bodies.hpp"

#include "semantics/check/body/parts.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::semantics {

/// Returns the common type of the returned values, or null if no `return` has a value.
TypeRef FunctionBodies::common_result(Frame const& frame)
{
    std::vector<Expr*> results;
    for (Expr* jump : frame.returns) {
        if (Expr* value = as<Jump>(*jump).value) {
            results.push_back(value);
        }
    }
    TypeRef const common = parts_.coercions.common_type(results);
    bool const unknown = std::any_of(results.begin(), results.end(),
                                     [this](Expr* value) { return is_error(value); });
    return common || !unknown ? common : environment_.error_type();
}

namespace {

/// Returns the span of the body's `end`, which is the best place to report a missing value.
Span end_keyword_span(Span body)
{
    return body.size() > 3 ? Span{body.file, body.end - 3, body.end} : body;
}

} // namespace

/// Infers the result type of a function without `->`, and converts each returned value to it.
void FunctionBodies::infer_result_of(Function& function, Frame& frame, Expr& body,
                                     ast::Block const& syntax)
{
    bool const diverges = resolve(body.type)->kind == TypeKind::never;
    TypeRef const common = common_result(frame);
    function.result = common ? common : scalar(TypeKind::void_);
    for (Expr* jump : frame.returns) {
        if (Expr*& value = as<Jump>(*jump).value) {
            value = coerce(value, function.result);
        }
    }
    if (!common && !diverges) {
        parts_.contracts.end_contracts(as<Block>(body));
    }
    bool const exits = function.name == "main" && common && is_integer(inference_.shown(common));
    if (exits && !diverges) {
        // A `main` that reaches its end exits with code 0.
        auto* code =
            node<Integer>(ExprKind::integer, end_keyword_span(syntax.span), function.result);
        as<Block>(body).value = code;
        body.type = function.result;
        parts_.contracts.end_contracts(as<Block>(body));
    } else if (common && resolve(common)->kind != TypeKind::error &&
               resolve(common)->kind != TypeKind::void_ && !diverges) {
        report(Diagnostic{Code::S0010, end_keyword_span(syntax.span),
                          fmt::format("`{}` may end without returning a value", function.name)});
    }
    body_.closures.push_back(&function);
}

void FunctionBodies::function_body(Function& function, ast::Block const& syntax)
{
    Frame frame;
    frame.function = &function;
    frame.result = function.result;
    frame.infer_result = function.result == nullptr;
    body_.push_frame(frame);
    body_.scopes.push();
    for (Local* parameter : function.parameters) {
        body_.scopes.declare(parameter);
    }
    std::vector<Stmt*> before;
    parts_.contracts.begin_contracts(function, before);
    Contexts::Mark const known = parts_.contexts.mark();
    std::vector<Stmt*> const guards = parts_.contexts.enter(function);
    before.insert(before.end(), guards.begin(), guards.end());
    TypeRef const result = function.result;
    Want const want = result ? parts_.statements.want_of_body(result) : Want::nothing;
    Expr* body = parts_.statements.block(syntax, want, result);
    bool const diverges = resolve(body->type)->kind == TypeKind::never;
    if (frame.infer_result) {
        infer_result_of(function, frame, *body, syntax);
    } else if (want == Want::outcome && !diverges) {
        // A `void ! E` function that reaches its end succeeds.
        auto* done =
            node<Jump>(ExprKind::return_, end_keyword_span(syntax.span), scalar(TypeKind::never));
        done->value = convert(Conversion::ok, unit(end_keyword_span(syntax.span)), result);
        auto& made = as<Block>(*body);
        parts_.contracts.end_contracts(made);
        parts_.contracts.append(made, wrap(done));
        made.type = scalar(TypeKind::never);
    } else if (want == Want::value && !diverges) {
        auto& made = as<Block>(*body);
        bool const valued = made.value && resolve(made.value->type)->kind != TypeKind::void_;
        if (valued) {
            made.value = parts_.contracts.with_postconditions(coerce(made.value, result));
            made.type = made.value->type;
        } else {
            report(
                Diagnostic{Code::S0010, end_keyword_span(syntax.span),
                           fmt::format("`{}` may end without returning a value", function.name)}
                    .suggest(fmt::format("return a value of type {} on every path", show(result))));
        }
    } else if (!diverges) {
        parts_.contracts.end_contracts(as<Block>(*body));
    }
    parts_.contracts.prepend(as<Block>(*body), before);
    function.body = body;
    parts_.contexts.forget(known);
    body_.scopes.pop();
    body_.pop_frame();
}

Expr* FunctionBodies::effect_block(ast::Block const& syntax)
{
    Frame frame;
    frame.result = scalar(TypeKind::void_);
    body_.push_frame(frame);
    Expr* body = parts_.statements.block(syntax, Want::nothing, nullptr);
    body_.pop_frame();
    return body;
}

Expr* FunctionBodies::message_block(ast::Block const& syntax)
{
    Frame frame;
    frame.result = scalar(TypeKind::i64);
    frame.is_message_body = true;
    body_.push_frame(frame);
    Expr* body = parts_.statements.block(syntax, Want::nothing, nullptr);
    body_.pop_frame();
    if (resolve(body->type)->kind == TypeKind::never) {
        return body;
    }
    auto* done =
        node<Jump>(ExprKind::return_, end_keyword_span(syntax.span), scalar(TypeKind::never));
    done->value =
        node<Integer>(ExprKind::integer, end_keyword_span(syntax.span), scalar(TypeKind::i64));
    auto& made = as<Block>(*body);
    std::vector<Stmt*> statements{made.statements.begin(), made.statements.end()};
    if (made.value) {
        statements.push_back(wrap(made.value));
    }
    made.value = nullptr;
    statements.push_back(wrap(done));
    made.statements = list(statements);
    made.type = scalar(TypeKind::never);
    return body;
}

Expr* FunctionBodies::workflow_block(ast::Block const& syntax)
{
    std::optional<Workflow> const& workflow = body_.actor->workflow;
    TypeRef const output = workflow ? workflow->protocol->arguments[1] : environment_.error_type();
    Frame frame;
    frame.result = environment_.result(output, environment_.open_error());
    frame.is_workflow = true;
    body_.push_frame(frame);
    Want const want = parts_.statements.want_of_body(frame.result);
    auto& made = as<Block>(*parts_.statements.block(syntax, want, frame.result));
    if (workflow && want == Want::value && resolve(made.type)->kind != TypeKind::never) {
        if (made.value && resolve(made.value->type)->kind != TypeKind::void_) {
            made.value = coerce(made.value, frame.result);
            made.type = made.value->type;
        } else {
            report(
                Diagnostic{Code::S0010, end_keyword_span(syntax.span),
                           "`on_run` may end without returning a value"}
                    .suggest(fmt::format("return a value of type {} on every path", show(output))));
        }
    }
    body_.pop_frame();
    return &made;
}

Expr* FunctionBodies::decision_block(ast::Block const& syntax)
{
    Frame frame;
    frame.result = scalar(TypeKind::boolean);
    body_.push_frame(frame);
    auto& made = as<Block>(*parts_.statements.block(syntax, Want::value, frame.result));
    if (made.value && resolve(made.value->type)->kind != TypeKind::void_) {
        made.value = coerce(made.value, frame.result);
        made.type = made.value->type;
    } else if (resolve(made.type)->kind != TypeKind::never) {
        report(Diagnostic{Code::S0010, end_keyword_span(syntax.span),
                          "`on_authorize` may end without returning a value"}
                   .suggest("return `true` or `false` on every path"));
    }
    body_.pop_frame();
    return &made;
}

void FunctionBodies::script_body(Function& main, std::vector<ast::Stmt const*> const& statements)
{
    Frame frame;
    frame.result = scalar(TypeKind::void_);
    frame.script = true;
    body_.push_frame(frame);
    Span const all = source::join(main.span, statements.back()->span);
    main.body = parts_.statements.block_of(statements, all, Want::nothing, nullptr);
    body_.pop_frame();
    main.result = frame.result;
}

} // namespace janus::semantics
