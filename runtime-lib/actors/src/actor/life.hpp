#pragma once
// Provides the ActorLife through which the lower layers reach the steps in lifecycle.hpp.

#include "message/runtime.hpp"

namespace janus::detail {

// Returns a stateless object that all runtimes share.
ActorLife& life_of_actors() noexcept;

} // namespace janus::detail
