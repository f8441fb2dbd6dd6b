#include "semantics/check/default_values.hpp"

#include "semantics/check/body/body_checker.hpp"

#include <algorithm>

namespace janus::semantics {

namespace {

/// `Fields` is the container in which a struct or a case holds its fields.
template <class Fields>
void record_defaults(Environment& environment, FieldDefault where, ast::List<ast::Field> syntax,
                     Fields& fields)
{
    for (std::size_t at = 0; at < syntax.size(); ++at) {
        where.value = syntax[at].value;
        if (where.value) {
            environment.field_defaults[&fields[at]] = where;
        }
    }
}

template <class Fields>
void check_defaults(Environment& environment, TypeContext const& context, Fields& fields)
{
    for (Field& field : fields) {
        auto const found = environment.field_defaults.find(&field);
        if (found == environment.field_defaults.end()) {
            continue;
        }
        BodyChecker checker{environment, context};
        found->second.open = true;
        field.initial = checker.check_as(found->second.value, field.type);
        found->second.open = false;
        checker.finish();
    }
}

} // namespace

void record_default_fields(Environment& environment, Declarations const& declarations)
{
    for (auto const& declared : declarations.structs) {
        record_defaults(environment, {nullptr, declared.scope, &declared.entity->generics},
                        declared.syntax->fields, declared.entity->fields);
    }
    for (auto const& declared : declarations.variants) {
        // A duplicate case appears in the syntax but not in the entity, so it is skipped by name.
        auto syntax = declared.syntax->variants.begin();
        for (Case& case_ : declared.entity->cases) {
            while (syntax->name.text != case_.name) {
                ++syntax;
            }
            record_defaults(environment, {nullptr, declared.scope, &declared.entity->generics},
                            syntax->fields, case_.fields);
        }
    }
}

void check_default_fields(Environment& environment, Declarations const& declarations)
{
    for (auto const& declared : declarations.structs) {
        check_defaults(environment, {declared.scope, declared.entity->generics, nullptr},
                       declared.entity->fields);
    }
    for (auto const& declared : declarations.variants) {
        for (Case& case_ : declared.entity->cases) {
            check_defaults(environment, {declared.scope, declared.entity->generics, nullptr},
                           case_.fields);
        }
    }
}

bool report_cyclic_default(Environment& environment, FunctionSyntax const& syntax, std::size_t at)
{
    auto const& begun = syntax.begun_defaults;
    if (std::find(begun.begin(), begun.end(), at) == begun.end()) {
        return false;
    }
    environment.report(Code::S2002, syntax.syntax->parameters[at].value->span,
                       "this default value depends on itself");
    return true;
}

Expr* default_argument(Environment& environment, Function& function, std::size_t at)
{
    Expr*& made = function.defaults[at];
    if (made) {
        return made;
    }
    FunctionSyntax& syntax = environment.function_syntax[&function];
    ast::Expr const* const written = syntax.syntax->parameters[at].value;
    if (report_cyclic_default(environment, syntax, at)) {
        auto* unknown = environment.make<Expr>();
        unknown->kind = ExprKind::unit;
        unknown->span = written->span;
        unknown->type = environment.error_type();
        return unknown;
    }
    syntax.begun_defaults.push_back(at);
    BodyChecker checker{environment, TypeContext{syntax.scope, function.generics, function.owner}};
    made = checker.check_as(written, function.parameters[at]->type);
    checker.finish();
    syntax.begun_defaults.pop_back();
    return made;
}

void check_default_arguments(Environment& environment, Function& function)
{
    auto const& parameters = environment.function_syntax.at(&function).syntax->parameters;
    for (std::size_t at = 0; at < parameters.size(); ++at) {
        if (parameters[at].value) {
            default_argument(environment, function, at);
        }
    }
}

} // namespace janus::semantics
