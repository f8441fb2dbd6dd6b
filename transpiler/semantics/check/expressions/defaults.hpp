//! Supplies the default values of the fields and parameters that a literal or a call omits.
#pragma once

#include "semantics/check/body/part.hpp"
#include "semantics/program/type.hpp"

namespace janus::semantics {

class Defaults : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns the field's default value, or null if it has none. In a generic type the default is
    /// checked again for each use, because only the use knows the type arguments.
    Expr* default_of_field(Field const& field, TypeRef owner, Span span);
    /// Returns the default value of parameter `at`. `known` holds the call's type arguments.
    Expr* default_of_parameter(Function& function, std::size_t at, Substitution const& known);

private:
    Expr* check_in_context(ast::Expr const* value, TypeContext where, TypeRef type);
};

} // namespace janus::semantics
