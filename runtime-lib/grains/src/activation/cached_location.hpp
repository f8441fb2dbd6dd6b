#pragma once
// A CachedLocation is all that a node keeps of a grain on another node between two uses. It takes
// the place of the grain's cell and route, and holds the subscription, so that the next message
// needs no lookup.

#include "activation/due/resume_timer.hpp"

namespace janus::detail {

struct CachedLocation : ResumeTimer { // the timer fires when the subscription expires
    Cell* peer = nullptr;             // the cell that forwards to the grain's host
    std::uint64_t subscriber = 0;     // this node's member id when it subscribed
    std::uint64_t subscription = 0;   // the number of the subscription
    std::uint64_t epoch = 0;          // the epoch of the grain's row under this host
    bool is_watching = false;
};

} // namespace janus::detail
