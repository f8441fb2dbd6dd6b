// A function that fails with fewer errors than its place allows is wrapped in a closure that
// converts its result: `load` becomes `|x| load(x)`.
#include "semantics/check/expressions/coercions.hpp"

#include "semantics/check/body/parts.hpp"

#include <utility>

namespace janus::semantics {

Expr* Coercions::widen_function(Expr* function, TypeRef expected)
{
    TypeRef const from = resolve(function->type);
    TypeRef const to = resolve(expected);
    if (from->kind != TypeKind::function || to->kind != TypeKind::function) {
        return function;
    }
    TypeRef const given = resolve(from->arguments.back());
    TypeRef const wanted = resolve(to->arguments.back());
    if (wanted->kind != TypeKind::result) {
        return function;
    }
    TypeRef const error = resolve(wanted->arguments[1]);
    if (given->kind == TypeKind::void_ && error->kind != TypeKind::variable) {
        return with_result(function, environment_.result(given, error));
    }
    TypeRef const own = given->kind == TypeKind::result ? resolve(given->arguments[1]) : error;
    if (own == error || !is_error_type(own) || !error_fits(own, error)) {
        return function;
    }
    return with_result(function, environment_.result(given->arguments[0], error));
}

/// Returns a closure that calls `function` and converts what it returns to `result`.
Expr* Coercions::with_result(Expr* function, TypeRef result)
{
    Span const span = function->span;
    TypeRef const type = resolve(function->type);
    Function& adapter = environment_.program.functions.emplace_back();
    adapter.kind = FunctionKind::closure;
    adapter.span = adapter.declaration = span;
    adapter.module = body_.context.scope->module;
    adapter.result = result;
    body_.closures.push_back(&adapter);
    std::vector<Expr*> arguments;
    for (TypeRef part : type->arguments.first(type->arguments.size() - 1)) {
        part = resolve(part);
        bool const is_borrowed = part->kind == TypeKind::reference;
        Local* const parameter = hidden_local(span, is_borrowed ? part->arguments[0] : part);
        parameter->kind = LocalKind::parameter;
        parameter->reference = parameter->mutable_ = is_borrowed;
        adapter.parameters.push_back(parameter);
        arguments.push_back(local_ref(parameter, span));
    }
    std::vector<Stmt*> before;
    Expr* call = nullptr;
    if (function->kind == ExprKind::function_reference) {
        auto const& named = as<FunctionRef>(*function);
        call = call_builtin(*named.function, arguments, type->arguments.back(), span);
        as<Call>(*call).type_arguments = named.type_arguments;
    } else {
        auto* made = node<CallValue>(ExprKind::call_value, span, type->arguments.back());
        made->callee = evaluated_once(function, before);
        made->arguments = list(arguments);
        call = made;
    }
    adapter.body = coerce(call, result);
    std::vector<TypeRef> parts{type->arguments.begin(), type->arguments.end()};
    parts.back() = result;
    auto* closure = node<Closure>(
        ExprKind::closure, span,
        environment_.types.composite(TypeKind::function, std::move(parts), type->flag));
    closure->function = &adapter;
    if (before.empty()) {
        return closure;
    }
    auto* block = node<Block>(ExprKind::block, span, closure->type);
    block->statements = list(before);
    block->value = closure;
    return block;
}

} // namespace janus::semantics
