// Answers simple questions about the types, functions, actors and modules of a program.

#include "semantics/program/program.hpp"

#include "semantics/program/value_parts.hpp"

#include <utility>

namespace janus::semantics {

// -- types and functions

bool is_caller(TypeRef type)
{
    return is_library_type(type, {"Caller"});
}

bool has_literals(TypeRef type)
{
    return type->kind == TypeKind::structure && (!type->structure->builtin || is_caller(type));
}

std::vector<TypeRef> types_of_parameters(std::vector<TypeParameter> const& generics)
{
    std::vector<TypeRef> types;
    std::ranges::transform(generics, std::back_inserter(types), &TypeParameter::type);
    return types;
}

Substitution substitution_for(std::vector<TypeParameter> const& generics,
                              std::span<TypeRef const> arguments)
{
    Substitution found;
    for (std::size_t at = 0; at < generics.size() && at < arguments.size(); ++at) {
        found[generics[at].type->number] = arguments[at];
    }
    return found;
}

Substitution substitution_for(Function const& function, TypeRef owner, std::span<TypeRef const> own)
{
    Substitution found = substitution_for(function.generics, own);
    if (function.owner && owner) {
        bind_parameters(function.owner, owner, found);
    }
    return found;
}

Substitution substitution_for(Call const& call)
{
    TypeRef owner = call.static_owner;
    if (!owner && call.function->owner && !call.arguments.empty()) {
        owner = call.arguments[0]->type;
    }
    return substitution_for(*call.function, owner, call.type_arguments);
}

// -- actors

Field const* Actor::field_of(Local const* local) const
{
    auto const found = std::ranges::find(state_locals, local);
    return found == state_locals.end()
               ? nullptr
               : &state[static_cast<std::size_t>(found - state_locals.begin())];
}

static bool matches_any_value(Pattern const* pattern)
{
    return pattern == nullptr || pattern->kind == PatternKind::wildcard ||
           (pattern->kind == PatternKind::binding && !as<BindingPattern>(*pattern).inner);
}

/// Returns whether the pattern matches every message of this case.
static bool matches_whole_case(Pattern const* pattern, Case const& message)
{
    if (matches_any_value(pattern)) {
        return true;
    }
    if (pattern->kind == PatternKind::binding) {
        return matches_whole_case(as<BindingPattern>(*pattern).inner, message);
    }
    if (pattern->kind == PatternKind::either) {
        return std::ranges::any_of(as<ManyPattern>(*pattern).elements, [&](Pattern const* one) {
            return matches_whole_case(one, message);
        });
    }
    return pattern->kind == PatternKind::case_ && as<CasePattern>(*pattern).case_ == &message &&
           std::ranges::all_of(as<CasePattern>(*pattern).elements, matches_any_value);
}

std::vector<Arm const*> arms_reached_by(Actor const& actor, Case const& message)
{
    std::vector<Arm const*> reached;
    for (Arm const& arm : actor.arms) {
        if (std::ranges::count(arm.cases, &message) == 0) {
            continue;
        }
        reached.push_back(&arm);
        if (!arm.guard && matches_whole_case(arm.pattern, message)) {
            break;
        }
    }
    return reached;
}

Arm const* atomic_arm_of(Actor const& actor, Case const& message)
{
    for (Arm const* const arm : arms_reached_by(actor, message)) {
        if (arm->atomic) {
            return arm;
        }
    }
    return nullptr;
}

Arm const* atomic_arm_of(Actor const& actor, Arm const& arm)
{
    if (!actor.has_atomic_arm()) {
        return nullptr;
    }
    for (Case const* const message : arm.cases) {
        if (Arm const* const atomic = atomic_arm_of(actor, *message);
            atomic && std::ranges::count(arms_reached_by(actor, *message), &arm) != 0) {
            return atomic;
        }
    }
    return nullptr;
}

bool serves_view(Actor const& actor, Arm const& arm)
{
    return std::ranges::any_of(actor.exposed, [&](ExposedCase const& one) {
        return one.is_view && std::ranges::count(arms_reached_by(actor, *one.message), &arm) != 0;
    });
}

// -- modules

bool is_main_or_test(Function const& function)
{
    Module const* const module = function.module;
    return module && (&function == module->main ||
                      std::ranges::count(module->tests, &function, &Test::function) != 0);
}

std::vector<Module*> imports_and_siblings(Module const& module)
{
    std::vector<Module*> all = module.imports;
    if (module.siblings) {
        std::ranges::remove_copy(*module.siblings, std::back_inserter(all), &module);
    }
    return all;
}

bool sees(Module const& module, Module const& other)
{
    if (&module == &other || (module.siblings && other.siblings) ||
        std::ranges::count(module.imports, &other) != 0) {
        return true;
    }
    std::vector<Module const*> open{&module};
    std::unordered_set<Module const*> seen{&module};
    auto const reach = [&](std::vector<Module*> const& modules) {
        for (Module const* const one : modules) {
            if (seen.insert(one).second) {
                open.push_back(one);
            }
        }
    };
    bool has_seen_siblings = false;
    while (!open.empty() && !seen.contains(&other)) {
        Module const& next = *open.back();
        open.pop_back();
        reach(next.imports);
        if (next.siblings && !std::exchange(has_seen_siblings, true)) {
            reach(*next.siblings);
        }
    }
    return seen.contains(&other);
}

} // namespace janus::semantics
