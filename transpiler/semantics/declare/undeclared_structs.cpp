// Declares the structs that literals and anonymous types imply.

#include "semantics/declare/undeclared_structs.hpp"

#include "semantics/environment/library.hpp"

namespace janus::semantics {

constexpr std::size_t max_typo_distance = 2; // in edits

/// Returns whether the program declares a type with a similar name, or a case with this name.
static bool may_mean_another(Environment const& environment, ModuleScope const& scope,
                             std::string_view name)
{
    std::vector<std::string_view> names;
    scope.collect_names(names);
    auto const near = [&](std::string_view known) {
        Symbol const symbol = scope.find(known);
        return symbol.is_type() && !(symbol.structure && symbol.structure->implied) &&
               edit_distance(known, name) <= max_typo_distance && !scope.prelude->find_own(known);
    };
    auto const has_case = [name](Variants const& variants) {
        return std::ranges::any_of(variants.cases,
                                   [name](Case const& one) { return one.name == name; });
    };
    std::deque<Variants> const& variants = environment.program.variants;
    return std::ranges::any_of(names, near) || std::ranges::any_of(variants, has_case);
}

Struct* declare_record(Environment& environment, ModuleScope& scope, ast::Literal const& literal)
{
    ast::Name const name = literal.path[0];
    Module* const module = scope.module;
    if (environment.options.strict || !module || name.text == "Self" ||
        !module->syntax->record_names.contains(name.text) ||
        may_mean_another(environment, scope, name.text)) {
        return nullptr;
    }
    Struct& made = environment.program.structs.emplace_back();
    made.name = name.text;
    made.span = name.span;
    made.declaration = name.span;
    made.module = module;
    made.implied = true;
    for (ast::FieldInit const& field : literal.fields) {
        std::string_view const type = environment.keep(std::string(field.name.text) + "_type");
        TypeRef const parameter =
            environment.types.parameter(type, environment.next_identity++, {});
        made.generics.push_back({type, parameter});
        made.fields.push_back({field.name.text, field.name.span, parameter});
    }
    scope.names.emplace(
        made.name, Symbol{.kind = SymbolKind::structure, .span = made.span, .structure = &made});
    if (scope.siblings && !scope.siblings->by_name.empty()) {
        scope.siblings->by_name[made.name].push_back(&scope);
    }
    module->declarations.insert(module->declarations.begin(),
                                {.kind = Declaration::Kind::structure, .structure = &made});
    return &made;
}

TypeRef record_type(Environment& environment, std::vector<Field> const& fields, Span span)
{
    std::string names;
    std::vector<TypeRef> types;
    for (Field const& field : fields) {
        names += fmt::format("{}.", field.name);
        types.push_back(field.type);
    }
    Struct*& known = environment.records[names];
    if (!known) {
        known = &environment.program.structs.emplace_back();
        known->name = "Record";
        known->prefix = environment.keep(names);
        known->span = span;
        known->implied = true;
        for (Field const& field : fields) {
            std::string_view const name =
                environment.keep(fmt::format("T{}", known->fields.size() + 1));
            TypeRef const parameter =
                environment.types.parameter(name, environment.next_identity++, {});
            known->generics.push_back({name, parameter});
            known->fields.push_back({field.name, field.span, parameter});
        }
    }
    return environment.types.structure(known, std::move(types));
}

} // namespace janus::semantics
