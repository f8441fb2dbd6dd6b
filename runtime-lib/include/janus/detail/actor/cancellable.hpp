#pragma once
// Cancellable: what may be told to give up, by itself or with the group that it belongs to: a task,
// a nursery. Asked before each wait, so the answer takes no call. Any thread.

#include <atomic>

namespace janus::detail {

class Cancellable {
public:
    Cancellable(Cancellable const&) = delete;
    Cancellable& operator=(Cancellable const&) = delete;

    bool is_cancelled() const noexcept
    {
        return cancelled_.load(std::memory_order_acquire) ||
               (part_of_ != nullptr && part_of_->cancelled_.load(std::memory_order_acquire));
    }

protected:
    Cancellable() = default;
    ~Cancellable() = default;

    std::atomic<bool> cancelled_{false};
    Cancellable const* part_of_ = nullptr; // set before others know of this one; outlives it
};

} // namespace janus::detail
