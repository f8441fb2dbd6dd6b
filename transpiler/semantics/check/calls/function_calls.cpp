#include "semantics/check/calls/function_calls.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/functions.hpp"
#include "semantics/program/type.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::semantics {

Expr* FunctionCalls::call_overloads(std::vector<Function*> const& overloads,
                                    CallArguments const& arguments, TypeRef expected,
                                    std::vector<TypeRef> const& type_arguments,
                                    std::string_view name)
{
    if (Expr* const refused = refuse_graft(*overloads.front(), arguments.span)) {
        return refused;
    }
    Function* function = parts_.overloads.choose(overloads, arguments, name);
    return function ? call_function(*function, arguments, expected, type_arguments)
                    : error_node(arguments.span);
}

TypeRef FunctionCalls::result_of(Function& function, Span span)
{
    function.named = true;
    note_use(environment_, function);
    if (function.is_private && function.module != body_.context.scope->module) {
        report(
            Diagnostic{Code::S4004, span, fmt::format("the method `{}` is private", function.name)}
                .at(function.span, "declared here without `pub`, beside a method with it"));
    }
    if (!function.result) {
        check_callee(environment_, function);
    }
    if (!function.result) {
        report(Diagnostic{
            Code::S2002, span,
            fmt::format(
                "the result type of `{}` cannot be inferred, because the function calls itself",
                function.name)}
                   .suggest("write its result type: `-> T`")
                   .at(function.span, "declared here"));
        function.result = environment_.error_type();
    }
    return function.result;
}

Expr* FunctionCalls::argument(Function const& function, Local const& parameter,
                              ast::Expr const* written, TypeRef type)
{
    if (parameter.reference) {
        return parts_.places.reference_argument(written, type, parameter.name);
    }
    if (function.role == LibraryRole::installs_stand_in && &parameter == function.parameters[0]) {
        return replaced_function(written, type);
    }
    if (function.role == LibraryRole::serves_api && &parameter == function.parameters[1]) {
        return unit(written->span); // The names go into `Call::grains`.
    }
    if (parameter.type->kind == TypeKind::dyn && function.kind != FunctionKind::builtin) {
        return as_argument(check_as(written, type));
    }
    if (parameter.type->kind == TypeKind::function && !parameter.type->flag) {
        return function_argument(function, written, type);
    }
    if (function.kind == FunctionKind::builtin && function.owner == environment_.string() &&
        parameter.type == function.owner) {
        return string_argument(written);
    }
    if (parameter.type->kind == TypeKind::parameter && !parameter.type->bounds.empty() &&
        parameter.type->bounds[0]->trait == environment_.builtins.iterable) {
        return parts_.operators.with_type(collection_argument(written, type), type);
    }
    if (function.role == LibraryRole::encodes_json &&
        inference_.is_variable(type, VariableKind::any)) {
        parts_.literals.mark_json_objects(written);
    }
    bool const time =
        parameter.name == "timeout" || parameter.name == "idle" || parameter.name == "milliseconds";
    Expr* value = time && !function.module ? parts_.expressions.check_time(written, true)
                                           : check_as(written, type);
    return parameter.type->open ? parts_.operators.with_type(value, type) : value;
}

/// Checks an argument of function type. A function that suspends is accepted, because the callee is
/// then specialised for it (see waiting_variants.hpp). A library method also accepts a function
/// that takes the elements of a tuple instead of the tuple.
Expr* FunctionCalls::function_argument(Function const& callee, ast::Expr const* written,
                                       TypeRef type)
{
    bool const spreads = callee.kind == FunctionKind::builtin && callee.owner;
    if (auto const* closure = ast::get_if<ast::Closure>(written); closure && spreads) {
        type = spread_to(type, closure->parameters.size());
    }
    Expr* value = parts_.coercions.widen_function(check(written, type), type);
    TypeRef const given = resolve(value->type);
    if (given->kind == TypeKind::function && spreads) {
        type = spread_to(type, given->arguments.size() - 1);
    }
    if (given->kind != TypeKind::function || !given->flag) {
        return coerce(value, type);
    }
    std::vector<TypeRef> const parts{given->arguments.begin(), given->arguments.end()};
    TypeRef const plain = environment_.types.composite(TypeKind::function, parts, false);
    return inference_.unify(plain, type) ? value : parts_.coercions.mismatch(value, type);
}

