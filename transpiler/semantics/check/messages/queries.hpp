//! Checks the queries over the stored state of grains, such as `Account.by_city("Oslo")`.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Queries : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks the call `Actor.name(…)`. Returns null if the name is not meant as a query.
    Expr* query(Actor& actor, ast::Call const& expression, ast::Name name);

private:
    Expr* call(Actor& grain, ExposedField const& index, ast::Call const& expression,
               ast::Name name);
    /// Reports a `by_…` for which the grain has no index.
    Expr* no_index(Actor const& grain, ast::Name name);
};

} // namespace janus::semantics
