#pragma once
// Provides the ActorLife through which the lower layers reach the steps in lifecycle.hpp.

#include "message/actor_life.hpp"

namespace janus::detail {

// Returns a stateless object that all runtimes share.
ActorLife& life_of_actors() noexcept;

} // namespace janus::detail
