//! `async`, `await`, and nurseries with the tasks in them.
#pragma once

#include "semantics/check/body/part.hpp"

#include <vector>

namespace janus::semantics {

class Tasks : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// `await e`: what an async call yields, or what a task returned.
    Expr* await(ast::Wrapped const& expression, Want want);
    /// An async function runs only where that is said.
    void require_await(Function const& function, Span call);
    Expr* spawn_task(ast::Spawn const& expression);
    /// `spawn f(a, b)`: the arguments are evaluated here, the call is made by the task.
    Expr* spawn_call(ast::Call const& call, Expr* nursery, Span span);
    /// Notes the error type of a task, for a nursery that passes its failure on.
    void record_task_error(Local const& nursery, TypeRef result);
    /// `n.spawn(f, a)`, `n.spawn(|| e)`.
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
