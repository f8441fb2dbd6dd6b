#include "semantics/check/expressions/operators.hpp"

#include "semantics/advice/fixes.hpp"
#include "semantics/check/body/parts.hpp"
#include "semantics/program/literal_rules.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

static void negate_literal(Integer& literal)
{
    literal.low = ~literal.low + 1;
    literal.high = ~literal.high + (literal.low == 0 ? 1 : 0);
    // 2^127 has the same bits as the smallest `i128`, so only `huge` distinguishes them.
    if (literal.low == 0 && literal.high == std::uint64_t{1} << 63) {
        literal.huge = !literal.huge;
    }
}

Expr* Operators::unary(ast::Unary const& expression, TypeRef expected)
{
    if (expression.op == ast::UnaryOp::not_) {
        auto* made = node<Unary>(ExprKind::unary, expression.span, scalar(TypeKind::boolean));
        made->op = UnaryOp::not_;
        made->operand = boolean(expression.operand);
        return made;
    }
    if (expression.op == ast::UnaryOp::reference || expression.op == ast::UnaryOp::reference_mut) {
        TypeRef const wanted = expected ? resolve(expected) : nullptr;
        if (wanted && wanted->kind == TypeKind::dyn) {
            return parts_.coercions.dynamic_reference(expression, wanted);
        }
        if (expression.op == ast::UnaryOp::reference) {
            return check(expression.operand, expected);
        }
        check(expression.operand);
        return fail(
            Diagnostic{Code::S2001, expression.span, "a `&mut` reference is not allowed here"}
                .suggest("pass it to a `&mut` parameter, or bind it: `let r = &mut x`"));
    }
    // Only a number or flags type is passed on as a hint, because the `n` in `return ~n` is a
    // number even if the function returns `u8 ! E`.
    TypeRef const wanted = expected ? resolve(expected) : nullptr;
    bool const hints = wanted && (is_numeric(wanted) || is_flags(wanted));
    Expr* operand = check(expression.operand, hints ? wanted : nullptr);
    TypeRef const type = resolve(operand->type);
    if (type->kind == TypeKind::error || type->kind == TypeKind::never) {
        return operand;
    }
    bool const negate = expression.op == ast::UnaryOp::minus;
    if (negate && operand->kind == ExprKind::integer && !is_float(type)) {
        negate_literal(as<Integer>(*operand));
        operand->span = expression.span;
        return operand;
    }
    if (negate && operand->kind == ExprKind::floating) {
        as<Floating>(*operand).value = -as<Floating>(*operand).value;
        operand->span = expression.span;
        return operand;
    }
    if (negate && is_duration(operand)) {
        return time_function("duration.negate", {operand}, expression.span);
    }
    if (!negate && is_flags(type)) {
        auto* inverted = node<Unary>(ExprKind::unary, expression.span, operand->type);
        inverted->op = UnaryOp::bit_not;
        inverted->operand = operand;
        return inverted;
    }
    bool const whole = may_be_integer(type) || inference_.is_variable(type, VariableKind::integer);
    bool const floating = is_float(type) || inference_.is_variable(type, VariableKind::floating);
    if (auto untyped = whole || floating ? std::nullopt
                                         : report_untyped(inference_, body_.scopes, {type},
                                                          environment_.error_type())) {
        return fail(std::move(*untyped));
    }
    if (!whole && !(negate && floating)) {
        return fail(Diagnostic{Code::S0005, expression.span,
                               fmt::format("`{}` needs {}, found {}", negate ? "-" : "~",
                                           negate ? "a number" : "an integer", show(type))});
    }
    auto* made = node<Unary>(ExprKind::unary, expression.span, operand->type);
    made->op = negate ? UnaryOp::negate : UnaryOp::bit_not;
    made->operand = operand;
    return made;
}

Expr* Operators::boolean(ast::Expr const* expression)
{
    Expr* made = check(expression, scalar(TypeKind::boolean));
    bool const counts =
        made->kind == ExprKind::call && as<Call>(*made).function->kind == FunctionKind::builtin;
    if (!counts || resolve(made->type)->kind != TypeKind::i32) {
        return coerce(made, scalar(TypeKind::boolean));
    }
    // The library's C-style functions return 1 or 0, which is accepted with a warning.
    report(Diagnostic{Code::W0100, expression->span, "an integer is used as a condition"}.suggest(
        "compare it: `… == 1`"));
    auto* zero = node<Integer>(ExprKind::integer, expression->span, made->type);
    auto* test = node<Binary>(ExprKind::binary, expression->span, scalar(TypeKind::boolean));
    test->op = BinaryOp::not_equal;
    test->left = made;
    test->right = zero;
    return test;
}

Expr* Operators::cast(ast::Cast const& expression)
{
    TypeRef const target = types().read(expression.type);
    Expr* operand = check(expression.operand);
    TypeRef from = resolve(operand->type);
    if (target->kind == TypeKind::error || from->kind == TypeKind::error) {
        return error_node(expression.span);
    }
    if (from->kind == TypeKind::unique && resolve(inference_.deep(from->arguments[0])) == target) {
        return convert(Conversion::unwrap_unique, operand, target);
    }
    bool const to_number =
        is_numeric(target) || is_any_number(target) || target->kind == TypeKind::character;
    if (to_number && from->kind == TypeKind::variants && from->variants->payload_free) {
        bool const is_narrow =
            from->variants->cpp_name.empty() && becomes_number(from, scalar(TypeKind::i32));
        from = scalar(is_narrow ? TypeKind::i32 : TypeKind::i64);
        operand = convert(Conversion::enum_number, operand, from);
    }
    if (inference_.is_variable(from, VariableKind::integer) && operand->kind == ExprKind::integer &&
        may_be_integer(target)) {
        inference_.unify(from, target);
    } else if (from->kind == TypeKind::variable) {
        from = parts_.final_types.finish_type(from), inference_.unify(operand->type, from);
    }
    if (resolve(operand->type) == target) {
        return operand;
    }
    bool const from_number = is_numeric(from) || is_any_number(from) ||
                             from->kind == TypeKind::character ||
                             (from->kind == TypeKind::boolean && is_integer(target));
    if (to_number && from_number) {
        return convert(Conversion::cast, operand, target);
    }
    if (Expr* made = parts_.coercions.try_coerce(operand, target)) {
        return made;
    }
    return fail(Diagnostic{Code::S2001, expression.span,
                           fmt::format("{} cannot be converted to {}", show(from), show(target))});
}

Expr* Operators::range(ast::Range const& expression, TypeRef)
{
    if (!expression.low || !expression.high) {
        return fail(Diagnostic{Code::S0005, expression.span, "this range needs both bounds"});
    }
    Expr* low = check(expression.low);
    Expr* high = check(expression.high, low->type);
    if (!make_equal(low, high)) {
        return bad_operands(BinaryOp::less, low, high, expression.span);
    }
    TypeRef const bound = resolve(low->type);
    if (!may_be_integer(bound) && bound->kind != TypeKind::error &&
        !inference_.is_variable(bound, VariableKind::integer)) {
        return fail(Diagnostic{
            Code::S0005, expression.span,
            fmt::format("the bounds of a range must be integers, found {}", show(bound))});
    }
    auto* made = node<RangeValue>(ExprKind::range, expression.span,
                                  environment_.types.composite(TypeKind::range, {low->type}));
    made->low = low;
    made->high = high;
    made->exclusive = expression.exclusive;
    return made;
}

} // namespace janus::semantics
