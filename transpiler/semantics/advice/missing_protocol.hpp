//! Detects an actor whose `receive` matches cases although the actor declares no message type.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Reports S2002 for such an actor, and suggests a message type. Returns whether it has reported.
bool report_missing_protocol(Environment& environment, ModuleScope const& scope,
                             ast::Actor const& actor);

} // namespace janus::semantics
