#include "semantics/check/calls/closures.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/plural.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

/// Returns the result type of the closure, and converts the body and every `return` to it.
TypeRef Closures::closure_result(Frame const& frame, Expr*& body, bool known)
{
    bool const ends = resolve(body->type)->kind != TypeKind::never;
    std::vector<Expr*> results;
    for (Expr* jump : frame.returns) {
        if (Expr* value = as<Jump>(*jump).value) {
            results.push_back(value);
        }
    }
    if (ends) {
        results.push_back(body);
    }
    TypeRef result = known ? frame.result : parts_.coercions.common_type(results);
    bool const failed = std::any_of(results.begin(), results.end(),
                                    [&](Expr const* value) { return is_error(value); });
    if (!result) {
        result = failed ? environment_.error_type() : scalar(TypeKind::void_);
    }
    for (Expr* jump : frame.returns) {
        if (Expr*& value = as<Jump>(*jump).value) {
            value = coerce(value, result);
        } else {
            as<Jump>(*jump).value = parts_.jumps.empty_return_value(jump->span, result);
        }
    }
    bool const nothing = known && resolve(result)->kind == TypeKind::void_;
    if (ends && !nothing) {
        body = coerce(body, result);
    }
    return result;
}

/// Declares the parameters. Returns the statements that destructure the parameters that are
/// patterns.
std::vector<Stmt*> Closures::closure_parameters(Function& function, ast::Closure const& expression,
                                                TypeRef wanted)
{
    std::vector<Stmt*> unpacked;
    for (std::size_t at = 0; at < expression.parameters.size(); ++at) {
        ast::ClosureParameter const& parameter = expression.parameters[at];
        bool reference = false;
        TypeRef type = parameter.type ? parts_.places.read_reference(parameter.type, reference)
                       : wanted       ? resolve(wanted->arguments[at])
                                      : any(parameter.pattern->span);
        if (!parameter.type && type->kind == TypeKind::reference) {
            reference = true;
            type = type->arguments[0];
        } else if (wanted) {
            TypeRef const given = resolve(wanted->arguments[at]);
            bool const borrowed = given->kind == TypeKind::reference;
            inference_.unify(type, borrowed ? given->arguments[0] : given);
        }
        auto const* path = ast::get_if<ast::PathPattern>(parameter.pattern);
        bool const simple = path && path->path.size() == 1 && !path->positional && !path->named;
        if (simple && path->path[0].text != "_" &&
            body_.scopes.find_in_innermost(path->path[0].text)) {
            report(Diagnostic{Code::S0008, path->span,
                              fmt::format("parameter `{}` is declared twice", path->path[0].text)});
        }
        Local* local = simple ? declare(path->path[0].text, path->span, type, false)
                              : declare("", parameter.pattern->span, type, false);
        local->kind = LocalKind::parameter;
        local->reference = local->mutable_ = reference;
        function.parameters.push_back(local);
        if (!simple && parameter.pattern->kind != ast::PatternKind::wildcard) {
            auto* unpack = statement_node<Let>(StmtKind::let, parameter.pattern->span);
            unpack->value = local_ref(local, parameter.pattern->span);
            unpack->pattern = parts_.patterns.declaration(parameter.pattern, type);
            unpacked.push_back(unpack);
        }
    }
    return unpacked;
}

Function& Closures::add_closure(Span span)
{
    Function& function = environment_.program.functions.emplace_back();
    function.kind = FunctionKind::closure;
    function.span = function.declaration = span;
    function.module = body_.context.scope->module;
    body_.closures.push_back(&function);
    return function;
}

Expr* Closures::closure_around(Span span, std::function<Expr*()> const& check_value)
{
    Function& function = add_closure(span);
    Frame frame;
    frame.function = &function;
    frame.closure = true;
    frame.outer_locals = body_.scopes.all().size();
    body_.push_frame(frame);
    Expr* const value = check_value();
    body_.pop_frame();
    auto* const body = node<Block>(ExprKind::block, span, value->type);
    body->value = value;
    function.body = body;
    function.result = value->type;
    auto* made = node<Closure>(ExprKind::closure, span,
                               environment_.types.composite(TypeKind::function, {value->type}));
    made->function = &function;
    return made;
}

Expr* Closures::closure(ast::Closure const& expression, TypeRef expected)
{
    TypeRef const wanted = parts_.intrinsics.expected_inside(expected, TypeKind::function);
    bool const shaped = wanted != nullptr;
    std::size_t const count = expression.parameters.size();
    if (shaped && wanted->arguments.size() - 1 != count) {
        return fail(Diagnostic{Code::S2001, expression.span,
                               fmt::format("expected {}, found a function with {}", show(wanted),
                                           count_with_noun(count, "parameter"))});
    }
    Function& function = add_closure(expression.span);
    std::vector<bool> const tested = body_.null_tests.enter_closure(expression.span);
    std::size_t const outer_locals = body_.scopes.all().size();
    body_.scopes.push();
    std::vector<Stmt*> const unpacked =
        closure_parameters(function, expression, shaped ? wanted : nullptr);
    std::vector<TypeRef> parts;
    for (Local const* parameter : function.parameters) {
        parts.push_back(parts_.function_values.parameter_type(*parameter, parameter->type));
    }
    Frame frame;
    frame.function = &function;
    frame.closure = true;
    frame.outer_locals = outer_locals;
    frame.task = function.task_body = std::exchange(body_.next_closure_is_task, false);
    frame.nursery = frame.task && !body_.nurseries.empty() ? body_.nurseries.back() : nullptr;
    frame.infer_result = true;
    if (expression.result) {
        frame.result = types().read(expression.result);
    } else if (shaped) {
        frame.result = wanted->arguments.back();
    }
    body_.push_frame(frame);
    Want const want = frame.result ? parts_.statements.want_of_body(frame.result) : Want::value;
    Expr* body = parts_.statements.block(*expression.body, want, frame.result);
    TypeRef const result = closure_result(frame, body, expression.result || shaped);
    body_.pop_frame();
    body_.scopes.pop();
    body_.null_tests.leave_closure(tested);
    if (!unpacked.empty()) {
        auto* outer = node<Block>(ExprKind::block, expression.span, body->type);
        outer->statements = list(unpacked);
        outer->value = body;
        body = outer;
    }
    function.body = body;
    function.result = result;
    parts.push_back(result);
    auto* made = node<Closure>(
        ExprKind::closure, expression.span,
        environment_.types.composite(TypeKind::function, std::move(parts), shaped && wanted->flag));
    made->function = &function;
    return made;
}

} // namespace janus::semantics
