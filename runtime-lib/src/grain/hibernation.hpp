#pragma once
// Hibernation: what is left of a grain that is awake but idle, on a node that has many: its object
// and what the store has of it, without cell, coroutine and activation. Whatever is sent to it
// brings those back; no hook runs, and nothing is read (decision 80).

#include <janus/detail/grain/grain_activation.hpp>
#include <janus/detail/message/timer.hpp>

#include "grain/stored_state.hpp"

namespace janus::detail {

struct Hibernation : Pooled, Timer { // which rings at its idle time-out
    std::uint32_t generation = 0;
    std::unique_ptr<Grain> grain;
    StoredState stored;
    std::uint64_t etag = 0;
    std::uint64_t epoch = 0;
    Option<Timestamp> stored_at;
    std::int64_t idle_since = 0;
};

} // namespace janus::detail
