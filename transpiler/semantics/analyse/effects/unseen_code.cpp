#include "semantics/analyse/effects/unseen_code.hpp"

#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/program/places.hpp"

#include <algorithm>
#include <set>

namespace janus::semantics {

namespace {

/// Returns whether a `&dyn` appears in the type, or in the known arguments of its type parameters.
bool may_name_dyn(Program const& program, TypeRef type, std::set<TypeRef>& visited)
{
    if (!visited.insert(type).second) {
        return false;
    }
    auto const test = [&](TypeRef part) { return may_name_dyn(program, part, visited); };
    auto const [first, end] = program.type_arguments.equal_range(type);
    return type->kind == TypeKind::dyn || std::ranges::any_of(type->arguments, test) ||
           std::any_of(first, end, [&](auto const& use) { return test(use.second); });
}

/// The library may pass the other arguments of a call, or their elements, to such a callback.
bool is_unknown_callback_that_takes_code(Expr const* argument)
{
    auto const types = argument->type->arguments; // the parameters, and then the result
    return argument->type->kind == TypeKind::function && !named_function(*argument) &&
           std::any_of(types.begin(), types.end() - 1,
                       [](TypeRef type) { return type->open || may_hold_code(type); });
}

} // namespace

bool may_run_unseen_code(Program const& program, Accesses const& code)
{
    return !program.is_whole && (code.calls_values || code.calls_generic_impls ||
                                 code.effects.has({EffectKind::dispatches}));
}

std::vector<Expr const*> arguments_for_unseen_code(Program const& program, Expr const& node)
{
    auto const arguments = arguments_of(node);
    if (program.is_whole || arguments.empty()) {
        return {};
    }
    std::vector<Expr const*> given(arguments.begin(), arguments.end());
    Function const* const callee = node.kind == ExprKind::call
                                       ? as<Call>(node).function
                                       : named_function(*as<CallValue>(node).callee);
    if (!callee) {
        return given;
    }
    // The receiver or the callback is left out, because it is the unseen code itself.
    auto unseen = given.end();
    if (is_trait_method(*callee)) {
        std::set<TypeRef> visited;
        if (may_name_dyn(program, given.front()->type, visited) && !callee->is_static) {
            unseen = given.begin();
        }
    } else if (is_native(*callee)) {
        unseen = std::ranges::find_if(given, is_unknown_callback_that_takes_code);
    }
    if (unseen == given.end()) {
        return {};
    }
    given.erase(unseen);
    return given;
}

Accesses accesses_of_unseen_impl(Program const& program, Function const& method)
{
    Accesses found;
    if (program.is_whole || !method.module) {
        return found;
    }
    found.calls_values = true;
    for (Local* const parameter : method.parameters) {
        Path const whole{parameter, nullptr, parameter->type, {}};
        if (parameter->self || parameter->reference) {
            found.places.insert({whole, Access::Kind::copy});
        }
        if (parameter->self ? method.changing_form || method.mutates_self : parameter->reference) {
            found.places.insert({whole, Access::Kind::write});
        }
    }
    return found;
}

bool may_stand_for(Program const& program, TypeRef type, std::function<bool(TypeRef)> const& test)
{
    if (type->kind != TypeKind::parameter || is_any_number(type)) {
        return false;
    }
    auto const [first, end] = program.type_arguments.equal_range(type);
    return !program.is_whole ||
           std::any_of(first, end, [&](auto const& use) { return test(use.second); });
}

} // namespace janus::semantics
