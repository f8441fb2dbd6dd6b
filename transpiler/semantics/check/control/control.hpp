//! The checkers of statements and of control flow.
#pragma once

#include "semantics/check/body/part.hpp"

#include <functional>
#include <map>
#include <string_view>
#include <vector>

namespace janus::semantics {

/// Checks blocks and statements.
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

    // Assignments to tuples
    struct Target;
    Stmt* assign_tuple(ast::Assign const& syntax);
    Target tuple_target(ast::Expr const* syntax, std::vector<Stmt*>& statements);
    void fix_indexes(Expr& place, std::vector<Stmt*>& statements);
    void take_values(Target const& target, ast::Expr const* syntax, std::vector<Stmt*>& statements,
                     std::vector<Stmt*>& assignments);
    void assign_parts(Target const& target, Expr* value, std::vector<Stmt*>& assignments);
    Expr* reread(Expr const& value);
};

/// Checks `if` and `match`: their conditions, and the common type of their branches.
class Branches : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Converts all branches to one type, which is `expected` if given and otherwise their common
    /// type. Stores that type in `type`.
    void unify_branches(std::vector<Expr**> const& branches, Want want, TypeRef& type,
                        TypeRef expected);
    /// Checks the head of an `if` or a `while`. Appends what must run first to `before`.
    Expr* condition(ast::Condition const& syntax, Pattern*& pattern, std::vector<Stmt*>& before);
    Expr* if_(ast::If const& expression, Want want, TypeRef expected);
    Expr* match(ast::Match const& expression, Want want, TypeRef expected);
    void check_exhaustive(Match& match, Want want);
};

/// Checks `with a <- f(), b <- g(a) do … else |e| … end`. The body runs if every step succeeds, and
/// the first failure runs the `else` branch instead.
class WithChains : public BodyPart {
public:
    using BodyPart::BodyPart;

    Stmt* with_chain(ast::WithChain const& syntax, Want want);

private:
    struct WithState;
    Expr* with_failure(WithState& state, Local* error, Span span);
    Expr* with_step(ast::WithChain const& syntax, std::size_t at, WithState& state);
    void infer_failure_type(WithState& state, Span span);
};

/// Checks `return`, `break`, `continue` and `fail`, and finds the errors that may leave the
/// enclosing function.
class Jumps : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns the error type of the enclosing function, or null if it has none or it is not yet
    /// known. Set `failing` if an error is about to leave the function. A script then gets the
    /// result type `!void`, so that the error ends the program as it would from `main`.
    TypeRef function_error_type(bool failing = false);
    /// Returns whether any error may leave the current body, as it may in a task, an arm or a hook.
    bool errors_escape() const;
    /// Sets the quick fix that appends `?` to the value, if its error may leave the current body.
    void offer_propagation(Diagnostic& problem, Expr const& value);
    Expr* jump(ast::Jump const& expression);
    /// Returns the value of a bare `return`: success for `void ! E`, and null for `void`. Reports
    /// an error if the function must return a value.
    Expr* empty_return_value(Span span, TypeRef declared);
    Expr* fail_(ast::Jump const& expression);

private:
    Expr* return_outcome(ast::Jump const& expression, Jump& success);
    Expr* return_(ast::Jump const& expression);
};

/// Checks the operators that propagate or handle errors and nulls: `?`, `catch`, `.?` and `?.`.
class Errors : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* propagate(ast::Wrapped const& expression);
    /// Applies `?` to an operand that is already checked.
    Expr* propagated(Expr* operand, Span span);
    Expr* unwrap(ast::Wrapped const& expression);
    Expr* catch_(ast::Catch const& expression, Want want, TypeRef expected);
    /// Checks `x?.f`, `x?.f(…)` or `x?.[i]`. `rest` checks the part after `?.`, given the unwrapped
    /// value.
    Expr* inside_option(ast::Expr const& base, Span span, std::function<Expr*(Expr*)> const& rest);

private:
    TypeRef optional(TypeRef type);
    Expr* chain(Expr* option, Span base, Span span, std::function<Expr*(Expr*)> const& rest);
};

/// Turns contracts into assertions, which panic with P004. `requires` is checked on entry to the
/// function, `ensures` before every return, and `invariant` where it is written.
class Contracts : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Appends to `before` the statements that run before the body: the copies of `mut` parameters,
    /// and the checks of the signature's `requires` clauses.
    void begin_contracts(Function const& function, std::vector<Stmt*>& before);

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

/// Checks declarations inside a block. Types, traits and generic functions cannot capture
/// variables, so they are hoisted into a scope that encloses the block. Other functions become
/// named closures.
class NestedDeclarations : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Declares the hoisted items of a block in a new scope. Returns the previous scope, which the
    /// caller restores at the end of the block.
    ModuleScope* enter_declarations(std::vector<ast::Stmt const*> const& statements);
    Stmt* nested_declaration(ast::DeclStmt const& syntax);
    /// Checks a call of a nested function. Returns null if the local is not a nested function.
    Expr* call(Local* local, CallArguments const& arguments, Span name);

private:
    Stmt* nested_function(ast::Function const& function, Span span);

    std::map<Local const*, ast::Function const*> nested_functions_;
};

} // namespace janus::semantics
