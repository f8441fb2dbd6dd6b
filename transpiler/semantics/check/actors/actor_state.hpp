//! Checks the `var`s and `let`s of an actor: their types, their initial values, and how a grain
//! stores them.
#pragma once

#include "semantics/check/actors/actor_part.hpp"

namespace janus::semantics {

class ActorState : ActorPart {
public:
    using ActorPart::ActorPart;

    void state(ast::StateField const& syntax);
    /// Reports fields of a grain that would be stored under the same name. Call it after all fields
    /// have been checked.
    void check_names();

private:
    void state_parts(ast::Let const& syntax);
    void storage_of(Field& field, ast::StateField const& syntax, MemoryTag written);
};

} // namespace janus::semantics
