// Checks the operators of `Timestamp` and `Duration`.
#include "semantics/check/expressions/operators.hpp"

#include "semantics/check/body/parts.hpp"

#include <utility>

namespace janus::semantics {

bool Operators::is_duration(Expr const* value) const
{
    return resolve(value->type)->structure == environment_.builtins.duration;
}

/// Converts a number that scales a duration to `i64` or `f64`. Returns null for other values.
Expr* Operators::as_factor(Expr* value)
{
    TypeRef const type = resolve(value->type);
    if (is_float(type) || inference_.is_variable(type, VariableKind::floating)) {
        return parts_.coercions.try_coerce(value, scalar(TypeKind::f64));
    }
    return parts_.coercions.try_coerce(value, scalar(TypeKind::i64));
}

/// Calls the prelude's function `name` whose parameters have the types of the operands.
Expr* Operators::time_function(std::string_view name, std::vector<Expr*> operands, Span span)
{
    for (Function* function : environment_.prelude.functions.at(name)) {
        if (function->parameters[0]->type == resolve(operands[0]->type)) {
            return call_builtin(*function, std::move(operands), function->result, span);
        }
    }
    return nullptr;
}

/// Returns null if the operator is not defined for these operands. An operation whose result has
/// the type of its left operand is a `Binary`, so that it can be a compound assignment.
Expr* Operators::time_arithmetic(BinaryOp op, Expr* left, Expr* right, Span span)
{
    auto const is_timestamp = [this](Expr const* value) {
        return resolve(value->type)->structure == environment_.builtins.timestamp;
    };
    bool const adds = op == BinaryOp::add || op == BinaryOp::subtract;
    if (is_timestamp(left) && is_timestamp(right) && op == BinaryOp::subtract) {
        Expr* const made = binary_node(op, left, right, span);
        made->type = environment_.types.structure(environment_.builtins.duration);
        return made;
    }
    if (is_duration(right)) {
        if ((adds && is_timestamp(left)) ||
            ((adds || op == BinaryOp::remainder) && is_duration(left))) {
            return binary_node(op, left, right, span);
        }
        if (op == BinaryOp::divide && is_duration(left)) {
            return time_function("duration.ratio", {left, right}, span);
        }
        Expr* const factor = op == BinaryOp::multiply ? as_factor(left) : nullptr;
        return factor ? time_function("duration.scale", {factor, right}, span) : nullptr;
    }
    if (!is_duration(left)) {
        return nullptr;
    }
    if (op == BinaryOp::add && is_timestamp(right)) {
        return time_function("duration.after", {left, right}, span);
    }
    bool const scales = op == BinaryOp::multiply || op == BinaryOp::divide;
    Expr* const factor = scales ? as_factor(right) : nullptr;
    return factor ? binary_node(op, left, factor, span) : nullptr;
}

} // namespace janus::semantics
