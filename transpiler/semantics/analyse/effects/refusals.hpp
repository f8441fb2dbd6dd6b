//! Finds the replies whose `AskError` may keep saying "not executed". The runtime makes every other
//! error of a handler say that the request may have had an effect, so a missed reply is harmless.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Sets `Call::is_refusal` and `Actor::has_effects_in_guards` in every actor and grain.
void find_refusals(Program& program);

} // namespace janus::semantics
