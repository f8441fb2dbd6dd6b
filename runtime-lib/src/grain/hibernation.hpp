#pragma once
// Hibernation saves memory on a node with many idle grains. A hibernating grain is still active,
// but keeps only its object and what it knows of its row. It has no cell, coroutine or
// GrainActivation. Any message restores those, without running a hook or reading the store
// (decision 80).

#include <janus/detail/grain/grain_activation.hpp>
#include <janus/detail/message/timer.hpp>

#include "grain/stored_state.hpp"

namespace janus::detail {

struct Hibernation : Pooled, Timer { // the timer fires at the idle timeout
    std::uint32_t generation = 0;
    std::unique_ptr<Grain> grain;
    StoredState stored;
    std::uint64_t etag = 0;
    std::uint64_t epoch = 0;
    Option<Timestamp> stored_at;
    std::int64_t idle_since = 0;
};

} // namespace janus::detail
