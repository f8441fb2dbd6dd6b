//! Lowers actors, grains and supervisors to classes.
#pragma once

#include "lowering/bodies/body.hpp"
#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"

namespace janus::lowering {

/// Lowers an actor or a grain. Its class has a member function for each arm, `handle` to choose the
/// arm, and `run` to receive messages.
cpp::Actor lower_actor(ModuleContext& module, semantics::Actor& actor);

/// Lowers a supervisor to a class that lists its children.
cpp::Supervisor lower_supervisor(ModuleContext& module, semantics::Supervisor& supervisor);

/// Returns the name that logs and stores use, such as "chat.room.Room".
std::string stored_name(ModuleContext const& module, std::string_view name);

/// Binds state and constructor parameters to the members of the class.
inline void bind_members(ModuleContext const& module, semantics::Actor const& actor, Body& body)
{
    for (semantics::Local const* parameter : actor.parameters) {
        body.bind(parameter, cpp::name(module.names.member(parameter)));
    }
    for (semantics::Local const* state : actor.state_locals) {
        body.bind(state, cpp::name(module.names.member(state)));
    }
}

/// Binds the parameters of a supervisor, which has no state.
inline void bind_members(ModuleContext const& module, semantics::Supervisor const& supervisor,
                         Body& body)
{
    for (semantics::Local const* parameter : supervisor.parameters) {
        body.bind(parameter, cpp::name(module.names.member(parameter)));
    }
}

/// Adds the loop, `handle`, the arms and the `after` clause to the class.
void lower_handler(ModuleContext& module, semantics::Actor& actor, cpp::Actor& made);

} // namespace janus::lowering
