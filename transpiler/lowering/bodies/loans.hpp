//! Lends the arguments that a call may change and that a plain C++ reference cannot carry.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

class Loans : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns whether the argument must be passed through a loan.
    bool needs_loan(semantics::Expr const& call, semantics::Expr const& argument) const;
    /// Declares the loans for the argument and returns the expression to pass.
    cpp::Expr lend(semantics::Expr const& call, semantics::Expr& argument);
    /// Makes the call, ends the loans of its arguments, and returns the call's result.
    cpp::Expr end_loans(semantics::Expr const& call, cpp::Expr called);

private:
    std::string open_loan(std::string type, std::string_view hint, std::vector<cpp::Expr> parts);

    std::vector<std::string> open_loans_; // of the call that is being lowered
};

} // namespace janus::lowering
