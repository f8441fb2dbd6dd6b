// Resolves the signatures of types, traits and impls.
#include "semantics/advice/candidates.hpp"
#include "semantics/declare/case_numbers.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/declare/derived_order.hpp"
#include "semantics/declare/json_names.hpp"
#include "semantics/declare/message_names.hpp"
#include "semantics/declare/private_members.hpp"
#include "semantics/declare/secrets.hpp"
#include "semantics/declare/stored_names.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/type.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <unordered_set>

namespace janus::semantics {

namespace {

class SignatureResolver {
public:
    SignatureResolver(Environment& environment, Declarations& declarations)
        : environment_(environment), declarations_(declarations)
    {}

    void run();

private:
    void generics_of_types();
    void structure(Declared<Struct, ast::Struct> const& declared);
    void variants(Declared<Variants, ast::Variants> const& declared);
    Case make_case(Variants const& owner, ast::Variant const& syntax, TypeReader& reader);
    void trait(Declared<Trait, ast::Trait> const& declared);
    void impl(Declared<Impl, ast::Impl> const& declared);
    bool report_second_impl(Declared<Impl, ast::Impl> const& declared, TypeRef trait);
    void methods_of_trait(Declared<Impl, ast::Impl> const& declared, TypeContext const& context);
    Function* method(ast::Function const& syntax, ModuleScope& scope, TypeContext const& context,
                     TypeRef owner, bool builtin);
    void attach(TypeRef owner, Function* method, Span span);
    void outside_method(Declared<Impl, ast::Function> const& declared);
    void supervisor(Declared<Supervisor, ast::Supervisor> const& declared);

