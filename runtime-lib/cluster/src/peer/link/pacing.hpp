#pragma once
// Pacing decides when a peer trades a few microseconds of latency for fewer system calls and thread
// wake-ups. It does nothing in simulations, which have no workers. Use it only in the peer's turn.

#include "message/runtime.hpp"

namespace janus::detail {

class Pacing {
public:
    // Queues the cell after the other work of its worker. If it returns true, the turn must end.
    static bool try_yield(Cell& cell);
    // Yields like `try_yield` while the worker's other actors may add messages, so that more of
    // them share one write. It yields only for as long as the number of `unwritten` bytes grows,
    // and gives up sooner if a caller waits for one of them.
    bool waits_for_more(Cell& cell, std::size_t unwritten, bool is_awaited);
    // Makes the worker spin briefly before it sleeps. Call it after sending a request or a reply,
    // because the next frame often arrives sooner than a thread could wake up.
    static void expect_input();

private:
    Duration waiting_since_;
    std::size_t last_unwritten_ = 0; // at the last yield, or 0 after a write
    int idle_yields_ = 0;            // the consecutive yields during which nothing was added
};

} // namespace janus::detail
