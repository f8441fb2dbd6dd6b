//! Blocks and the statements in them.
#pragma once

#include "semantics/check/body/part.hpp"

#include <vector>

namespace janus::semantics {

class Statements : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* block(ast::Block const& syntax, Want want, TypeRef expected);
    Expr* block_of(std::vector<ast::Stmt const*> const& statements, Span span, Want want,
                   TypeRef expected);
    /// Returns how the body of a function with this result type treats its last expression.
    Want want_of_body(TypeRef result) const;
    /// Checks an expression that is used as a statement. With `Want::outcome` its error leaves the
    /// function. A value that remains is recorded as dropped at `place`.
    Expr* as_statement(ast::Expr const* syntax, Want want, DroppedValue::Place place);

private:
    Expr* guarded(Expr* body, ast::Guard const& guard, Span span);
    Stmt* statement(ast::Stmt const& syntax, Want want);
    Stmt* assign(ast::Assign const& syntax);
    bool compound(ast::Assign const& syntax, Assign& made);
    Expr* pass_on_failure(Expr* value);
    Stmt* expression_statement(ast::ExprStmt const& syntax, Want want);
    void drop_if_unused(Let const& binding);
    Stmt* let(ast::Let const& syntax);
    Stmt* var(ast::Var const& syntax);
    Stmt* while_(ast::While const& syntax);
    TypeRef iterated(Expr*& iterable, std::size_t patterns);
    Stmt* for_(ast::For const& syntax);
    Stmt* defer(ast::Defer const& syntax);
    Stmt* using_(ast::Using const& syntax, Want want);
};

} // namespace janus::semantics
