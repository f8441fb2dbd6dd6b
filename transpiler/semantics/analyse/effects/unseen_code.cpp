#include "semantics/analyse/effects/unseen_code.hpp"

#include <algorithm>

namespace janus::semantics {

bool may_run_unseen_code(Program const& program, Accesses const& code)
{
    return !program.is_whole && (code.calls_values || code.calls_generic_impls ||
                                 code.effects.has({EffectKind::dispatches}));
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
