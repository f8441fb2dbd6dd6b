#include "semantics/program/substitute.hpp"

#include "semantics/program/program.hpp"

#include <algorithm>

namespace janus::semantics {

TypeRef rebuild_arguments(TypeTable& types, TypeRef type,
                          std::function<TypeRef(TypeRef)> const& rebuild)
{
    if (type->arguments.empty()) {
        return type;
    }
    std::vector<TypeRef> arguments;
    arguments.reserve(type->arguments.size());
    bool changed = false;
    for (TypeRef argument : type->arguments) {
        arguments.push_back(rebuild(argument));
        changed = changed || arguments.back() != argument;
    }
    if (!changed) {
        return type;
    }
    switch (type->kind) {
    case TypeKind::structure:
        return types.structure(type->structure, std::move(arguments));
    case TypeKind::variants:
        return types.variants(type->variants, std::move(arguments));
    case TypeKind::array:
        return types.array(arguments[0], type->number);
    case TypeKind::dyn:
        return types.dyn(type->trait, std::move(arguments));
    case TypeKind::unique:
        return types.unique(type->name, type->number, std::move(arguments));
    default:
        return types.composite(type->kind, std::move(arguments), type->flag);
    }
}

Substitution trait_arguments(TypeRef trait)
{
    Substitution arguments;
    for (std::size_t at = 0; at < trait->arguments.size(); ++at) {
        arguments[trait->trait->generics[at].type->number] = trait->arguments[at];
    }
    return arguments;
}

TypeRef substitute(TypeTable& types, TypeRef type, Substitution const& substitution)
{
    if (!type->open || substitution.empty()) {
        return type;
    }
    if (type->kind == TypeKind::parameter) {
        auto const found = substitution.find(type->number);
        return found == substitution.end() ? type : found->second;
    }
    return rebuild_arguments(types, type,
                             [&](TypeRef part) { return substitute(types, part, substitution); });
}

void bind_parameters(TypeRef pattern, TypeRef type, Substitution& found)
{
    if (pattern->kind == TypeKind::parameter) {
        found.emplace(pattern->number, type);
    }
    for (std::size_t at = 0; at < pattern->arguments.size() && at < type->arguments.size(); ++at) {
        bind_parameters(pattern->arguments[at], type->arguments[at], found);
    }
}

void collect_parameters(TypeRef type, std::vector<TypeRef>& found)
{
    if (!type || !type->open) {
        return;
    }
    if (type->kind == TypeKind::parameter && std::ranges::count(found, type) == 0) {
        found.push_back(type);
    }
    for (TypeRef const argument : type->arguments) {
        collect_parameters(argument, found);
    }
}

} // namespace janus::semantics
