//! The base class of the checkers for the parts of an actor: ActorState, Hooks and Handlers.
#pragma once

#include "semantics/check/body/body_checker.hpp"

namespace janus::semantics {

class ActorPart {
public:
    ActorPart(Environment& environment, Actor& actor, ModuleScope& scope)
        : environment_(environment), actor_(actor), scope_(scope)
    {}

protected:
    Environment& environment_;
    Actor& actor_;
    ModuleScope& scope_;
};

} // namespace janus::semantics
