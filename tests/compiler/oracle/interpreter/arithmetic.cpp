#include "arithmetic.hpp"

#include <compare>

namespace janus::oracle {

using ast::BinaryOp;

namespace {

__extension__ typedef unsigned __int128 Bits;

/// Keeps the low bits of the number, and reads them as a value of the type.
Value truncated(Bits bits, IntegerType type)
{
    Bits const modulus = Bits{1} << type.bits;
    auto number = static_cast<Number>(bits % modulus);
    if (type.is_signed && number >= static_cast<Number>(modulus / 2)) {
        number -= static_cast<Number>(modulus);
    }
    return make_integer(number, type);
}

Value product(Number left, Number right, IntegerType type)
{
    Number result = 0;
    if (__builtin_mul_overflow(left, right, &result)) {
        throw Panic{"P002"};
    }
    return checked_integer(result, type);
}

Value power(Value const& base, Number exponent)
{
    Value result = make_integer(1, base.integer_type);
    for (; exponent > 0; --exponent) {
        result = product(result.number, base.number, base.integer_type);
    }
    return result;
}

Value shift(BinaryOp op, Value const& left, Number amount)
{
    if (amount < 0 || amount >= left.integer_type.bits) {
        throw Panic{"P002"};
    }
    if (op == BinaryOp::shift_right) {
        return make_integer(left.number >> static_cast<int>(amount), left.integer_type);
    }
    return truncated(static_cast<Bits>(left.number) << static_cast<int>(amount), left.integer_type);
}

Value arithmetic(BinaryOp op, Value const& left, Value const& right)
{
    // The operands of a well-typed program differ in type only if one is a literal without a
    // suffix. Such a literal was read as an i64, and adopts the type of the other operand.
    IntegerType const type =
        left.integer_type == IntegerType{} ? right.integer_type : left.integer_type;
    if ((op == BinaryOp::divide || op == BinaryOp::remainder) && right.number == 0) {
        throw Panic{"P003"};
    }
    switch (op) {
    case BinaryOp::add:
        return checked_integer(left.number + right.number, type);
    case BinaryOp::subtract:
        return checked_integer(left.number - right.number, type);
    case BinaryOp::multiply:
        return product(left.number, right.number, type);
    case BinaryOp::divide:
        return checked_integer(left.number / right.number, type);
    case BinaryOp::remainder:
        return make_integer(left.number % right.number, type);
    case BinaryOp::power:
        return power(left, right.number);
    case BinaryOp::shift_left:
    case BinaryOp::shift_right:
        return shift(op, left, right.number);
    case BinaryOp::bit_and:
        return make_integer(left.number & right.number, type);
    case BinaryOp::bit_or:
        return make_integer(left.number | right.number, type);
    case BinaryOp::bit_xor:
        return make_integer(left.number ^ right.number, type);
    default:
        throw Unsupported{"this operator"};
    }
}

std::strong_ordering order(Value const& left, Value const& right)
{
    return left.kind == Value::Kind::string ? left.text <=> right.text
                                            : left.number <=> right.number;
}

} // namespace

IntegerType integer_type_named(std::string_view name)
{
    if (name.empty()) {
        return {};
    }
    return {.bits = std::stoi(std::string(name.substr(1))), .is_signed = name[0] == 'i'};
}

Value checked_integer(Number number, IntegerType type)
{
    Value value = truncated(static_cast<Bits>(number), type);
    if (value.number != number) {
        throw Panic{"P002"};
    }
    return value;
}

Value compute(ast::UnaryOp op, Value const& operand)
{
    switch (op) {
    case ast::UnaryOp::minus:
        return checked_integer(-operand.number, operand.integer_type);
    case ast::UnaryOp::not_:
        return make_boolean(operand.number == 0);
    case ast::UnaryOp::bit_not:
        return truncated(~static_cast<Bits>(operand.number), operand.integer_type);
    default:
        throw Unsupported{"a reference that is neither an argument nor the value of a `let`"};
    }
}

Value compute(BinaryOp op, Value left, Value const& right)
{
    switch (op) {
    case BinaryOp::less:
        return make_boolean(std::is_lt(order(left, right)));
    case BinaryOp::less_equal:
        return make_boolean(std::is_lteq(order(left, right)));
    case BinaryOp::greater:
        return make_boolean(std::is_gt(order(left, right)));
    case BinaryOp::greater_equal:
        return make_boolean(std::is_gteq(order(left, right)));
    default:
        break;
    }
    if (left.kind == Value::Kind::integer) {
        return arithmetic(op, left, right);
    }
    // The only other operators are `+` and `++` on strings and lists.
    left.text += right.text;
    left.parts.insert(left.parts.end(), right.parts.begin(), right.parts.end());
    return left;
}

} // namespace janus::oracle
