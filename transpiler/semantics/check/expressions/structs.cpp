// Checks struct literals and their fields, and supplies the default values that they omit.

#include "semantics/check/expressions/expressions.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/definitions.hpp"
#include "semantics/declare/undeclared_structs.hpp"

namespace janus::semantics {

// -- structs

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
    // `owner` is the syntax of the type to read: the whole path for a struct, and the path without
    // its last name for a case.
    ast::NamedType owner;
    owner.kind = ast::TypeKind::named;
    owner.span = literal.path[0].span;
    owner.path = literal.path.subspan(0, literal.path.size() - 1);
    if (Symbol const named = types().find_path(literal.path); named.is_type()) {
        if (arguments.empty() && named.type_parameters() != 0) {
            types().find_path(literal.path, /*reports_private=*/true); // only for the report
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
            return parts_.cases.case_with_fields(type, *case_, literal.fields, literal.span,
                                                 /*reply_is_optional=*/false);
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
        // A name that is not a type may be a case of the expected type.
        TypeRef const wanted = parts_.cases.variants_of_expected(expected);
        if (!symbol.is_type() && wanted) {
            if (Case const* case_ = parts_.cases.named_case(wanted, name)) {
                return parts_.cases.case_with_fields(wanted, *case_, literal.fields, literal.span,
                                                     /*reply_is_optional=*/false);
            }
        }
        // `Vec { x: 1 }` cannot mean the library's generic list, so it may declare a struct.
        // `HttpResponse { … }` does mean the library's type.
        bool const is_library_generic =
            symbol.structure && symbol.structure->builtin && !symbol.structure->generics.empty();
        bool const is_name_free = !symbol || is_library_generic;
        if (is_name_free && literal.type_arguments.empty() &&
            declare_record(environment_, *body_.context.scope, literal)) {
            return record_literal(literal);
        }
        TypeRef const type = as_expected(
            inference_, types().find_named(name.text, arguments, literal.span), expected);
        return type ? construct(type, literal.fields, literal.span) : undeclared_literal(literal);
    }
    return literal_of_path(literal, std::move(arguments), expected);
}

/// Returns a help text such as "declare it: `struct Point { x: i64 }`", or an empty string if a
/// field has no name or no known type.
static std::string declaration_of(ast::Literal const& literal, std::vector<TypeRef> const& types)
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
    report(diagnostic(Code::W0004, literal.path[0].span, "no struct `{}` is declared",
                      literal.path[0].text)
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

// -- fields

void Structs::unknown_struct_field(Struct const& structure, ast::Name name, Span value)
{
    if (body_.context.scope->is_poisoned(structure.name) ||
        (name && body_.context.scope->is_poisoned(name.text))) {
        return;
    }
    Names const names = item_names(structure.fields);
    Diagnostic problem{Code::S0001, name ? name.span : value,
                       name
                           ? fmt::format("struct `{}` has no field `{}`", structure.name, name.text)
                           : fmt::format("struct `{}` has only {}", structure.name,
                                         count_with_noun(structure.fields.size(), "field"))};
    if (name) {
        suggest_nearest(problem, name.text, names);
    }
    report(std::move(problem));
}

/// Fills each omitted field from `..base` or from its default. Returns the names of the fields that
/// have neither, formatted for a diagnostic.
std::string Structs::fill_from_defaults(TypeRef type, std::vector<Expr*>& values, Expr* base,
                                        Span span)
{
    std::string missing;
    for (std::size_t at = 0; at < values.size(); ++at) {
        if (values[at]) {
            continue;
        }
        Field const& field = type->structure->fields[at];
        if (base) {
            auto* copied =
                node<FieldAccess>(ExprKind::field, span, parts_.members.field_type(type, field));
            copied->base = base;
            copied->field = &field;
            values[at] = copied;
        } else if (Expr* given = parts_.defaults.default_of_field(field, type, span)) {
            values[at] = given;
        } else if (parts_.members.is_hidden(type, field)) {
            parts_.members.require_visible(type, field, span);
            values[at] = error_node(span);
        } else {
            missing += fmt::format("{}`{}`", missing.empty() ? "" : ", ", field.name);
            values[at] = error_node(span);
        }
    }
    return missing;
}

/// Returns the `let`s that evaluate `..base` once, because several fields may read it. The values
/// written before `..base` are evaluated first, to keep the order of evaluation.
std::vector<Stmt*> Structs::evaluate_once(std::vector<Expr*>& values, Expr*& base)
{
    if (!base || base->kind == ExprKind::local || is_error(base)) {
        return {};
    }
    std::vector<Expr**> held;
    for (Expr*& value : values) {
        if (value && value->span.begin < base->span.begin && value->kind != ExprKind::closure) {
            held.push_back(&value);
        }
    }
    std::sort(held.begin(), held.end(),
              [](Expr** left, Expr** right) { return (*left)->span.begin < (*right)->span.begin; });
    held.push_back(&base);
    std::vector<Stmt*> statements;
    for (Expr** value : held) {
        auto* let = statement_node<Let>(StmtKind::let, (*value)->span);
        let->value = *value;
        let->local = hidden_local((*value)->span, (*value)->type);
        *value = local_ref(let->local, (*value)->span);
        statements.push_back(let);
    }
    return statements;
}

/// Assigns the values of a literal to the fields of its struct. A bare name such as `x` means `x:
/// x` if the literal also has a named field or a spread, or if all its values are names of fields.
/// Any other value without a name goes by position.
Expr* Structs::construct(TypeRef type, ast::List<ast::FieldInit> fields, Span span)
{
    if (type->kind == TypeKind::error) {
        return error_node(span);
    }
    if (!has_literals(type)) {
        return fail(Code::S2001, span, "{} is not a struct", show(type));
    }
    Struct& structure = *type->structure;
    auto position = [&](std::string_view name) {
        for (std::size_t at = 0; at < structure.fields.size(); ++at) {
            if (structure.fields[at].name == name) {
                return at;
            }
        }
        return structure.fields.size();
    };
    bool named = false;
    bool shorthand = !fields.empty();
    for (ast::FieldInit const& field : fields) {
        named = named || field.name || field.spread;
        auto const* word = ast::get_if<ast::NameExpr>(field.value);
        shorthand = shorthand && !field.name && !field.spread && word &&
                    position(word->name.text) < structure.fields.size();
    }
    std::vector<Expr*> values(structure.fields.size(), nullptr);
    bool unknown = false;
    Expr* base = nullptr;
    std::size_t next = 0;
    for (ast::FieldInit const& field : fields) {
        if (field.spread) {
            auto const* marker = ast::get_if<ast::NameExpr>(field.value);
            if (!(marker && marker->name.text == "defaults")) {
                base = parts_.operators.with_type(check_as(field.value, type), type);
            }
            continue;
        }
        std::size_t at = next;
        ast::Name name = field.name;
        if (auto const* word = ast::get_if<ast::NameExpr>(field.value);
            !name && word && (named || shorthand)) {
            name = word->name;
        }
        if (name) {
            at = position(name.text);
        }
        ++next;
        if (at >= structure.fields.size()) {
            unknown_struct_field(structure, name, field.value->span);
            unknown = true;
            check(field.value);
            continue;
        }
        record_name(environment_, name.span, &structure.fields[at], type);
        parts_.members.require_visible(type, structure.fields[at],
                                       name ? name.span : field.value->span);
        if (values[at]) {
            report(Code::S0008, field.value->span, "field `{}` is given twice",
                   structure.fields[at].name);
        }
        values[at] = check_as(field.value, parts_.members.field_type(type, structure.fields[at]));
    }
    return constructed(type, values, base, unknown, span);
}

Expr* Structs::constructed(TypeRef type, std::vector<Expr*>& values, Expr* base, bool unknown,
                           Span span)
{
    std::vector<Stmt*> const before = evaluate_once(values, base);
    std::string const missing = fill_from_defaults(type, values, base, span);
    // The node is built despite the error, so that the code after it can be checked.
    if (!missing.empty() && !unknown) {
        report(Code::S2001, span, "missing field {} of struct `{}`", missing,
               type->structure->implied ? to_string(inference_.shown(type))
                                        : std::string(type->structure->name));
    }
    auto* made = node<Construct>(ExprKind::construct, span, type);
    made->fields = list(values);
    if (before.empty()) {
        return made;
    }
    return block_node(span, type, before, made);
}

// -- default values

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
            diagnostic(Code::S2002, span, "the default value of `{}` depends on itself", field.name)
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
