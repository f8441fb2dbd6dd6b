#include "semantics/check/expressions/operators.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

Expr* Operators::arithmetic(BinaryOp op, Expr* left, Expr* right, Span span, Span)
{
    TypeRef const type = resolve(left->type);
    bool const text =
        type->kind == TypeKind::structure && (type->structure == environment_.builtins.string ||
                                              type->structure == environment_.builtins.list ||
                                              type->structure == environment_.builtins.bytes);
    bool const adds_character = type == environment_.string() && op == BinaryOp::add &&
                                resolve(right->type)->kind == TypeKind::character;
    if (adds_character) {
        right = intrinsic(Intrinsic::to_text, {right}, environment_.string(), right->span);
    }
    if (text && (op == BinaryOp::add || op == BinaryOp::concatenate)) {
        return concatenation(op, left, right, span);
    }
    if (Expr* made = time_arithmetic(op, left, right, span)) {
        return made;
    }
    auto number = [&](Expr const* operand) {
        TypeRef const operand_type = resolve(operand->type);
        return is_numeric(operand_type) || operand_type->kind == TypeKind::character ||
               inference_.is_variable(operand_type, VariableKind::integer) ||
               inference_.is_variable(operand_type, VariableKind::floating);
    };
    TypeRef const generic = type->kind == TypeKind::parameter ? type : resolve(right->type);
    if (generic->kind == TypeKind::parameter && op != BinaryOp::concatenate &&
        inference_.unify(left->type, right->type) &&
        satisfies(environment_, generic, environment_.builtins.numeric)) {
        return binary_node(op, left, right, span);
    }
    bool const bit_op =
        op == BinaryOp::bit_and || op == BinaryOp::bit_or || op == BinaryOp::bit_xor;
    if (bit_op && is_flags(type) && inference_.unify(left->type, right->type)) {
        return binary_node(op, left, right, span);
    }
    if (!number(left) || !number(right) || op == BinaryOp::concatenate ||
        !make_equal(left, right)) {
        return bad_operands(op, left, right, span);
    }
    TypeRef const common = resolve(left->type);
    if (bit_op && (is_float(common) || inference_.is_variable(common, VariableKind::floating))) {
        return bad_operands(op, left, right, span);
    }
    return binary_node(op, left, right, span);
}

Expr* Operators::shift(BinaryOp op, Expr* left, Expr* right, Span span)
{
    auto integer = [&](Expr const* operand) {
        return may_be_integer(resolve(operand->type)) ||
               inference_.is_variable(operand->type, VariableKind::integer);
    };
    if (!integer(left) || !integer(right)) {
        return bad_operands(op, left, right, span);
    }
    return binary_node(op, left, right, span);
}

Expr* Operators::comparison(BinaryOp op, Expr* left, Expr* right, Span span, Span)
{
    Expr* const written[] = {left, right};
    bool const order = op != BinaryOp::equal && op != BinaryOp::not_equal;
    if (!(order ? make_ordered(left, right) : make_equal(left, right))) {
        return bad_operands(op, written[0], written[1], span);
    }
    // C++ compilers warn of `a < true` and `!a < b`, so bools are ordered by `compare`.
    if (order && resolve(left->type)->kind == TypeKind::boolean) {
        TypeRef const number = scalar(TypeKind::i64);
        left = call_builtin(*environment_.prelude.functions.at("compare").front(), {left, right},
                            number, span);
        as<Call>(*left).type_arguments = list(std::vector{right->type});
        right = node<Integer>(ExprKind::integer, span, number);
    }
    // A comparison with `null` does not look at the content, so the content need not implement
    // `Eq`.
    bool const against_null = left->kind == ExprKind::none || right->kind == ExprKind::none;
    if (!order && !against_null) {
        body_.compared.push_back(left);
    }
    auto* made = node<Binary>(ExprKind::binary, span, scalar(TypeKind::boolean));
    made->op = op;
    made->left = left;
    made->right = right;
    return made;
}

bool Operators::make_ordered(Expr*& left, Expr*& right)
{
    // `ages.get(name) < 18` is refused, because it would be true for a missing name.
    if ((resolve(left->type)->kind == TypeKind::option) !=
        (resolve(right->type)->kind == TypeKind::option)) {
        return false;
    }
    if (!make_equal(left, right)) {
        return false;
    }
    TypeRef const type = resolve(left->type);
    return type->kind == TypeKind::variable ||
           satisfies(environment_, inference_.shown(type), environment_.builtins.ord);
}

