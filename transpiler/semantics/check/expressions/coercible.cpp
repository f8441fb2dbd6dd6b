// Decides whether one type converts implicitly to another. coercions.cpp performs the conversion.
#include "semantics/check/expressions/coercions.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/program/literal_rules.hpp"

#include <algorithm>

namespace janus::semantics {

bool Coercions::widens(TypeRef from, TypeRef to) const
{
    if (is_integer(from) && is_integer(to)) {
        int const gained = integer_bits(to) - integer_bits(from);
        if (is_signed_integer(from) == is_signed_integer(to)) {
            return gained > 0 || (gained == 0 && from != to);
        }
        return !is_signed_integer(from) && gained > 0;
    }
    return from->kind == TypeKind::f32 && to->kind == TypeKind::f64;
}

bool Coercions::error_fits(TypeRef from, TypeRef to)
{
    from = resolve(from);
    to = resolve(to);
    if (from == to || to->kind == TypeKind::open_error) {
        return true;
    }
    if (from->kind != TypeKind::variants || to->kind != TypeKind::variants) {
        return false;
    }
    for (Case const& case_ : from->variants->cases) {
        Case const* target = parts_.cases.find_case(to, case_.name);
        if (!target || target->fields.size() != case_.fields.size()) {
            return false;
        }
        for (std::size_t at = 0; at < case_.fields.size(); ++at) {
            if (target->fields[at].type != case_.fields[at].type) {
                return false;
            }
        }
    }
    return true;
}

bool Coercions::slices(TypeRef from, TypeRef to) const
{
    auto list = [&](TypeRef type) {
        return type->kind == TypeKind::structure && type->structure == environment_.builtins.list;
    };
    return to->kind == TypeKind::slice ? list(from) || from->kind == TypeKind::array
                                       : from->kind == TypeKind::slice && list(to);
}

bool Coercions::is_coercible(TypeRef from, TypeRef to)
{
    from = resolve(from);
    to = resolve(to);
    if (from == to || from->kind == TypeKind::never || from->kind == TypeKind::error) {
        return true;
    }
    if (from->kind == TypeKind::variable) {
        if (inference_.is_variable(from, VariableKind::integer)) {
            return is_numeric(to) || to->kind == TypeKind::character ||
                   to->kind == TypeKind::variable ||
                   (to->kind == TypeKind::option && is_coercible(from, to->arguments[0])) ||
                   (to->kind == TypeKind::result && is_coercible(from, to->arguments[0]));
        }
        if (inference_.is_variable(from, VariableKind::floating)) {
            return is_float(to) ||
                   (to->kind == TypeKind::variable &&
                    !inference_.is_variable(to, VariableKind::integer)) ||
                   (to->kind == TypeKind::option && is_coercible(from, to->arguments[0])) ||
                   (to->kind == TypeKind::result && is_coercible(from, to->arguments[0]));
        }
        return true;
    }
    if (to->kind == TypeKind::dyn) {
        return satisfies(environment_, from, to);
    }
    if (to->kind == TypeKind::variable) {
        return inference_.is_variable(to, VariableKind::any) ||
               (inference_.is_variable(to, VariableKind::integer) && is_integer(from)) ||
               (inference_.is_variable(to, VariableKind::floating) && is_float(from));
    }
    if (slices(from, to)) {
        return is_coercible(from->arguments[0], to->arguments[0]);
    }
    if (to->kind == TypeKind::option && from->kind != TypeKind::option) {
        return is_coercible(from, to->arguments[0]);
    }
    if (to->kind == TypeKind::result && from->kind != TypeKind::result) {
        return is_error_type(from) ? error_fits(from, to->arguments[1])
                                   : is_coercible(from, to->arguments[0]);
    }
    if (widens(from, to) || (is_error_type(from) && error_fits(from, to))) {
        return true;
    }
    if (becomes_number(from, to)) {
        return true;
    }
    // Narrows an ActorRef to one protocol
    if (from->kind == TypeKind::one_of && to->kind == TypeKind::variants) {
        return std::any_of(from->arguments.begin(), from->arguments.end(),
                           [&](TypeRef protocol) { return is_coercible(protocol, to); });
    }
    if (from->kind != to->kind || from->structure != to->structure ||
        from->variants != to->variants || from->number != to->number ||
        from->arguments.size() != to->arguments.size()) {
        return false;
    }
    for (std::size_t at = 0; at < from->arguments.size(); ++at) {
        if (!is_coercible(from->arguments[at], to->arguments[at])) {
            return false;
        }
    }
    return true;
}

} // namespace janus::semantics
