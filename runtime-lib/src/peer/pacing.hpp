#pragma once
// Pacing decides when a peer trades a few microseconds of latency for fewer system calls and thread
// wake-ups. It does nothing in simulations, which have no workers. Use it only in the peer's turn.

#include <janus/detail/seams/net.hpp>

#include "message/runtime.hpp"
#include "seams/busy_poll.hpp"

namespace janus::detail {

class Pacing {
public:
    // Queues the cell after the other work of its worker. If it returns true, the turn must end.
    static bool try_yield(Cell& cell);
    // Yields like `try_yield` while messages are streaming, so that more of them share one write.
    bool waits_for_more(Cell& cell, std::size_t unwritten);
    // Polls briefly after a request or a reply was sent, because the next frame often arrives
    // sooner than a thread could wake up. `stream` is null while the link is down.
    void poll(Cell& cell, Stream* stream);

private:
    std::int64_t written_ = 0; // time of the last write, in nanoseconds
    BusyPoll polling_;
};

} // namespace janus::detail
