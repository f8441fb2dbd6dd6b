#pragma once
// Flusher batches socket writes by writing outboxes once actors pause in sending. A system call
// costs as much as a hundred messages, so several messages to one socket should share one call. A
// node has one flusher for each worker, and they live as long as the node.

#include <deque>

#include "actor/signals.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class Outbox;

class Flusher final : public Service {
public:
    using Service::Service;

    // Schedules an outbox that has received its first message. Any thread may call it.
    void add(std::shared_ptr<Outbox> outbox);
    // Reports a further message to a scheduled outbox, which delays the next write a little.
    void mark_active() noexcept { has_more_.store(true, std::memory_order_relaxed); }

    std::string_view name() const noexcept override { return "flusher"; }
    bool has_work() noexcept override;
    Turn work() override;

private:
    std::int64_t clock() const;
    // Returns the oldest outbox if it was added by `added_until`, and null otherwise.
    std::shared_ptr<Outbox> dequeue(std::int64_t added_until);

    std::atomic<bool> has_more_{false};
    std::atomic<std::int64_t> writing_{0}; // total nanoseconds spent in writes
    Lock lock_;
    // The scheduled outboxes, each with the `clock()` time at which it was added.
    std::deque<std::pair<std::shared_ptr<Outbox>, std::int64_t>> waiting_;
};

} // namespace janus::detail
