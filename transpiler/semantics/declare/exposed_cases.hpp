//! Reads `@expose` on a grain, and checks that clients can send and receive what it names.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Fills in `Actor::exposed`. Reports S8001 for an invalid declaration, and S8002 for a type that
/// cannot be exposed. The signatures of all types must have been resolved.
void read_exposed_cases(Environment& environment, Actor& actor, ast::Actor const& syntax);

} // namespace janus::semantics
