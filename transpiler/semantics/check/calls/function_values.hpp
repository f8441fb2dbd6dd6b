//! Checks a function that is used as a value. The expected type selects the overload and determines
//! the type arguments.
#pragma once

#include "semantics/check/body/part.hpp"

#include <vector>

namespace janus::semantics {

class FunctionValues : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* function_value(std::vector<Function*> const& overloads, Span span, TypeRef expected);
    /// Returns the parameter's type as it appears in a function type, where `&mut` is a reference
    /// type.
    TypeRef parameter_type(Local const& parameter, TypeRef type);
    std::vector<TypeRef> written_types(ast::List<ast::IndexArgument> arguments);
    /// Checks a value such as `id[i64]`. Returns null if the brackets index a value.
    Expr* instantiated(ast::Index const& expression);
    /// Expands `Type.function` to `|x| Type.function(x)`. Returns null if the type has no such
    /// function.
    Expr* function_of_type(TypeRef type, ast::Member const& expression, TypeRef expected);
    /// Expands an operator such as `+` to `|left, right| left + right`.
    Expr* operator_value(ast::OperatorReference const& expression, TypeRef expected);

private:
    Expr* function_reference(Function& function, std::vector<TypeRef> const& type_arguments,
                             Span span);
    TypeRef not_a_type(ast::IndexArgument const& argument);
};

} // namespace janus::semantics
