//! Lowers unary and binary operators and conversions.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

/// Returns whether C++ could take a value of this type for the error of a result, if the
/// conversions that make the value were left implicit.
bool may_look_like_error(semantics::TypeRef type);
/// Returns the error in a form that C++ cannot take for the value of the type `result`.
cpp::Expr as_failure(cpp::Expr error, semantics::TypeRef result);

class Operators : BodyPart {
public:
    using BodyPart::BodyPart;

    cpp::Expr unary(semantics::Expr& expression);
    cpp::Expr binary(semantics::Expr& expression);
    /// Applies the operator to lowered operands of type `type`, with an overflow check for
    /// integers.
    cpp::Expr compute(semantics::BinaryOp op, cpp::Expr left, cpp::Expr right,
                      semantics::TypeRef type);
    cpp::Expr logical(semantics::Expr& expression);
    cpp::Expr convert(semantics::Expr& expression, Use use);
    /// Returns the C++ class of the trait behind a `&dyn` type.
    std::string trait_of(semantics::TypeRef dyn) const;
    /// Converts an error, case by case, to an error type that has all of its cases.
    cpp::Expr widened_error(cpp::Expr error, semantics::TypeRef from, semantics::TypeRef to,
                            source::Span span);

private:
    cpp::Expr convert_nominal(semantics::Convert& made, Use use);
    cpp::Expr convert_result(semantics::Convert& made);
};

} // namespace janus::lowering
