//! Checks one body (of a function, an arm, a hook or an initialiser) and turns its syntax tree into
//! typed nodes without syntactic sugar. Each body has its own BodyChecker, which also checks the
//! closures in that body. Start reading at parts.hpp, which lists the individual checkers.
#pragma once

#include "semantics/check/body/parts.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

class BodyChecker {
public:
    BodyChecker(Environment& environment, TypeContext context, Actor* actor = nullptr)
        : state_(environment, std::move(context), actor)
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

    /// Brings the parameters, and the state or functions, of an actor or supervisor into scope.
    void enter(Actor const& actor);
    void enter(Supervisor const& supervisor);

    /// Checks the body of a function. If the function's result type is null, it is inferred.
    void function_body(Function& function, ast::Block const& body);
    Expr* guard(ast::Expr const* syntax);
    /// Checks a block whose value is not used, such as an arm, a hook or a test.
    Expr* effect_block(ast::Block const& block);
    Expr* message_block(ast::Block const& block);
    /// Checks `on_run`, which returns the result of its workflow or any error.
    Expr* workflow_block(ast::Block const& block);
    /// Checks `on_authorize`, which returns a `bool`.
    Expr* decision_block(ast::Block const& block);
    void script_body(Function& main, std::vector<ast::Stmt const*> const& statements);
    /// Checks an expression. `check` treats `expected` as a hint, whereas `check_as` converts the
    /// value to that type or reports a mismatch.
    Expr* check(ast::Expr const* expression, TypeRef expected = nullptr);
    Expr* check_as(ast::Expr const* expression, TypeRef expected);
    Expr* check_time(ast::Expr const* expression);
    Pattern* pattern(ast::Pattern const* syntax, TypeRef type);
    /// Checks the pattern of a `let`, in which a name always declares a variable, even if a
    /// constant has the same name.
    Pattern* declaration(ast::Pattern const* syntax, TypeRef type);
    NodeChoice node_choice(ast::Expr const* value);
    std::vector<Expr*> constructor_arguments(std::vector<Local*> const& parameters,
                                             ast::List<ast::Argument> arguments,
                                             std::string_view what, Span span,
                                             Substitution const& substitution);
    /// Resolves the final types of everything checked since the last call. Every use of the checker
    /// must end with this call.
    void finish() { parts_.final_types.finish(); }

    BodyState& state() { return state_; }
    Receives& receives() { return parts_.receives; }

private:
    BodyState state_;
    Parts parts_{state_};
};

} // namespace janus::semantics