/// Returns whether two different error types are compared of which one can hold any error, namely
/// the error of `!T` or an `AskError`.
static bool compares_any_error(TypeRef left, TypeRef right, Variants const* ask_error)
{
    auto const any = [ask_error](TypeRef type) {
        return type->kind == TypeKind::open_error ||
               (type->kind == TypeKind::variants && type->variants == ask_error);
    };
    return left != right && is_error_type(left) && is_error_type(right) &&
           (any(left) || any(right));
}

bool Operators::make_equal(Expr*& left, Expr*& right)
{
    TypeRef const left_type = resolve(left->type);
    TypeRef const right_type = resolve(right->type);
    if (left_type->kind == TypeKind::option && right_type->kind != TypeKind::option) {
        if (Expr* made = parts_.coercions.try_coerce(right, left->type)) {
            return right = made, true;
        }
        return false;
    }
    if (right_type->kind == TypeKind::option && left_type->kind != TypeKind::option) {
        if (Expr* made = parts_.coercions.try_coerce(left, right->type)) {
            return left = made, true;
        }
        return false;
    }
    // A `GrainRef` can be compared with a grain, as in `to == Account("ann")`. One of the two may
    // have more protocols than the other.
    for (auto const& [one, other] : {std::pair{left_type, right_type}, {right_type, left_type}}) {
        if (is_library_type(one, {"GrainRef"}) && is_library_type(other, {"ActorRef"})) {
            bool const has_more = resolve(one->arguments[0])->kind == TypeKind::one_of;
            TypeRef const common = has_more ? environment_.grain_ref(other->arguments[0]) : one;
            left = parts_.coercions.try_coerce(left, common);
            right = parts_.coercions.try_coerce(right, common);
            return left && right;
        }
    }
    if (compares_any_error(left_type, right_type, environment_.builtins.ask_error)) {
        for (Expr** side : {&left, &right}) {
            if (resolve((*side)->type)->kind != TypeKind::open_error) {
                *side = convert(Conversion::error_widen, *side, environment_.open_error());
            }
        }
        return true;
    }
    for (TypeRef const type : {left_type, right_type}) {
        if (type->kind == TypeKind::variants || type->kind == TypeKind::parameter) {
            return inference_.unify(left_type, right_type);
        }
    }
    if (Expr* made = widen_to_open(right, left)) {
        return right = made, true;
    }
    if (Expr* made = widen_to_open(left, right)) {
        return left = made, true;
    }
    if (parts_.coercions.is_coercible(right_type, left_type) &&
        (right_type->kind != TypeKind::result)) {
        if (Expr* made = parts_.coercions.try_coerce(right, left->type)) {
            return right = made, true;
        }
    }
    if (parts_.coercions.is_coercible(left_type, right_type)) {
        if (Expr* made = parts_.coercions.try_coerce(left, right->type)) {
            return left = made, true;
        }
    }
    return false;
}

Expr* Operators::widen_to_open(Expr* narrow, Expr const* open)
{
    TypeRef const from = resolve(narrow->type);
    bool const defers =
        is_integer(from) && integer_bits(from) < 64 && from->kind != TypeKind::i32 &&
        inference_.is_variable(open->type, VariableKind::integer) && accumulates(*open);
    return defers ? convert(Conversion::widen, narrow, open->type) : nullptr;
}

bool Operators::accumulates(Expr const& expression) const
{
    switch (expression.kind) {
    case ExprKind::local:
        return as<LocalRef>(expression).local->mutable_;
    case ExprKind::unary:
        return accumulates(*as<Unary>(expression).operand);
    case ExprKind::binary:
        return accumulates(*as<Binary>(expression).left) ||
               accumulates(*as<Binary>(expression).right);
    default:
        return false;
    }
}

Expr* Operators::diverging_operation(Expr* left, Expr* right, Span span)
{
    bool const at_once = resolve(left->type)->kind == TypeKind::never;
    if (!at_once && resolve(right->type)->kind != TypeKind::never) {
        return nullptr;
    }
    auto* made = node<Block>(ExprKind::block, span, scalar(TypeKind::never));
    made->value = at_once ? left : right;
    if (!at_once) {
        made->statements = list(std::vector<Stmt*>{wrap(left)});
    }
    return made;
}

} // namespace janus::semantics
