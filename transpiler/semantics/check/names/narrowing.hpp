//! `if o != null do …`: an option that was tested is a value where the test holds; see
//! null_tests.hpp.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Narrowing : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Learns about locals from a condition that holds (or does not).
    void apply_null_tests(ast::Expr const* condition, bool holds);
    /// The option itself, where somebody asks for it although it was tested.
    Expr* as_declared(Expr* value) const;
    /// After the place got another value.
    void forget_null_test(Expr const& place);
    /// Says why a test before does not count.
    void explain_null(Diagnostic& problem, Expr const* value) const;

private:
    bool of_outer_function(Local const* local) const;
};

} // namespace janus::semantics
