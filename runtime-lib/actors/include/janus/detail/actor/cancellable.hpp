#pragma once
// Cancellable is the cancellation flag of a task or nursery. A task also counts as cancelled when
// its group is. The check is inline because it runs before every wait. Any thread may use it.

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
    // The group, which is set before this object is shared, and outlives this object.
    Cancellable const* part_of_ = nullptr;
};

} // namespace janus::detail
