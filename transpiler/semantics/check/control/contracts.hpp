//! Turns contracts into assertions, which panic with P004. `requires` is checked on entry to the
//! function, `ensures` before every return, and `invariant` where it is written.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

class Contracts : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Appends to `before` the statements that run before the body: the copies of `mut` parameters,
    /// and the checks of the signature's `requires` clauses.
    void begin_contracts(Function const& function, std::vector<Stmt*>& before);
    void append(Block& block, Stmt* statement);
    void prepend(Block& block, std::vector<Stmt*> before);
    /// Appends the postcondition checks to a body that can reach its end.
    void end_contracts(Block& body);
    Stmt* contract_statement(ast::Call const& call, std::string_view word, Span span);
    /// Wraps a returned value so that the postconditions are checked first. They are not checked if
    /// the value is an error.
    Expr* with_postconditions(Expr* value);
    /// Wraps a `return` without a value so that the postconditions are checked first.
    Expr* return_with_postconditions(Expr* jump);

private:
    Expr* contract(ast::Expr const& condition, std::string_view word);
    std::vector<Stmt*> postcondition_checks(Local* result);
};

} // namespace janus::semantics
