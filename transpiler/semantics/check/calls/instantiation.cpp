// Creates the type variables for a call of a generic function, and collects their trait bounds.
#include "semantics/check/calls/function_calls.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/plural.hpp"
#include "semantics/program/type.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

Substitution FunctionCalls::instantiate(Function const& function, TypeRef owner,
                                        std::vector<TypeRef> const& type_arguments,
                                        std::vector<TypeRef>& variables, Span span)
{
    if (type_arguments.size() > function.generics.size()) {
        report({Code::S2001, span,
                fmt::format("`{}` takes {}, {} given", function.name,
                            count_with_noun(function.generics.size(), "type argument"),
                            type_arguments.size())});
    }
    Substitution substitution;
    std::vector<TypeParameter> const& outer =
        environment_.function_syntax[&function].outer_generics;
    // The type parameters of an actor are not substituted inside that actor.
    for (std::size_t at = 0; at < outer.size() && !function.actor; ++at) {
        // In a trait's default method, the trait's parameters are already replaced by concrete
        // types.
        if (outer[at].type->kind != TypeKind::parameter ||
            substitution.contains(outer[at].type->number)) {
            continue;
        }
        TypeRef const variable = any(span);
        substitution[outer[at].type->number] = variable;
        if (owner && function.kind == FunctionKind::builtin && at < owner->arguments.size()) {
            inference_.unify(variable, owner->arguments[at]);
        }
    }
    if (owner && function.owner && function.owner->kind == TypeKind::parameter) {
        substitution[function.owner->number] = owner; // binds `Self` of a trait method
        if (!function.owner->bounds.empty()) {
            add_trait_arguments(*function.owner->bounds[0]->trait, owner, substitution, span);
        }
    } else if (owner && function.owner && function.kind != FunctionKind::builtin) {
        inference_.unify(substitute(environment_.types, function.owner, substitution), owner);
    }
    for (std::size_t at = 0; at < function.generics.size(); ++at) {
        // In a call such as `array.create(n)`, no argument determines the element type.
        bool const only_named = function.cpp_name.ends_with("<>");
        TypeRef const variable = at < type_arguments.size() ? type_arguments[at]
                                 : only_named               ? any_or_integer(span)
                                                            : any(span);
        substitution[function.generics[at].type->number] = variable;
        variables.push_back(variable);
    }
    if (owner && function.kind == FunctionKind::builtin && function.owner && !function.is_static) {
        match_receiver(function, substitution, owner, span);
        // The receiver's elements are fixed, whereas the result can be widened to what is expected.
        infer_elements(function, substitution);
    }
    return substitution;
}

/// Adds to `known` the type arguments with which `type` implements the trait.
void FunctionCalls::add_trait_arguments(Trait const& trait, TypeRef type, Substitution& known,
                                        Span span)
{
    if (trait.generics.empty()) {
        return;
    }
    std::vector<TypeRef> const all = implementations(environment_, type, trait);
    for (std::size_t at = 0; at < trait.generics.size(); ++at) {
        known[trait.generics[at].type->number] =
            all.size() == 1 ? all.front()->arguments[at] : any(span);
    }
}

/// Infers type arguments from trait bounds. If `Box[i64]` implements `Container[i64]`, then passing
/// it for the `C` of `[T, C: Container[T]]` makes `T` an `i64`.
void FunctionCalls::infer_from_bounds(Function const& function, Substitution const& substitution)
{
    infer_elements(function, substitution); // check_bounds reports a mismatch later
    for (TypeParameter const& parameter : function.generics) {
        for (TypeRef const bound : parameter.type->bounds) {
            if (bound->arguments.empty()) {
                continue;
            }
            TypeRef const type = inference_.shown(substitution.at(parameter.type->number));
            std::vector<TypeRef> const all = implementations(environment_, type, *bound->trait);
            if (all.size() == 1) {
                inference_.unify(substitute(environment_.types, bound, substitution), all.front());
            }
        }
    }
}

void FunctionCalls::check_bounds(Function const& function, Substitution const& substitution,
                                 Span span)
{
    if (std::optional<ArgumentMismatch> const mismatch = infer_elements(function, substitution)) {
        return abandon(function, substitution, *mismatch, span);
    }
    PendingBounds pending;
    auto add = [&](TypeParameter const& parameter, std::span<TypeRef const> bounds) {
        // The `Item` of a shared method of the library may be any type, such as a map's `(K, V)`.
        if (parameter.type->kind == TypeKind::parameter &&
            !substitution.contains(parameter.type->number)) {
            return;
        }
        for (TypeRef const bound : bounds) {
            pending.wanted.emplace_back(
                substitute(environment_.types, parameter.type, substitution),
                substitute(environment_.types, bound, substitution));
        }
    };
    FunctionSyntax const& syntax = environment_.function_syntax[&function];
    for (auto const* parameters : {&function.generics, &syntax.outer_generics}) {
        for (TypeParameter const& parameter : *parameters) {
            add(parameter, parameter.type->bounds);
        }
    }
    for (auto const& [parameter, bounds] : syntax.where) {
        add(parameter, bounds);
    }
    if (pending.wanted.empty()) {
        return;
    }
    pending.name = std::string(function.name);
    pending.span = span;
    body_.pending_bounds.push_back(std::move(pending));
}

} // namespace janus::semantics
