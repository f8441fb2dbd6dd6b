#include "semantics/check/expressions/operators.hpp"

#include "semantics/advice/fixes.hpp"
#include "semantics/check/body/parts.hpp"
#include "semantics/program/text/operation_names.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

namespace {

BinaryOp lowered(ast::BinaryOp op)
{
    switch (op) {
    case ast::BinaryOp::equal:
        return BinaryOp::equal;
    case ast::BinaryOp::not_equal:
        return BinaryOp::not_equal;
    case ast::BinaryOp::less:
        return BinaryOp::less;
    case ast::BinaryOp::less_equal:
        return BinaryOp::less_equal;
    case ast::BinaryOp::greater:
        return BinaryOp::greater;
    case ast::BinaryOp::greater_equal:
        return BinaryOp::greater_equal;
    case ast::BinaryOp::bit_or:
        return BinaryOp::bit_or;
    case ast::BinaryOp::bit_xor:
        return BinaryOp::bit_xor;
    case ast::BinaryOp::bit_and:
        return BinaryOp::bit_and;
    case ast::BinaryOp::shift_left:
        return BinaryOp::shift_left;
    case ast::BinaryOp::shift_right:
        return BinaryOp::shift_right;
    case ast::BinaryOp::subtract:
        return BinaryOp::subtract;
    case ast::BinaryOp::concatenate:
        return BinaryOp::concatenate;
    case ast::BinaryOp::multiply:
        return BinaryOp::multiply;
    case ast::BinaryOp::divide:
        return BinaryOp::divide;
    case ast::BinaryOp::remainder:
        return BinaryOp::remainder;
    case ast::BinaryOp::power:
        return BinaryOp::power;
    default:
        return BinaryOp::add;
    }
}

} // namespace

Expr* Operators::binary(ast::Binary const& expression, TypeRef expected)
{
    switch (expression.op) {
    case ast::BinaryOp::or_:
    case ast::BinaryOp::and_:
        return logical(expression);
    case ast::BinaryOp::coalesce:
        return coalesce(expression, expected);
    default:
        break;
    }
    BinaryOp const op = lowered(expression.op);
    bool const compare = op <= BinaryOp::greater_equal;
    TypeRef const wanted = expected ? resolve(expected) : nullptr;
    TypeRef const hint = !compare && wanted && is_numeric(wanted) ? wanted : nullptr;
    Expr* left = nullptr;
    Expr* right = nullptr;
    // A case such as `.Variant` takes its type from the other operand.
    bool const right_first = compare && expression.left->kind == ast::ExprKind::enum_literal;
    if (right_first) {
        right = check(expression.right);
        left = check(expression.left, right->type);
    } else {
        left = check(expression.left, hint);
        bool const shifts = op == BinaryOp::shift_left || op == BinaryOp::shift_right;
        right = check(expression.right, shifts ? nullptr : left->type);
    }
    if (is_error(left) || is_error(right)) {
        return error_node(expression.span);
    }
    if (Expr* made = diverging_operation(left, right, expression.span)) {
        return made;
    }
    if (expression.op == ast::BinaryOp::power && expression.left->kind == ast::ExprKind::unary &&
        ast::as<ast::Unary>(*expression.left).op == ast::UnaryOp::minus) {
        report(
            Diagnostic{Code::W0012, expression.left->span, "`-x ** y` means `(-x) ** y`"}.suggest(
                "add parentheses: `(-x) ** y` or `-(x ** y)`"));
    }
    if (compare) {
        return comparison(op, left, right, expression.span, expression.op_span);
    }
    if (op == BinaryOp::shift_left || op == BinaryOp::shift_right) {
        return shift(op, left, right, expression.span);
    }
    return arithmetic(op, left, right, expression.span, expression.op_span);
}

Expr* Operators::coalesce(ast::Binary const& expression, TypeRef expected)
{
    Expr* operand = parts_.narrowing.as_declared(parts_.channels.check_fallible(expression.left));
    TypeRef const type = resolve(operand->type);
    if (type->kind == TypeKind::error) {
        return operand;
    }
    if (type->kind != TypeKind::option && type->kind != TypeKind::result) {
        return fail(Diagnostic{
            Code::S0005, expression.left->span,
            fmt::format("`??` needs an option or an error union, found {}", show(type))});
    }
    TypeRef const inner = type->arguments[0];
    bool const widens_later = expected && is_numeric(resolve(inner)); // `u32_option ?? 0` for a u64
    Expr* otherwise = check(expression.right, expected && !widens_later ? expected : inner);
    // `a ?? b` is an option if b is one.
    bool const nested = resolve(otherwise->type)->kind == TypeKind::option &&
                        resolve(inner)->kind != TypeKind::option;
    auto* made = node<Coalesce>(ExprKind::coalesce, expression.span, inner);
    made->operand = operand;
    if (nested) {
        made->type = environment_.option(inner);
        made->otherwise = coerce(otherwise, made->type);
        return made;
    }
    made->otherwise = coerce(otherwise, inner);
    return made;
}

