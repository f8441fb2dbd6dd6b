//! Operators of one and two operands, ranges and `as`.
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
    /// For C++ that asks for the type of a value, even of one that never comes: `min(todo(), 1)`.
    Expr* with_type(Expr* value, TypeRef type);
    Expr* bad_operands(BinaryOp op, Expr* left, Expr* right, Span span);
    Expr* comparison(BinaryOp op, Expr* left, Expr* right, Span span, Span op_span);
    /// Brings both operands to one type: literals adapt, the narrower widens.
    bool make_equal(Expr*& left, Expr*& right);
    /// Does the same for `<`, `min` and `max`. Returns false unless that type has an order.
    bool make_ordered(Expr*& left, Expr*& right);
    /// A number that a `var` accumulates must not take the width of what is added to it first: `var
    /// sum = 0` stays open, and the narrow operand widens to whatever it becomes. An `i32` is not
    /// narrow: programs that compute in it mean it.
    Expr* widen_to_open(Expr* narrow, Expr const* open);
    /// `1 + todo()`: what is in front of the operand that does not come back is done, and nothing
    /// else. Null if both come back.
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
