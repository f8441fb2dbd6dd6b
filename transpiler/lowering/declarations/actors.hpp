//! Lowers actors and grains to classes. A class has a member function for each arm, `handle` to
//! choose the arm, and `run` to receive messages.
#pragma once

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"

namespace janus::lowering {

cpp::Actor lower_actor(ModuleContext& module, semantics::Actor& actor);

/// Turns constructor parameters into constant members with the same names.
void lower_parameters(ModuleContext const& module, std::vector<semantics::Local*> const& declared,
                      NameSet taken, std::vector<cpp::Parameter>& parameters,
                      std::vector<cpp::Field>& members);

/// Returns the name that logs and stores use, such as "chat.room.Room".
std::string stored_name(ModuleContext const& module, std::string_view name);

} // namespace janus::lowering