Expr* Operators::logical(ast::Binary const& expression)
{
    bool const conjunction = expression.op == ast::BinaryOp::and_;
    auto* made = node<Logical>(conjunction ? ExprKind::and_ : ExprKind::or_, expression.span,
                               scalar(TypeKind::boolean));
    made->left = boolean(expression.left);
    // A null test on the left narrows the right operand, as in `o != null and o.key > 3`.
    std::size_t const tested = body_.null_tests.mark();
    parts_.narrowing.apply_null_tests(expression.left, conjunction);
    made->right = boolean(expression.right);
    body_.null_tests.forget(tested);
    return made;
}

Expr* Operators::concatenation(BinaryOp op, Expr* left, Expr* right, Span span)
{
    if (!inference_.unify(left->type, right->type)) {
        return bad_operands(op, left, right, span);
    }
    auto* made = node<Binary>(ExprKind::binary, span, left->type);
    made->op = BinaryOp::concatenate;
    made->left = left;
    made->right = right;
    return made;
}

Expr* Operators::with_type(Expr* value, TypeRef type)
{
    if (resolve(value->type)->kind != TypeKind::never) {
        return value;
    }
    auto* made = node<Block>(ExprKind::block, value->span, type);
    made->statements = list(std::vector<Stmt*>{wrap(value)});
    return made;
}

Expr* Operators::bad_operands(BinaryOp op, Expr* left, Expr* right, Span span)
{
    if (auto untyped = report_untyped(inference_, body_.scopes, {left->type, right->type},
                                      environment_.error_type())) {
        return fail(std::move(*untyped));
    }
    Diagnostic problem{Code::S0005, span,
                       fmt::format("`{}` cannot combine {} and {}", name_of(op), show(left->type),
                                   show(right->type))};
    if (is_numeric(resolve(left->type)) && is_numeric(resolve(right->type))) {
        problem.suggest("convert one of them with `as`");
        // Only the conversion of an integer to a float is offered, because the others lose more.
        if (is_integer(resolve(left->type)) && is_float(resolve(right->type))) {
            offer_cast(problem, *left, resolve(right->type));
        } else if (is_float(resolve(left->type)) && is_integer(resolve(right->type))) {
            offer_cast(problem, *right, resolve(left->type));
        }
    } else if (std::string help = operand_help(environment_, op, inference_.shown(left->type),
                                               inference_.shown(right->type));
               !help.empty()) {
        problem.suggest(std::move(help));
        parts_.jumps.offer_propagation(problem, *right);
        parts_.jumps.offer_propagation(problem, *left);
        if (op == BinaryOp::concatenate && is_numeric(inference_.shown(left->type)) &&
            resolve(right->type)->kind == TypeKind::void_) {
            // The statement after `n++` was parsed as the right operand.
            problem.fix({{{span.file, left->span.end, left->span.end + 2}, " += 1"}});
        }
    } else if (resolve(left->type) == environment_.string() ||
               resolve(right->type) == environment_.string()) {
        problem.suggest("convert the other operand to a string: `$\"{value}\"`");
        Expr const* const other = resolve(left->type) == environment_.string() ? right : left;
        if ((op == BinaryOp::concatenate || op == BinaryOp::add) &&
            is_numeric(inference_.shown(other->type))) {
            offer_interpolation(problem, other->span);
        }
    }
    parts_.narrowing.explain_null(problem, left);
    parts_.narrowing.explain_null(problem, right);
    return fail(std::move(problem));
}

/// Makes the node for an operation whose result has the type of its left operand.
Expr* Operators::binary_node(BinaryOp op, Expr* left, Expr* right, Span span)
{
    auto* made = node<Binary>(ExprKind::binary, span, left->type);
    made->op = op;
    made->left = left;
    made->right = right;
    return made;
}

} // namespace janus::semantics
