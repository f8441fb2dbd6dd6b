//! Checks `async`, `await`, nurseries and the tasks in them.
#pragma once

#include "semantics/check/body/part.hpp"

#include <vector>

namespace janus::semantics {

class Tasks : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks `await e`, which yields the result of an async call or of a task.
    Expr* await(ast::Wrapped const& expression, Want want);
    /// Reports a call of an async function that is neither awaited nor spawned.
    void require_await(Function const& function, Span call);
    Expr* spawn_task(ast::Spawn const& expression);
    /// Checks `spawn f(a, b)`. The arguments are evaluated immediately, and the task makes the
    /// call.
    Expr* spawn_call(ast::Call const& call, Expr* nursery, Span span);
    /// Records the error type of a task, so that its nursery can propagate the error.
    void record_task_error(Local const& nursery, TypeRef result);
    /// Checks `n.spawn(f, a)` or `n.spawn(|| e)`.
    Expr* nursery_spawn(Expr* nursery, CallArguments const& arguments);
    Expr* nursery(ast::Nursery const& expression, Want want);

private:
    bool find_nursery(ast::Spawn const& expression, Expr*& nursery);
    Expr* spawn_value(ast::Spawn const& expression, Expr* nursery);
    Expr* spawn_block(ast::Block const& body, Expr* nursery, Span span);
    Expr* task_of(Expr* closure, Expr* nursery, std::vector<Let*> evaluated, Span span);
    Expr* nursery_limit(ast::Nursery const& expression);
    void check_task_errors(NurseryBlock& made);
};

} // namespace janus::semantics
