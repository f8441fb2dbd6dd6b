// Supports the signatures that only the library may declare: a parameter that accepts any
// collection, a receiver of a narrower type than its owner, and a callback that takes the elements
// of a tuple.
#include "semantics/check/calls/function_calls.hpp"

#include "diagnostics/quoted.hpp"
#include "semantics/check/body/parts.hpp"
#include "semantics/program/type.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

using diagnostics::quoted;

void FunctionCalls::match_receiver(Function const& function, Substitution const& substitution,
                                   TypeRef receiver, Span span)
{
    TypeRef const wanted = function.parameters[0]->type;
    if (wanted != function.owner &&
        !inference_.unify(substitute(environment_.types, wanted, substitution), receiver)) {
        abandon(function, substitution, {show(wanted), receiver}, span);
    }
}

std::optional<FunctionCalls::ArgumentMismatch> FunctionCalls::infer_elements(
    Function const& function, Substitution const& substitution)
{
    auto const actual = [&](TypeRef type) {
        return resolve(substitute(environment_.types, type, substitution));
    };
    // A bound mentions only earlier parameters, so the types become known from back to front.
    for (auto next = function.generics.rbegin(); next != function.generics.rend(); ++next) {
        auto const bounds = next->type->bounds;
        if (bounds.empty() || bounds[0]->trait != environment_.builtins.iterable) {
            continue;
        }
        TypeRef const given = actual(next->type);
        TypeRef const wanted = actual(bounds[0]->arguments[0]);
        if (given->kind == TypeKind::error) {
            inference_.poison(wanted, given);
        }
        if (given->kind == TypeKind::error || inference_.is_variable(given, VariableKind::any)) {
            continue;
        }
        TypeRef const element = iterable_element(environment_, given);
        if (!element) {
            return ArgumentMismatch{"a collection", given};
        }
        bool const wants_pairs = wanted->kind == TypeKind::tuple && wanted->open &&
                                 resolve(element)->kind != TypeKind::tuple;
        if (wanted->kind == TypeKind::result && resolve(element)->kind != TypeKind::result) {
            return ArgumentMismatch{"a collection of results", given};
        }
        if (!inference_.unify(wanted, element)) {
            return ArgumentMismatch{
                fmt::format("a collection of {}", wants_pairs ? "tuples" : show(wanted)), given};
        }
    }
    return std::nullopt;
}

void FunctionCalls::abandon(Function const& function, Substitution const& substitution,
                            ArgumentMismatch const& mismatch, Span span)
{
    Diagnostic problem{Code::S2001, span,
                       fmt::format("{} needs {}, found {}", quoted(function.name), mismatch.wanted,
                                   show(mismatch.found))};
    if (mismatch.found->kind == TypeKind::result && function.name == "flat_map") {
        problem.suggest("add `.ok()` to leave out the errors");
    }
    report(std::move(problem));
    for (auto const& [parameter, type] : substitution) {
        if (inference_.is_variable(resolve(type), VariableKind::any)) {
            inference_.bind(resolve(type), environment_.error_type());
        }
    }
}

Expr* FunctionCalls::collection_argument(ast::Expr const* written, TypeRef type)
{
    Expr* const value = check(written, type);
    if (!parts_.statements.has_own_next(resolve(value->type))) {
        return coerce(value, type);
    }
    // This builds `do var source := value; iterable.iter(|| source.next()) end`.
    Span const span = value->span;
    auto* const held = statement_node<Let>(StmtKind::let, span);
    held->value = value;
    held->local = hidden_local(span, value->type);
    held->local->mutable_ = true;
    Expr* const next = parts_.closures.closure_around(
        span, [&] { return parts_.statements.call_next(local_ref(held->local, span)); });
    TypeRef const result = resolve(next->type->arguments.back());
    if (result->kind != TypeKind::option) {
        return error_node(span);
    }
    auto& call = as<Call>(*call_builtin(
        *environment_.prelude.functions.at("iterable.iter").front(), {next},
        environment_.types.structure(environment_.builtins.iter, {result->arguments[0]}), span));
    call.type_arguments = list(std::vector{result->arguments[0]});
    body_.type_lists.push_back(call.type_arguments);
    auto* const whole = node<Block>(ExprKind::block, span, call.type);
    whole->statements = list(std::vector<Stmt*>{held});
    whole->value = &call;
    return coerce(whole, type);
}

Expr* FunctionCalls::string_argument(ast::Expr const* written)
{
    TypeRef const text = environment_.string();
    Expr* const value = written->kind == ast::ExprKind::char_literal
                            ? check_as(written, scalar(TypeKind::character))
                            : check(written, text);
    if (resolve(value->type)->kind == TypeKind::character) {
        return intrinsic(Intrinsic::to_text, {value}, text, value->span);
    }
    return coerce(value, text);
}

TypeRef FunctionCalls::spread_to(TypeRef function, std::size_t parameters)
{
    if (parameters < 2 || function->arguments.size() != 2) {
        return function;
    }
    TypeRef const tuple = resolve(function->arguments[0]);
    if (tuple->kind != TypeKind::tuple || tuple->arguments.size() != parameters) {
        return function;
    }
    std::vector<TypeRef> parts{tuple->arguments.begin(), tuple->arguments.end()};
    parts.push_back(function->arguments[1]);
    return environment_.types.composite(TypeKind::function, std::move(parts));
}

} // namespace janus::semantics
