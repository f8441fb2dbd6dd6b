#include "semantics/check/expressions/structs.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/declare/type_reader.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

Expr* Structs::anonymous_literal(ast::Literal const& literal, TypeRef expected)
{
    TypeRef const wanted = parts_.intrinsics.expected_inside(expected, TypeKind::structure);
    if (wanted && has_literals(wanted)) {
        return construct(wanted, literal.fields, literal.span);
    }
    if (expected && resolve(expected)->kind == TypeKind::error) {
        for (ast::FieldInit const& field : literal.fields) {
            check(field.value);
        }
        return error_node(literal.span);
    }
    return fail(
        Diagnostic{Code::S2002, literal.span, "cannot infer the struct type of `.{ … }`"}.suggest(
            "name the struct: `Name { … }`"));
}

/// Infers type arguments from the expected type, so that `Box { … }` can be a `Box[Json]`.
static TypeRef as_expected(Inference& inference, TypeRef type, TypeRef expected)
{
    TypeRef wanted = expected ? inference.resolve(expected) : nullptr;
    while (wanted && (wanted->kind == TypeKind::option || wanted->kind == TypeKind::result)) {
        wanted = inference.resolve(wanted->arguments[0]);
    }
    if (type && wanted && type->kind == wanted->kind && !type->arguments.empty() &&
        type->structure == wanted->structure && type->variants == wanted->variants) {
        inference.unify(type, wanted);
    }
    return type;
}

/// Checks a literal with a qualified name: `Type.Case { … }` or `module.Type { … }`.
Expr* Structs::literal_of_path(ast::Literal const& literal, std::vector<TypeRef> arguments,
                               TypeRef expected)
{
    ast::NamedType owner;
    owner.kind = ast::TypeKind::named;
    owner.span = literal.path[0].span;
    owner.path = literal.path.subspan(0, literal.path.size() - 1);
    if (Symbol const named = types().find_path(literal.path); named.is_type()) {
        if (arguments.empty() && named.type_parameters() != 0) {
            types().find_path(literal.path, true);
            return construct(as_expected(inference_,
                                         parts_.lookup.with_open_arguments(named, literal.span),
                                         expected),
                             literal.fields, literal.span);
        }
        owner.path = literal.path;
        owner.arguments = literal.type_arguments;
        return construct(types().read(&owner), literal.fields, literal.span);
    }
    Symbol const around = owner.path.size() == 1 ? body_.context.scope->find(owner.path[0].text)
                                                 : types().find_path(owner.path);
    record_symbol(environment_, owner.path.back().span, around);
    owner.arguments = literal.type_arguments;
    TypeRef type = nullptr;
    if (around.kind == SymbolKind::variants && arguments.empty()) {
        for (std::size_t at = 0; at < around.variants->generics.size(); ++at) {
            arguments.push_back(any(literal.span));
        }
        type = as_expected(inference_,
                           environment_.types.variants(around.variants, std::move(arguments)),
                           expected);
    } else {
        type = types().read(&owner);
    }
    if (type->kind == TypeKind::error) {
        return error_node(literal.span);
    }
    if (type->kind == TypeKind::variants) {
        if (Case const* case_ = parts_.cases.named_case(type, literal.path.back())) {
            return parts_.cases.case_with_fields(type, *case_, literal.fields, literal.span, false);
        }
    }
    return parts_.cases.unknown_case(type, literal.path.back());
}

Expr* Structs::struct_literal(ast::Literal const& literal, TypeRef expected)
{
    std::vector<TypeRef> arguments;
    for (ast::Type const* argument : literal.type_arguments) {
        arguments.push_back(types().read(argument));
    }
    if (literal.path.size() == 1) {
        ast::Name const name = literal.path[0];
        Symbol const symbol = body_.context.scope->find(name.text);
        if (arguments.empty() && symbol.kind != SymbolKind::variants) {
            for (std::size_t at = 0; at < symbol.type_parameters(); ++at) {
                arguments.push_back(any(literal.span));
            }
        }
        TypeRef const wanted = parts_.cases.variants_of_expected(expected);
        if (!symbol.is_type() && wanted) {
            if (Case const* case_ = parts_.cases.named_case(wanted, name)) {
                return parts_.cases.case_with_fields(wanted, *case_, literal.fields, literal.span,
                                                     false);
            }
        }
        // `Vec { x: 1 }` cannot mean the library's generic list, so it may declare a struct.
        // `HttpResponse { … }` does mean the library's type.
        bool const of_program = symbol && !(symbol.structure && symbol.structure->builtin &&
                                            !symbol.structure->generics.empty());
        if (!of_program && literal.type_arguments.empty() &&
            declare_record(environment_, *body_.context.scope, literal)) {
            return record_literal(literal);
        }
        TypeRef const type = as_expected(
            inference_, types().find_named(name.text, arguments, literal.span), expected);
        return type ? construct(type, literal.fields, literal.span) : undeclared_literal(literal);
    }
    return literal_of_path(literal, std::move(arguments), expected);
}

namespace {

/// Returns a help text such as "declare it: `struct Point { x: i64 }`", or an empty string if a
/// field has no name or no known type.
std::string declaration_of(ast::Literal const& literal, std::vector<TypeRef> const& types)
{
    std::string fields;
    for (std::size_t at = 0; at < types.size(); ++at) {
        ast::FieldInit const& field = literal.fields[at];
        bool const unknown =
            types[at]->kind == TypeKind::error || types[at]->kind == TypeKind::variable;
        if (!field.name || field.spread || unknown) {
            return {};
        }
        fields += fmt::format("{}{}: {}", fields.empty() ? "" : ", ", field.name.text,
                              to_string(types[at]));
    }
    return fields.empty()
               ? ""
               : fmt::format("declare it: `struct {} {{ {} }}`", literal.path[0].text, fields);
}

} // namespace

/// Checks a literal whose struct `declare_record` has just declared implicitly, and warns of it.
Expr* Structs::record_literal(ast::Literal const& literal)
{
    Expr* const made = struct_literal(literal, nullptr);
    if (is_error(made)) {
        return made;
    }
    std::vector<TypeRef> fields;
    for (TypeRef const type : resolve(made->type)->arguments) {
        fields.push_back(inference_.shown(type));
    }
    report(Diagnostic{Code::W0004, literal.path[0].span,
                      fmt::format("no struct `{}` is declared", literal.path[0].text)}
               .note("its fields are inferred from this literal")
               .suggest(declaration_of(literal, fields)));
    return made;
}

/// Reports a literal of an unknown type, after checking its values.
Expr* Structs::undeclared_literal(ast::Literal const& literal)
{
    std::vector<TypeRef> fields;
    for (ast::FieldInit const& field : literal.fields) {
        fields.push_back(inference_.shown(check(field.value)->type));
    }
    types().unknown(literal.path[0].text, literal.path[0].span, declaration_of(literal, fields));
    return error_node(literal.span);
}

} // namespace janus::semantics
