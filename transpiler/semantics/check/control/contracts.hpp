//! `requires`, `ensures` and `invariant`: assertions (P004) at the beginning of a function, before
//! every return, and where they stand.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

class Contracts : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Statements before the body: copies of `mut` parameters and the `requires` of the head.
    void begin_contracts(Function const& function, std::vector<Stmt*>& before);
    void append(Block& block, Stmt* statement);
    void prepend(Block& block, std::vector<Stmt*> before);
    /// Checks the promises where a body is left by its end.
    void end_contracts(Block& body);
    Stmt* contract_statement(ast::Call const& call, std::string_view word, Span span);
    /// `value`, once everything promised about it holds. A failure promises nothing.
    Expr* with_postconditions(Expr* value);
    /// A `return` without a value, once everything promised holds.
    Expr* return_with_postconditions(Expr* jump);

private:
    Expr* contract(ast::Expr const& condition, std::string_view word);
    std::vector<Stmt*> postcondition_checks(Local* result);
};

} // namespace janus::semantics
