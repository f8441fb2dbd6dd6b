#include "semantics/check/calls/function_values.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/plural.hpp"
#include "semantics/program/type.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

namespace {

bool takes(Function const& function, std::vector<TypeRef> const& wanted)
{
    return std::equal(function.parameters.begin(), function.parameters.end(), wanted.begin(),
                      wanted.end(),
                      [](Local const* parameter, TypeRef type) { return parameter->type == type; });
}

} // namespace

Expr* FunctionValues::function_value(std::vector<Function*> const& overloads, Span span,
                                     TypeRef expected)
{
    Function* chosen = overloads.front();
    if (Expr* const refused = parts_.function_calls.refuse_graft(*chosen, span)) {
        return refused;
    }
    if (chosen->role == LibraryRole::serves_api) {
        return fail(Diagnostic{Code::S8001, span, "`http.api` cannot be used as a value"}.suggest(
            "write `|request| http.api(request, [Room, User], identify)`"));
    }
    TypeRef const wanted = expected ? resolve(expected) : nullptr;
    if (overloads.size() > 1 && wanted && wanted->kind == TypeKind::function) {
        std::vector<TypeRef> parameters;
        for (TypeRef type : wanted->arguments.first(wanted->arguments.size() - 1)) {
            parameters.push_back(resolve(type));
        }
        for (Function* candidate : overloads) {
            if (takes(*candidate, parameters)) {
                chosen = candidate;
            }
        }
    }
    return function_reference(*chosen, {}, span);
}

/// Makes a reference to a function. Type arguments that are not in `type_arguments` are inferred.
Expr* FunctionValues::function_reference(Function& function,
                                         std::vector<TypeRef> const& type_arguments, Span span)
{
    std::vector<TypeRef> variables;
    Substitution const substitution =
        parts_.function_calls.instantiate(function, nullptr, type_arguments, variables, span);
    auto actual = [&](TypeRef type) { return substitute(environment_.types, type, substitution); };
    std::vector<TypeRef> parts;
    for (Local const* parameter : function.parameters) {
        parts.push_back(parameter_type(*parameter, actual(parameter->type)));
    }
    parts.push_back(actual(parts_.function_calls.result_of(function, span)));
    auto* made = node<FunctionRef>(
        ExprKind::function_reference, span,
        environment_.types.composite(TypeKind::function, std::move(parts), function.async));
    record_name(environment_, name_at_end(span, function.name), &function);
    made->function = &function;
    made->type_arguments = list(variables);
    body_.type_lists.push_back(made->type_arguments);
    parts_.function_calls.check_bounds(function, substitution, span);
    return made;
}

TypeRef FunctionValues::parameter_type(Local const& parameter, TypeRef type)
{
    return parameter.reference ? environment_.types.composite(TypeKind::reference, {type}, true)
                               : type;
}

std::vector<TypeRef> FunctionValues::written_types(ast::List<ast::IndexArgument> arguments)
{
    std::vector<TypeRef> written;
    for (ast::IndexArgument const& argument : arguments) {
        TypeRef const type = argument.type    ? types().read(argument.type)
                             : argument.value ? types().from_expression(argument.value)
                                              : nullptr;
        written.push_back(type ? type : not_a_type(argument));
    }
    return written;
}

/// Reports a value where the type arguments of a function or a type are written.
TypeRef FunctionValues::not_a_type(ast::IndexArgument const& argument)
{
    if (auto const* name = argument.value ? ast::get_if<ast::NameExpr>(argument.value) : nullptr) {
        return types().unknown(name->name.text, name->span);
    }
    if (argument.value) {
        report(Diagnostic{Code::S2001, argument.value->span, "expected a type, found a value"});
    }
    return environment_.error_type();
}

Expr* FunctionValues::instantiated(ast::Index const& expression)
{
    std::vector<Function*> const* functions = parts_.calls.generic_functions(expression.base);
    if (!functions || expression.optional) {
        return nullptr;
    }
    std::vector<TypeRef> const written = written_types(expression.arguments);
    for (Function* candidate : *functions) {
        if (candidate->generics.size() == written.size()) {
            return function_reference(*candidate, written, expression.span);
        }
    }
    return fail(Diagnostic{
        Code::S2001, expression.span,
        fmt::format("`{}` takes {}, {} given", functions->front()->name,
                    count_with_noun(functions->front()->generics.size(), "type argument"),
                    written.size())}
                    .at(functions->front()->span, "declared here"));
}

} // namespace janus::semantics
