//! Checks the expressions that start actors, grains and supervisors, and their arguments.
#pragma once

#include "semantics/check/body/part.hpp"
#include "semantics/program/substitute.hpp"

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
    Expr* spawn_actor(ActorClass const& which, ast::List<ast::Argument> arguments, Span span);
    Expr* grain_reference(ActorClass const& which, ast::List<ast::Argument> arguments, Span span,
                          bool activate);
    Expr* start_supervisor(Supervisor& supervisor, ast::List<ast::Argument> arguments, Span span);

private:
    Expr* default_of_actor_parameter(Local const& parameter, TypeRef type);
    bool instantiate_actor(ActorClass const& which, Span span, Substitution& substitution,
                           std::vector<TypeRef>& chosen);
    Expr* actor_intrinsic(Intrinsic kind, ActorClass const& which,
                          ast::List<ast::Argument> arguments, Span span);
};

} // namespace janus::semantics
