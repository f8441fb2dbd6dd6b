#pragma once
// Pacing: when a peer trades a few microseconds for fewer system calls and fewer sleeping threads.
// Not in simulations, which have no workers. Only in the peer's turn.

#include "message/runtime.hpp"
#include "peer/reliable_link.hpp"
#include "seams/busy_poll.hpp"

namespace janus::detail {

class Pacing {
public:
    // True: the cell is queued behind the others of its worker, and its turn is over.
    static bool try_yield(Cell& cell);
    // The same, if messages stream.
    bool waits_for_more(Cell& cell, std::size_t unwritten);
    // After a request or an answer has left: the next one often comes sooner than a thread wakes.
    void poll(Cell& cell, ReliableLink& link);

private:
    std::int64_t written_ = 0; // nanoseconds
    BusyPoll polling_;
};

} // namespace janus::detail
