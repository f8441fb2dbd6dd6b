// Handles the value of an expression that is used as a statement. At the end of a `void ! E` body
// the value is the result, and everywhere else it is dropped.
#include "semantics/check/control/statements.hpp"

#include "semantics/check/body/parts.hpp"

namespace janus::semantics {

Want Statements::want_of_body(TypeRef result) const
{
    result = resolve(result);
    if (result->kind == TypeKind::void_) {
        return Want::nothing;
    }
    bool const only_fails = result->kind == TypeKind::result &&
                            resolve(result->arguments[0])->kind == TypeKind::void_ &&
                            resolve(result->arguments[1])->kind != TypeKind::variable;
    return only_fails ? Want::outcome : Want::value;
}

Expr* Statements::as_statement(ast::Expr const* syntax, Want want, DroppedValue::Place place)
{
    Expr* value = parts_.expressions.value_or_effect(syntax, want, nullptr);
    if (want == Want::outcome) {
        value = propagate_failure(value);
    }
    environment_.body->found.dropped.push_back({value, place});
    return value;
}

/// Makes the last expression of a `void ! E` body its result, if it is an error or may be one.
Expr* Statements::propagate_failure(Expr* value)
{
    TypeRef const type = resolve(value->type);
    TypeRef const result = resolve(body_.frame_here().result);
    bool const may_fail = type->kind == TypeKind::result;
    if (!may_fail && !is_error_type(type)) {
        return value;
    }
    if (may_fail && resolve(type->arguments[0])->kind != TypeKind::void_) {
        return parts_.errors.propagated(value, value->span);
    }
    auto* made = node<Jump>(ExprKind::return_, value->span, scalar(TypeKind::never));
    made->value = parts_.contracts.with_postconditions(coerce(value, result));
    return made;
}

/// Records the value of a `let` or `var` as dropped, in case nothing uses the variable. A name that
/// starts with `_` marks the drop as intended.
void Statements::drop_if_unused(Let const& binding)
{
    if (binding.value && !binding.local->name.starts_with('_')) {
        environment_.body->found.dropped.push_back(
            {binding.value, DroppedValue::Place::binding, binding.local});
    }
}

} // namespace janus::semantics
