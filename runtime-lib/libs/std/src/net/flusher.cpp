#include "net/flusher.hpp"

#include "net/outbox.hpp"

namespace janus::detail {

void Flusher::add(std::shared_ptr<Outbox> outbox)
{
    mark_active();
    LockGuard const guard(lock_);
    waiting_.emplace_back(std::move(outbox), clock());
    if (waiting_.size() == 1) {
        wake(cell());
    }
}

// This clock excludes the time spent in writes. Otherwise a long pass would make the next one
// overdue at once, and actors would have no time to fill a batch.
std::int64_t Flusher::clock() const
{
    return cell().runtime->elapsed_nanoseconds() - writing_;
}

bool Flusher::has_work() noexcept
{
    LockGuard const guard(lock_);
    return !waiting_.empty();
}

std::shared_ptr<Outbox> Flusher::dequeue(std::int64_t added_until)
{
    std::shared_ptr<Outbox> first;
    if (LockGuard const guard(lock_); !waiting_.empty() && waiting_.front().second <= added_until) {
        first = std::move(waiting_.front().first);
        waiting_.pop_front();
    }
    return first;
}

Turn Flusher::work()
{
    constexpr std::int64_t max_delay_ns = 4'000'000;
    bool const is_active = has_more_.exchange(false, std::memory_order_relaxed);
    std::int64_t const now = clock();
    // Write eight outboxes per turn, and then only those that are badly overdue, so that other
    // actors can run without delaying the writes for too long.
    for (int written = 0; auto const outbox = dequeue(now - (written >= 8 ? 3 * max_delay_ns
                                                             : is_active  ? max_delay_ns
                                                                          : 0));
         ++written) {
        outbox->write_if_possible();
    }
    writing_ += clock() - now;
    current().worker->others_first.store(true, std::memory_order_relaxed);
    current().worker->push_back(cell());
    return Turn::over;
}

} // namespace janus::detail
