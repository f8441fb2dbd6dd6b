//! Default values of fields and parameters, where a literal or a call leaves them out.
#pragma once

#include "semantics/check/body/part.hpp"
#include "semantics/program/substitute.hpp"

namespace janus::semantics {

class Defaults : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Null if the field has no default. One of a generic type is checked for each use, where the
    /// type arguments are known.
    Expr* default_of_field(Field const& field, TypeRef owner, Span span);
    /// The same for a parameter that was not given; `known`: what the type parameters stand for.
    Expr* default_of_parameter(Function& function, std::size_t at, Substitution const& known);

private:
    Expr* check_in_context(ast::Expr const* value, TypeContext where, TypeRef type);
};

} // namespace janus::semantics
