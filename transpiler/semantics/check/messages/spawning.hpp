//! Checks the expressions that start actors, grains and supervisors, and their arguments.
#pragma once

#include "semantics/check/body/part.hpp"
#include "semantics/program/type.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

class Spawning : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* spawn(ast::Spawn const& expression);
    std::vector<Expr*> constructor_arguments(std::vector<Local*> const& parameters,
                                             ast::List<ast::Argument> arguments,
                                             std::string_view what, Span span,
                                             Substitution const& substitution = {});
    /// Resolves a name such as `Stack`, `chat.Room` or `Stack[i64]`. The caller must check the kind
    /// of the symbol.
    ActorClass named_actor(ast::Expr const* expression);
    /// `node` is the value of the option `node:`, or null.
    Expr* spawn_actor(ActorClass const& which, ast::List<ast::Argument> arguments, Span span,
                      ast::Expr const* node = nullptr);
    /// Checks the value of the option `node:`. Null stands for `.any`.
    NodeChoice node_choice(ast::Expr const* value);
    Expr* grain_reference(ActorClass const& which, ast::List<ast::Argument> arguments, Span span,
                          bool activate);
    Expr* start_supervisor(Supervisor& supervisor, ast::List<ast::Argument> arguments, Span span);

private:
    ast::Expr const* node_option(ast::Spawn const& expression, Symbol const& target);
    Expr* default_of_actor_parameter(Local const& parameter, TypeRef type);
    bool instantiate_actor(ActorClass const& which, Span span, Substitution& substitution,
                           std::vector<TypeRef>& chosen);
    Expr* actor_intrinsic(Intrinsic kind, ActorClass const& which,
                          ast::List<ast::Argument> arguments, Span span);
};

/// Returns the error for the option `node:` on something that is not a plain actor.
diagnostics::Diagnostic misplaced_node_option(Symbol const& target, Span span);

} // namespace janus::semantics
