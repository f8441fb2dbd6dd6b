//! The first and the last step of checking a body.
#pragma once

#include "semantics/check/body/part.hpp"

#include <vector>

namespace janus::semantics {

/// Checks the whole body of a function, arm, hook or script, and infers its result type from its
/// `return` statements.
class FunctionBodies : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks the body of a function. If the function's result type is null, it is inferred.
    void function_body(Function& function, ast::Block const& body);
    /// Checks a block whose value is not used, such as an arm, a hook or a test.
    Expr* effect_block(ast::Block const& block);
    /// Checks the body of a `receive` without arms. It returns an `i64`, and any value but 0 stops
    /// the actor.
    Expr* message_block(ast::Block const& block);
    /// Checks `on_run`, which returns the result of its workflow or any error.
    Expr* workflow_block(ast::Block const& block);
    /// Checks `on_authorize`, which returns a `bool`.
    Expr* decision_block(ast::Block const& block);
    void script_body(Function& main, std::vector<ast::Stmt const*> const& statements);

private:
    TypeRef common_result(Frame const& frame);
    void infer_result_of(Function& function, Frame& frame, Expr& body, ast::Block const& syntax);
};

/// The last step of checking a body. It gives every node its final type, and then runs the checks
/// that need final types.
class FinalTypes : public BodyPart {
public:
    using BodyPart::BodyPart;

    TypeRef finish_type(TypeRef type);
    /// Resolves the types of everything checked since the last call, and resets type inference.
    void finish();

private:
    void check_widening(Convert& made);
    void finish_index(FileIndex& index);
};

} // namespace janus::semantics
