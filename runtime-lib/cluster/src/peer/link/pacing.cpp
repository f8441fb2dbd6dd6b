#include "peer/link/pacing.hpp"

#include <utility>

#include "scheduler/this_thread.hpp"

namespace janus::detail {

bool Pacing::try_yield(Cell& cell)
{
    Worker* const worker = this_thread().worker;
    if (worker != nullptr) {
        worker->push_back(cell);
    }
    return worker != nullptr;
}

bool Pacing::waits_for_more(Cell& cell, std::size_t unwritten, bool is_awaited)
{
    constexpr std::size_t max_unwritten = std::size_t{128} << 10;
    constexpr Duration max_wait = microseconds(300);
    // The other work may be another peer that waits too, so yields that add nothing are limited. A
    // send gets a few, because it may pass through a group or a route on its way to the peer.
    int const max_idle_yields = is_awaited ? 1 : 3;
    Worker* const worker = this_thread().worker;
    Duration const now = nanoseconds(cell.runtime->elapsed_nanoseconds());
    std::size_t const before = std::exchange(last_unwritten_, unwritten);
    idle_yields_ = unwritten == before ? idle_yields_ + 1 : 0;
    // A stream of sends counts its wait from the last write, so a single send leaves at once.
    if (is_awaited && before == 0) {
        waiting_since_ = now;
    }
    if (worker == nullptr || worker->is_empty() || unwritten >= max_unwritten ||
        now - waiting_since_ > max_wait || idle_yields_ >= max_idle_yields) {
        waiting_since_ = now;
        last_unwritten_ = 0;
        return false;
    }
    return try_yield(cell);
}

void Pacing::expect_input()
{
    if (Worker* const worker = this_thread().worker) {
        worker->expects_input = true;
    }
}

} // namespace janus::detail
