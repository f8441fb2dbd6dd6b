//! The operators of the reference interpreter. They panic where Janus does.
#pragma once

#include "value.hpp"

namespace janus::oracle {

/// Returns the type with a name such as `u8`. The empty name stands for `i64`.
IntegerType integer_type_named(std::string_view name);
/// Returns the number as a value of the type, or panics if it does not fit.
Value checked_integer(Number number, IntegerType type);
/// Applies `-`, `not` or `~`.
Value compute(ast::UnaryOp op, Value const& operand);
/// Applies an operator that always evaluates both operands, other than `==` and `!=`.
Value compute(ast::BinaryOp op, Value left, Value const& right);

} // namespace janus::oracle
