//! Checks unary and binary operators, ranges and `as`.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Operators : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* unary(ast::Unary const& expression, TypeRef expected);
    Expr* boolean(ast::Expr const* expression);
    Expr* cast(ast::Cast const& expression);
    Expr* range(ast::Range const& expression, TypeRef expected);
    Expr* binary(ast::Binary const& expression, TypeRef expected);
    /// Gives a diverging value the type `type`, because the generated C++ needs a type even for the
    /// first argument of `min(todo(), 1)`. Returns other values unchanged.
    Expr* with_type(Expr* value, TypeRef type);
    Expr* bad_operands(BinaryOp op, Expr* left, Expr* right, Span span);
    Expr* comparison(BinaryOp op, Expr* left, Expr* right, Span span, Span op_span);
    /// Converts both operands to one type by adapting literals and widening the narrower operand.
    /// Returns false if there is no such type.
    bool make_equal(Expr*& left, Expr*& right);
    /// Converts the operands of `<`, `min` or `max` to one type. Returns false unless that type is
    /// ordered.
    bool make_ordered(Expr*& left, Expr*& right);
    /// Widens a narrow integer to the type of an accumulator that is not yet inferred, or returns
    /// null. This keeps `var sum = 0` from becoming a `u8` only because a `u8` is the first thing
    /// added to it. An `i32` does not count as narrow, because programs choose it deliberately.
    Expr* widen_to_open(Expr* narrow, Expr const* open);
    /// Handles an operation with a diverging operand, such as `1 + todo()`. Returns a block that
    /// evaluates the operands up to the diverging one, or null if neither diverges.
    Expr* diverging_operation(Expr* left, Expr* right, Span span);

private:
    Expr* coalesce(ast::Binary const& expression, TypeRef expected);
    Expr* logical(ast::Binary const& expression);
    Expr* concatenation(BinaryOp op, Expr* left, Expr* right, Span span);
    Expr* binary_node(BinaryOp op, Expr* left, Expr* right, Span span);
    Expr* arithmetic(BinaryOp op, Expr* left, Expr* right, Span span, Span op_span);
    Expr* shift(BinaryOp op, Expr* left, Expr* right, Span span);
    bool accumulates(Expr const& expression) const;
    Expr* time_arithmetic(BinaryOp op, Expr* left, Expr* right, Span span);
    Expr* time_function(std::string_view name, std::vector<Expr*> operands, Span span);
    Expr* as_factor(Expr* value);
    bool is_duration(Expr const* value) const;
};

} // namespace janus::semantics
