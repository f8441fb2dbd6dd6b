//! Narrows an option to its content where a null test holds, as in `if o != null do … end`. See
//! also null_tests.hpp.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Narrowing : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Records which locals are not null, given that the condition evaluated to `holds`.
    void apply_null_tests(ast::Expr const* condition, bool holds);
    /// Undoes the narrowing of a local, for operations that need the option itself, such as `??`.
    Expr* as_declared(Expr* value) const;
    /// Invalidates the null tests of a place that has been changed.
    void forget_null_test(Expr const& place);
    /// Adds to the diagnostic why an earlier null test does not narrow the value, if there was one.
    void explain_null(Diagnostic& problem, Expr const* value) const;

private:
    bool of_outer_function(Local const* local) const;
};

} // namespace janus::semantics
