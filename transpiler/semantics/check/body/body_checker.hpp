//! Checks one body (of a function, arm, hook, initialiser): syntax in, typed and desugared nodes
//! out. One object per body; closures are part of it. Begin reading with parts.hpp, which says who
//! checks what.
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
    /// Code inside an actor, which sees its parameters and state.
    BodyChecker(Environment& environment, ModuleScope& scope, Actor& actor)
        : BodyChecker(environment, {&scope, actor.generics, nullptr}, &actor)
    {
        enter(actor);
    }
    /// Code of a supervisor.
    BodyChecker(Environment& environment, ModuleScope& scope, Supervisor const& supervisor)
        : BodyChecker(environment, {&scope, {}, nullptr})
    {
        enter(supervisor);
    }
    BodyChecker(BodyChecker const&) = delete; // the parts refer to the state

    /// Makes parameters, state and functions visible.
    void enter(Actor const& actor);
    void enter(Supervisor const& supervisor);

    /// The body of a function with the parameters and the result it has (null: it gets one).
    void function_body(Function& function, ast::Block const& body);
    /// A block run for its effects: arms, hooks, tests, file-level statements.
    Expr* effect_block(ast::Block const& block);
    Expr* message_block(ast::Block const& block);
    void script_body(Function& main, std::vector<ast::Stmt const*> const& statements);
    /// `expected` is a hint; `check_as` guarantees it.
    Expr* check(ast::Expr const* expression, TypeRef expected = nullptr);
    Expr* check_as(ast::Expr const* expression, TypeRef expected);
    Expr* check_time(ast::Expr const* expression);
    Pattern* pattern(ast::Pattern const* syntax, TypeRef type);
    /// Checks the pattern of a `let`, where a name hides a constant.
    Pattern* declaration(ast::Pattern const* syntax, TypeRef type);
    std::vector<Expr*> constructor_arguments(std::vector<Local*> const& parameters,
                                             ast::List<ast::Argument> arguments,
                                             std::string_view what, Span span,
                                             Substitution const& substitution);
    /// Gives what was checked since the last call its final types. Must end each use.
    void finish() { parts_.final_types.finish(); }

    BodyState& state() { return state_; }

private:
    BodyState state_;
    Parts parts_{state_};
};

} // namespace janus::semantics
