//! Checks blocks and statements.
#pragma once

#include "semantics/check/body/part.hpp"

#include <vector>

namespace janus::semantics {

class Statements : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks the guard of an arm, in which the names of its pattern are visible.
    Expr* guard(ast::Expr const* syntax);
    Expr* block(ast::Block const& syntax, Want want, TypeRef expected);
    Expr* block_of(std::vector<ast::Stmt const*> const& statements, Span span, Want want,
                   TypeRef expected);
    /// Returns how the body of a function with this result type treats its last expression.
    Want want_of_body(TypeRef result) const;
    /// Checks an expression that is used as a statement. With `Want::outcome` its error leaves the
    /// function. A value that remains is recorded as dropped at `place`.
    Expr* as_statement(ast::Expr const* syntax, Want want, DroppedValue::Place place);
    /// Returns whether the type is not a collection, but yields elements through a method `next`.
    bool has_own_next(TypeRef type);
    /// Calls the `next` of such a value, and reports a result that is not an option.
    Expr* call_next(Expr* source);

private:
    Expr* guarded(Expr* body, ast::Guard const& guard, Span span);
    Stmt* statement(ast::Stmt const& syntax, Want want);
    Stmt* assign(ast::Assign const& syntax);
    static bool is_discard(ast::Expr const* target);
    Expr* assignment_target(ast::Expr const* syntax, Role role);
    bool is_writable(Expr* target);
    bool compound(ast::Assign const& syntax, Assign& made);
    Expr* propagate_failure(Expr* value);
    Stmt* expression_statement(ast::ExprStmt const& syntax, Want want);
    void drop_if_unused(Let const& binding);
    Stmt* let(ast::Let const& syntax);
    void let_else(ast::Let const& syntax, std::vector<Stmt*>& statements);
    Expr* close_block(std::vector<Stmt*> statements, Expr* value, TypeRef type, Span span);
    Stmt* var(ast::Var const& syntax);
    Stmt* while_(ast::While const& syntax);
    TypeRef iterated(Expr* iterable);
    Pattern* loop_pattern(ast::For const& syntax, TypeRef element);
    Expr* borrowed_collection(ast::Expr const* written, std::vector<Stmt*>& before);
    void visit_positions(For& loop);
    void visit_keys(For& loop);
    For* collection_loop(ast::For const& syntax, Expr* iterable);
    While* next_loop(ast::For const& syntax, Expr* source, std::vector<Stmt*>& before);
    Stmt* for_(ast::For const& syntax);
    Stmt* defer(ast::Defer const& syntax);
    Stmt* using_(ast::Using const& syntax, Want want);

    // See tuple_assignment.cpp.
    struct Target;
    Stmt* assign_tuple(ast::Assign const& syntax);
    Target tuple_target(ast::Expr const* syntax, std::vector<Stmt*>& statements);
    void fix_indexes(Expr& place, std::vector<Stmt*>& statements);
    void take_values(Target const& target, ast::Expr const* syntax, std::vector<Stmt*>& statements,
                     std::vector<Stmt*>& assignments);
    void assign_parts(Target const& target, Expr* value, std::vector<Stmt*>& assignments);
    Expr* reread(Expr const& value);
};

} // namespace janus::semantics
