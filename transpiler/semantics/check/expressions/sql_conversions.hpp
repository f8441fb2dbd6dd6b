//! The implicit conversions to `sql.Text` and `sql.Value`. The former is the only way to make the
//! text of a statement, and accepts only literals, so that no input can become SQL.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class SqlConversions : public BodyPart {
public:
    explicit SqlConversions(BodyPart const& other) : BodyPart(other) {}

    /// Converts the expression if `to` is one of the two types, or reports that a string is not a
    /// literal. Returns null if neither conversion applies.
    Expr* try_convert(Expr* expression, TypeRef to);

private:
    Expr* call_prelude(std::string_view function, Expr* argument, TypeRef result);
};

} // namespace janus::semantics
