//! Checks the hooks of an actor, such as `on_start`, and the schema migrations of a grain.
#pragma once

#include "semantics/check/actors/actor_part.hpp"

#include <vector>

namespace janus::semantics {

class Hooks : ActorPart {
public:
    using ActorPart::ActorPart;

    void hook(ast::Hook const& syntax);
    /// Returns false after reporting that the actor cannot have this schema migration.
    bool check_migration(ast::Migrate const& syntax);
    void migration(ast::Migrate const& syntax);

private:
    std::vector<TypeRef> hook_parameters(ast::HookKind kind);
    TypeRef returned_message();
};

} // namespace janus::semantics
