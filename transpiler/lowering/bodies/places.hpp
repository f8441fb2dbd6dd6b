//! Lowers places, the expressions that name storage.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

enum class Intent : unsigned char { read, change };

class Places : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns the C++ expression that looks the place up. Indices are evaluated beforehand where
    /// they have effects, or where code with the effect `later` runs before the lookup.
    cpp::Expr place(semantics::Expr& expression, Effect later = Effect::none,
                    Intent intent = Intent::change);
    /// Returns the field of `whole`, which is the lowered base of the access.
    cpp::Expr field_of(semantics::FieldAccess const& access, cpp::Expr whole);
    cpp::Expr slice(semantics::Expr& expression);
    /// Evaluates the indices of a place now, so that it can be looked up any number of times.
    void save_indices(semantics::Expr& place);
    /// Returns the `janus::place_of(…)` of a place whose indices are saved.
    cpp::Expr route(semantics::Expr& place);

private:
    cpp::Expr place_of_element(semantics::Index& made, Effect later, Intent intent);
};

} // namespace janus::lowering
