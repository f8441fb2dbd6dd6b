#pragma once
// ActorCounts holds the statistics of one actor across its restarts. A system collects them only if
// it was started with `--observe` or with a tracer.

#include <cstdint>

#include <janus/values/time_values.hpp>

namespace janus {

/// The result of `ActorSystem::counts`.
struct ActorCounts {
    std::uint64_t messages = 0; ///< The number of messages that the actor has taken.
    /// The estimated running time, from measuring one turn in 16.
    Duration busy;
};

} // namespace janus
