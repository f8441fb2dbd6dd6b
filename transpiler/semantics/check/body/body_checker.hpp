//! Checks one body (of a function, an arm, a hook or an initialiser) and turns its syntax tree into
//! typed nodes without syntactic sugar. Each body has its own BodyChecker, which also checks the
//! closures in that body. Start reading at parts.hpp, which lists the individual checkers.
#pragma once

#include "semantics/check/body/parts.hpp"

#include <vector>

namespace janus::semantics {

/// The state of one body, together with the checkers that share it.
struct BodyChecker {
    BodyChecker(Environment& environment, TypeContext context, Actor* actor = nullptr)
        : state(environment, std::move(context), actor)
    {}
    /// Creates a checker for code inside an actor, which sees the actor's parameters and state.
    BodyChecker(Environment& environment, ModuleScope& scope, Actor& actor)
        : BodyChecker(environment, {&scope, actor.generics, nullptr}, &actor)
    {
        enter(actor);
    }
    /// Creates a checker for code inside a supervisor, which sees its parameters and functions.
    BodyChecker(Environment& environment, ModuleScope& scope, Supervisor const& supervisor)
        : BodyChecker(environment, {&scope, {}, nullptr})
    {
        enter(supervisor);
    }
    BodyChecker(BodyChecker const&) = delete; // the parts refer to the state

    /// Brings the parameters and the state of an actor into scope.
    void enter(Actor const& actor)
    {
        state.scopes.push();
        for (Local* parameter : actor.parameters) {
            state.scopes.declare(parameter);
        }
        for (Local* field : actor.state_locals) {
            state.scopes.declare(field);
        }
    }

    /// Brings the parameters and the functions of a supervisor into scope.
    void enter(Supervisor const& supervisor)
    {
        state.scopes.push();
        for (Local* parameter : supervisor.parameters) {
            state.scopes.declare(parameter);
        }
        state.own_functions = &supervisor.functions;
    }

    /// Checks an expression. Unless `type` is null, converts it to `type` or reports a mismatch.
    Expr* check(ast::Expr const* expression, TypeRef type = nullptr)
    {
        Expr* const value = parts.expressions.value_or_effect(expression, Want::value, type);
        return type ? parts.coercions.coerce(value, type) : value;
    }

    /// Checks the file-level statements of a script as the body of `main`.
    void script_body(Function& main, std::vector<ast::Stmt const*> const& statements)
    {
        parts.function_bodies.script_body(main, statements);
    }

    /// Resolves the final types of everything checked since the last call. Every use of the checker
    /// must end with this call.
    void finish() { parts.final_types.finish(); }

    BodyState state;
    Parts parts{state};
};

} // namespace janus::semantics
