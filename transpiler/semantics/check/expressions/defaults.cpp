#include "semantics/check/expressions/defaults.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/default_values.hpp"
#include "semantics/program/type.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

Expr* Defaults::default_of_field(Field const& field, TypeRef owner, Span span)
{
    auto const found = environment_.field_defaults.find(&field);
    if (found == environment_.field_defaults.end()) {
        return field.initial;
    }
    FieldDefault& written = found->second;
    if (field.initial && written.generics->empty()) {
        return field.initial;
    }
    if (std::exchange(written.open, true)) {
        return fail(
            Diagnostic{Code::S2002, span,
                       fmt::format("the default value of `{}` depends on itself", field.name)}
                .at(field.span, "declared here"));
    }
    TypeContext where{written.scope, *written.generics, nullptr};
    for (std::size_t at = 0; at < owner->arguments.size(); ++at) {
        where.generics[at].type = owner->arguments[at];
    }
    Expr* value =
        check_in_context(written.value, std::move(where), parts_.members.field_type(owner, field));
    written.open = false;
    return value;
}

Expr* Defaults::default_of_parameter(Function& function, std::size_t at, Substitution const& known)
{
    TypeRef const type = function.parameters[at]->type;
    if (!type->open) {
        return default_argument(environment_, function, at);
    }
    FunctionSyntax& syntax = environment_.function_syntax[&function];
    ast::Expr const* const written = syntax.syntax->parameters[at].value;
    if (report_cyclic_default(environment_, syntax, at)) {
        return error_node(written->span);
    }
    TypeContext where{syntax.scope, function.generics, function.owner};
    where.generics.insert(where.generics.end(), syntax.outer_generics.begin(),
                          syntax.outer_generics.end());
    for (TypeParameter& parameter : where.generics) {
        parameter.type = substitute(environment_.types, parameter.type, known);
    }
    syntax.begun_defaults.push_back(at);
    Expr* const made =
        check_in_context(written, std::move(where), substitute(environment_.types, type, known));
    syntax.begun_defaults.pop_back();
    return made;
}

/// Checks a default value in the scope of its declaration, not in the scope of its use.
Expr* Defaults::check_in_context(ast::Expr const* value, TypeContext where, TypeRef type)
{
    TypeContext const around = std::exchange(body_.context, std::move(where));
    LocalScopes const locals = std::exchange(body_.scopes, {});
    environment_.choices.clear(); // cached overloads may have been chosen for other type arguments
    body_.context.locals = &body_.scopes;
    Expr* made = check_as(value, type);
    body_.context = around;
    body_.scopes = locals;
    return made;
}

} // namespace janus::semantics