    Environment& environment_;
    Declarations& declarations_;
};

void SignatureResolver::generics_of_types()
{
    for (auto const& declared : declarations_.traits) {
        declared.entity->generics =
            make_generics(environment_, declared.syntax->generics, {declared.scope, {}, nullptr});
    }
    for (auto const& declared : declarations_.structs) {
        if (declared.entity->generics.empty()) {
            declared.entity->generics = make_generics(environment_, declared.syntax->generics,
                                                      {declared.scope, {}, nullptr});
        }
    }
    for (auto const& declared : declarations_.variants) {
        if (declared.entity->generics.empty()) {
            declared.entity->generics = make_generics(environment_, declared.syntax->generics,
                                                      {declared.scope, {}, nullptr});
        }
    }
}

std::vector<TypeRef> parameter_types(std::vector<TypeParameter> const& generics)
{
    std::vector<TypeRef> types;
    for (TypeParameter const& parameter : generics) {
        types.push_back(parameter.type);
    }
    return types;
}

/// Returns the stored names of the fields or the cases of one type.
template <class Parts> std::vector<StoredName> stored_names(Parts const& parts)
{
    std::vector<StoredName> names;
    for (auto const& part : parts) {
        names.push_back({part.name, part.stored_as, part.span});
    }
    return names;
}

void SignatureResolver::structure(Declared<Struct, ast::Struct> const& declared)
{
    Struct& made = *declared.entity;
    TypeRef const self = environment_.types.structure(&made, parameter_types(made.generics));
    TypeContext const context{declared.scope, made.generics, self};
    TypeReader reader{environment_, context};
    for (ast::Field const& field : declared.syntax->fields) {
        for (Field const& earlier : made.fields) {
            if (earlier.name == field.name.text) {
                environment_.report(
                    Diagnostic{Code::S0008, field.name.span,
                               fmt::format("field `{}` is declared twice", field.name.text)}
                        .at(earlier.span, "first declared here"));
            }
        }
        made.fields.push_back({field.name.text, field.name.span, reader.read(field.type)});
        made.fields.back().stored_as = read_stored_name(environment_, field.annotations);
    }
    check_stored_names(environment_, stored_names(made.fields));
    read_json_names(environment_, made, *declared.syntax);
    for (ast::Function const* syntax : declared.syntax->methods) {
        made.methods.push_back(method(*syntax, *declared.scope, context, self, made.builtin));
    }
}

Function* SignatureResolver::method(ast::Function const& syntax, ModuleScope& scope,
                                    TypeContext const& context, TypeRef owner, bool builtin)
{
    Function* made = builtin ? make_builtin_method(environment_, syntax, scope)
                             : make_function(environment_, syntax, scope, FunctionKind::method);
    made->owner = owner;
    if (!builtin && syntax.body) {
        declarations_.functions.push_back({made, &syntax, &scope});
    }
    environment_.function_syntax[made].outer_generics = context.generics;
    resolve_function(environment_, *made, syntax, context);
    return made;
}

Case SignatureResolver::make_case(Variants const& owner, ast::Variant const& syntax,
                                  TypeReader& reader)
{
    Case made;
    made.name = syntax.name.text;
    made.span = syntax.name.span;
    made.tuple = syntax.tuple;
    int replies = 0;
    for (std::size_t at = 0; at < syntax.fields.size(); ++at) {
        ast::Field const& field = syntax.fields[at];
        std::string_view const name =
            syntax.tuple ? environment_.keep(std::to_string(at)) : field.name.text;
        TypeRef const type = reader.read(field.type);
        for (Field const& earlier : made.fields) {
            if (earlier.name == name) {
                environment_.report(Diagnostic{Code::S0008, field.span,
                                               fmt::format("field `{}` is declared twice", name)}
                                        .at(earlier.span, "first declared here"));
            }
        }
        made.fields.push_back({name, field.name ? field.name.span : field.span, type});
        made.fields.back().stored_as = read_stored_name(environment_, field.annotations);
        if (owner.kind == VariantsKind::message && type->kind == TypeKind::structure &&
            type->structure == environment_.builtins.reply) {
            ++replies;
            if (made.reply_field < 0 || name == "reply") {
                made.reply_field = static_cast<int>(at);
            }
        }
    }
    made.stored_as = read_stored_name(environment_, syntax.annotations);
    check_stored_names(environment_, stored_names(made.fields));
    if (replies > 1 && made.fields[static_cast<std::size_t>(made.reply_field)].name != "reply") {
        made.reply_field = -1;
    }
    return made;
}

void SignatureResolver::variants(Declared<Variants, ast::Variants> const& declared)
{
    Variants& made = *declared.entity;
    TypeRef const self = environment_.types.variants(&made, parameter_types(made.generics));
    TypeContext const context{declared.scope, made.generics, self};
    TypeReader reader{environment_, context};
    bool payload = false;
    for (ast::Variant const& variant : declared.syntax->variants) {
        for (Case const& earlier : made.cases) {
            if (earlier.name == variant.name.text) {
                environment_.report(
                    Diagnostic{Code::S0008, variant.name.span,
                               fmt::format("case `{}` is declared twice", variant.name.text)}
                        .at(earlier.span, "first declared here"));
            }
        }
        made.cases.push_back(make_case(made, variant, reader));
        payload = payload || !made.cases.back().fields.empty();
    }
    read_json_names(environment_, made, *declared.syntax);
    made.payload_free =
        !payload && (made.kind == VariantsKind::enumeration || made.kind == VariantsKind::flags) &&
        made.generics.empty();
    if (made.payload_free) {
        number_cases(environment_, made, *declared.syntax);
    }
    // Drop duplicate cases. No arm could match them, which would cause further errors.
    std::unordered_set<std::string_view> names;
    std::erase_if(made.cases, [&](Case const& case_) { return !names.insert(case_.name).second; });
    check_stored_names(environment_, stored_names(made.cases));
    if (made.cases.empty() && !declared.scope->is_poisoned(made.name)) {
        environment_.report(Code::P0010, made.span.empty() ? made.declaration : made.span,
                            fmt::format("`{}` must have at least one case", made.name));
    }
}

void SignatureResolver::trait(Declared<Trait, ast::Trait> const& declared)
{
    Trait& made = *declared.entity;
    made.self = environment_.types.parameter(
        "Self", environment_.next_identity++,
        {environment_.types.dyn(&made, parameter_types(made.generics))});
    TypeContext const context{declared.scope, made.generics, made.self};
    for (ast::Type const* super : declared.syntax->supertraits) {
        TypeRef const trait = TypeReader{environment_, context}.trait(*super);
        if (!trait) {
            environment_.report(Code::S0003, super->span, "a supertrait must name a trait");
        } else if (trait->kind == TypeKind::dyn && implies(*trait->trait, made)) {
            environment_.report(Code::S2002, super->span,
                                fmt::format("trait `{}` is its own supertrait", made.name));
        } else if (trait->kind == TypeKind::dyn) {
            made.supertraits.push_back(trait);
        }
    }
    for (ast::Function const* syntax : declared.syntax->methods) {
        for (Function const* earlier : made.methods) {
            if (earlier->name == syntax->name.text) {
                environment_.report(
                    Diagnostic{Code::S0008, syntax->name.span,
                               fmt::format("method `{}` is declared twice", syntax->name.text)}
                        .at(earlier->span, "first declared here"));
            }
        }
        Function* method =
            make_function(environment_, *syntax, *declared.scope, FunctionKind::method);
        method->owner = made.self;
        method->derived = find_annotation(syntax->annotations, "derived") != nullptr;
        environment_.function_syntax[method].outer_generics = made.generics;
        resolve_function(environment_, *method, *syntax, context);
        made.methods.push_back(method);
    }
}

void SignatureResolver::attach(TypeRef owner, Function* method, Span span)
{
    std::vector<Function*>* methods = nullptr;
    if (owner->kind == TypeKind::structure) {
        methods = &owner->structure->methods;
    } else if (owner->kind == TypeKind::variants) {
        methods = &owner->variants->methods;
    } else {
        methods = &environment_.other_methods[owner];
    }
    auto const may_take_the_same = [](Local const* one, Local const* other) {
        return types_overlap(one->type, other->type);
    };
    for (Function const* earlier : *methods) {
        if (earlier->name == method->name && earlier->kind == FunctionKind::method &&
            types_overlap(earlier->owner, owner) &&
            std::equal(earlier->parameters.begin(), earlier->parameters.end(),
                       method->parameters.begin(), method->parameters.end(), may_take_the_same)) {
            environment_.report(Diagnostic{
                Code::S0008, span, fmt::format("method `{}` is declared twice", method->name)}
                                    .at(earlier->span, "first declared here"));
        }
    }
    methods->push_back(method);
}

static std::vector<std::string_view> method_names(Trait const& trait)
{
    std::vector<std::string_view> names;
    for (Function const* method : trait.methods) {
        names.push_back(method->name);
    }
    return names;
}

/// Returns the trait's method that a misspelt method of an impl probably means, or an empty name.
static std::string_view meant_method(Trait const& trait, ast::Function const& written)
{
    std::vector<std::string_view> const names = method_names(trait);
    bool const known = std::find(names.begin(), names.end(), written.name.text) != names.end();
    return known ? std::string_view{} : nearest_name(written.name.text, names);
}

void SignatureResolver::methods_of_trait(Declared<Impl, ast::Impl> const& declared,
                                         TypeContext const& context)
{
    Impl& made = *declared.entity;
    for (Function* wanted : made.trait->methods) {
        ast::Function const* syntax = nullptr;
        for (ast::Function const* own : declared.syntax->methods) {
            if (own->name.text == wanted->name ||
                (!syntax && meant_method(*made.trait, *own) == wanted->name)) {
                syntax = own;
            }
        }
        FunctionSyntax const& inherited = environment_.function_syntax[wanted];
        ModuleScope* scope = syntax ? declared.scope : inherited.scope;
        if (!syntax && inherited.syntax->body) {
            syntax = inherited.syntax;
        }
        if (!syntax) {
            if (!wanted->derived) {
                report_missing_method(environment_, made, *wanted, declared.syntax->span);
            }
            continue;
        }
        TypeContext own_context =
            syntax == inherited.syntax ? inside_trait(context, made.as_trait) : context;
        own_context.scope = scope;
        Function* function = method(*syntax, *scope, own_context, made.type, false);
        function->implements = made.trait;
        function->name = wanted->name; // A misspelt name is reported once, below.
        // A default method is compiled in the impl's module.
        function->module = declared.scope->module;
        made.methods.push_back(function);
        attach(made.type, function, syntax->name.span);
        if (syntax != inherited.syntax) {
            compare_with_trait(environment_, *function, *wanted, made);
        }
    }
    for (ast::Function const* own : declared.syntax->methods) {
        bool known = false;
        for (Function const* wanted : made.trait->methods) {
            known = known || wanted->name == own->name.text;
        }
        if (known) {
            continue;
        }
        Diagnostic problem{
            Code::S0001, own->name.span,
            fmt::format("trait `{}` has no method `{}`", made.trait->name, own->name.text)};
        if (!suggest_nearest(problem, own->name.text, method_names(*made.trait)) &&
            is_built_in(*made.trait)) {
            problem.suggest(fmt::format(
                "write `{}`", method_of_impl(environment_, made, *made.trait->methods[0])));
        }
        environment_.report(std::move(problem));
    }
}

bool SignatureResolver::report_second_impl(Declared<Impl, ast::Impl> const& declared, TypeRef trait)
{
    for (auto const& other : declarations_.impls) {
        Impl const& earlier = *other.entity;
        if (&earlier == declared.entity || !earlier.as_trait ||
            !types_overlap(earlier.as_trait, trait) ||
            !types_overlap(earlier.type, declared.entity->type)) {
            continue;
        }
        environment_.report(Diagnostic{Code::S0008, declared.syntax->trait->span,
                                       fmt::format("trait `{}` is implemented twice for `{}`",
                                                   trait_name(trait), to_string(earlier.type))}
                                .at(other.syntax->trait->span, "first implemented here"));
        return true;
    }
    return false;
}

void SignatureResolver::impl(Declared<Impl, ast::Impl> const& declared)
{
    Impl& made = *declared.entity;
    TypeContext context{declared.scope, {}, nullptr};
    made.generics = make_generics(environment_, declared.syntax->generics, context);
    context.generics = made.generics;
    made.type = TypeReader{environment_, context}.read(declared.syntax->type);
    if (made.type->kind == TypeKind::error) {
        return;
    }
    if (made.type->kind == TypeKind::parameter) {
        environment_.report(Diagnostic{Code::S2001, declared.syntax->type->span,
                                       "an `impl` cannot be for a bare type parameter"}
                                .suggest("write a function instead; `func name[T: Trait](value: "
                                         "T)` can also be called as `value.name()`"));
        for (ast::Function const* method : declared.syntax->methods) {
            declared.scope->poisoned_names.insert(method->name.text);
        }
        return;
    }
    context.self = made.type;
    check_impl_parameters(environment_, made, *declared.syntax);
    if (declared.syntax->trait) {
        TypeRef const trait = TypeReader{environment_, context}.trait(*declared.syntax->trait);
        if (!trait) {
            report_no_trait(environment_, *declared.scope, *declared.syntax->trait,
                            "this is not a trait");
        } else if (trait->kind == TypeKind::dyn) {
            if (report_second_impl(declared, trait)) {
                return;
            }
            made.trait = trait->trait;
            made.as_trait = trait;
            bool const says_more = !declared.syntax->methods.empty() ||
                                   implies(*made.trait, *environment_.builtins.numeric) ||
                                   made.trait == environment_.builtins.summable;
            if (is_built_in(*made.trait) && says_more &&
                !check_built_in_impl(environment_, made, declared.scope->module,
                                     declared.syntax->type->span)) {
                return;
            }
            return methods_of_trait(declared, context);
        }
    }
    // The methods of an unknown trait are attached too, so that calling them causes no more errors.
    for (ast::Function const* syntax : declared.syntax->methods) {
        Function* function = method(*syntax, *declared.scope, context, made.type, false);
        made.methods.push_back(function);
        attach(made.type, function, syntax->name.span);
    }
}

void SignatureResolver::outside_method(Declared<Impl, ast::Function> const& declared)
{
    ast::Function const& syntax = *declared.syntax;
    ast::NamedType owner;
    owner.kind = ast::TypeKind::named;
    owner.span = syntax.owner[0].span;
    owner.path = syntax.owner;
    TypeContext context{declared.scope, {}, nullptr};
    Impl& made = *declared.entity;
    made.type = TypeReader{environment_, context}.read(&owner);
    if (made.type->kind == TypeKind::error) {
        return;
    }
    context.self = made.type;
    Function* function = method(syntax, *declared.scope, context, made.type, false);
    made.methods.push_back(function);
    attach(made.type, function, syntax.name.span);
}

void SignatureResolver::supervisor(Declared<Supervisor, ast::Supervisor> const& declared)
{
    TypeContext const context{declared.scope, {}, nullptr};
    TypeReader reader{environment_, context};
    for (ast::Parameter const& parameter : declared.syntax->parameters) {
        Local* local = make_parameter(environment_, parameter, reader, nullptr, nullptr);
        local->kind = LocalKind::actor_parameter;
        if (parameter.value) {
            environment_.parameter_defaults[local] = {parameter.value, declared.scope};
        }
        declared.entity->parameters.push_back(local);
    }
}

void SignatureResolver::run()
{
    generics_of_types();
    for (auto const& declared : declarations_.aliases) {
        TypeContext const context{declared.scope, {}, nullptr};
        TypeRef const type = TypeReader{environment_, context}.resolve_alias(*declared.entity,
                                                                             declared.entity->span);
        if (type->kind == TypeKind::unique && declared.syntax->unique && declared.scope->module) {
            Declaration declaration;
            declaration.kind = Declaration::Kind::unique;
            declaration.unique = type;
            auto& all = declared.scope->module->declarations;
            all.insert(all.begin(), declaration);
        }
    }
    for (auto const& declared : declarations_.structs) {
        structure(declared);
    }
    for (auto const& declared : declarations_.variants) {
        variants(declared);
    }
    read_message_names(environment_, declarations_);
    for (auto const& declared : declarations_.traits) {
        trait(declared);
    }
    for (auto const& declared : declarations_.impls) {
        impl(declared);
    }
    for (auto const& declared : declarations_.outside_methods) {
        outside_method(declared);
    }
    for (auto const& declared : declarations_.functions) {
        if (!declared.entity->owner) {
            resolve_function(environment_, *declared.entity, *declared.syntax,
                             {declared.scope, {}, nullptr});
        }
    }
    for (auto const& declared : declarations_.actors) {
        resolve_actor(environment_, *declared.entity, *declared.syntax, *declared.scope);
    }
    for (auto const& declared : declarations_.supervisors) {
        supervisor(declared);
    }
}

} // namespace

void resolve_signatures(Environment& environment, Declarations& declarations)
{
    SignatureResolver{environment, declarations}.run();
    read_secrets(environment, declarations);
    derive_orders(environment, declarations);
    read_private_members(environment, declarations);
}

} // namespace janus::semantics
