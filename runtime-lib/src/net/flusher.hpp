#pragma once
// Flusher: writes outboxes once actors have paused in sending. A system call costs as much as a
// hundred messages, so a room that has several things to say should make one for each member. A
// node has one for each worker, and they last as long as it does.

#include <deque>

#include "actor/service.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class Outbox;

class Flusher final : public Service {
public:
    using Service::Service;

    // Any thread. It has its first message, or one more.
    void add(std::shared_ptr<Outbox> outbox);
    void mark_active() noexcept { has_more_.store(true, std::memory_order_relaxed); }

    std::string_view name() const noexcept override { return "flusher"; }
    bool has_work() noexcept override;
    Turn work() override;

private:
    std::int64_t clock() const;
    // Null if none is due.
    std::shared_ptr<Outbox> dequeue(std::int64_t added_until);

    std::atomic<bool> has_more_{false};
    std::atomic<std::int64_t> writing_{0}; // nanoseconds in all
    Lock lock_;
    std::deque<std::pair<std::shared_ptr<Outbox>, std::int64_t>> waiting_; // since then, by `clock`
};

} // namespace janus::detail