namespace {

/// Suppresses follow-up errors about the type parameters that an invalid argument left unresolved.
void give_up_open(Inference& inference, Substitution const& substitution,
                  std::vector<Expr*> const& arguments, TypeRef error)
{
    if (std::none_of(arguments.begin(), arguments.end(), [&](Expr const* argument) {
            return argument && inference.resolve(argument->type) == error;
        })) {
        return;
    }
    for (auto const& [parameter, type] : substitution) {
        if (TypeRef const open = inference.resolve(type); open->kind == TypeKind::variable) {
            inference.bind(open, error);
        }
    }
}

} // namespace

Expr* FunctionCalls::call_function(Function& function, CallArguments const& arguments,
                                   TypeRef expected, std::vector<TypeRef> const& type_arguments,
                                   TypeRef static_owner)
{
    record_callee(environment_, function, arguments);
    std::vector<ast::Argument const*> placed;
    std::size_t const skip = arguments.receiver ? 1 : 0;
    if (!place_arguments(function, arguments, placed)) {
        return report_bad_arguments(function, arguments);
    }
    TypeRef const owner = arguments.receiver ? resolve(arguments.receiver->type) : static_owner;
    std::vector<TypeRef> variables;
    auto const& written = type_arguments.empty() ? arguments.type_arguments : type_arguments;
    auto const substitution = instantiate(function, owner, written, variables, arguments.span);
    auto actual = [&](TypeRef type) { return substitute(environment_.types, type, substitution); };
    TypeRef const result = actual(result_of(function, arguments.span));
    // The expected type may fix type parameters before the arguments are looked at.
    if (expected && (!variables.empty() || static_owner) &&
        resolve(result)->kind != TypeKind::parameter &&
        resolve(result)->kind == resolve(expected)->kind) {
        inference_.unify(result, expected);
    }
    std::vector<Expr*> values(function.parameters.size(), nullptr);
    if (skip) {
        values[0] = arguments.receiver;
        bool const of_type = function.owner && function.owner->kind != TypeKind::parameter &&
                             function.kind != FunctionKind::builtin;
        if (of_type || !function.owner) {
            values[0] = as_argument(coerce(values[0], actual(function.parameters[0]->type)));
        }
        if (function.parameters[0]->reference && !is_error(values[0])) {
            parts_.places.check_assignable(values[0], values[0]->span);
        }
    }
    // Closures are checked last, because the other arguments may determine their parameter types.
    for (bool closures : {false, true}) {
        if (closures) {
            infer_from_bounds(function, substitution);
        }
        for (std::size_t at = skip; at < values.size(); ++at) {
            if (function.parameters[at] == function.context) {
                continue;
            }
            if (!placed[at]) {
                if (closures) { // by now the type arguments are inferred as far as possible
                    values[at] = parts_.defaults.default_of_parameter(function, at, substitution);
                }
                continue;
            }
            bool const closure = placed[at]->value->kind == ast::ExprKind::closure ||
                                 placed[at]->value->kind == ast::ExprKind::operator_reference;
            if (closure != closures) {
                continue;
            }
            Local const& parameter = *function.parameters[at];
            values[at] = argument(function, parameter, placed[at]->value, actual(parameter.type));
        }
    }
    give_up_open(inference_, substitution, values, environment_.error_type());
    parts_.steps.settle_call(function, values, result);
    if (Expr* context = parts_.contexts.argument(function, arguments.span)) {
        values.back() = context;
    }
    check_bounds(function, substitution, arguments.span);
    parts_.tasks.require_await(function, arguments.span);
    auto* made = node<Call>(ExprKind::call, arguments.span, result);
    made->function = &function;
    made->arguments = list(values);
    made->type_arguments = list(variables);
    made->static_owner = skip ? nullptr : static_owner;
    made->trait = is_trait_method(function) ? actual(function.owner->bounds[0]) : nullptr;
    body_.type_lists.push_back(made->type_arguments);
    if (function.role == LibraryRole::serves_api) {
        made->grains = exposed_grains(placed[1]->value);
    } else if (skip && !(owner && owner->kind == TypeKind::slice)) {
        check_receiver_mutation(function, arguments);
    }
    return made;
}

static bool changes_receiver(Environment& environment, Function& function)
{
    if (function.owner) {
        check_callee(environment, function);
    }
    return function.mutates_self;
}

void FunctionCalls::check_receiver_mutation(Function& function, CallArguments const& arguments)
{
    if (!changes_receiver(environment_, function)) {
        return parts_.places.record_receiver_use(function, arguments.receiver);
    }
    parts_.places.require_place(arguments.receiver, {function.name, function.span}, arguments.span);
    parts_.narrowing.forget_null_test(*arguments.receiver); // `option.take()` makes it null
}

} // namespace janus::semantics
