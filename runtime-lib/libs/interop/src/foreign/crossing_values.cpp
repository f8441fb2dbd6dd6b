#include <janus/detail/foreign/crossing_values.hpp>

namespace janus::detail {

constinit std::atomic<bool> has_object_locks{false};

std::shared_ptr<ObjectLock> make_object_lock()
{
    if (!has_object_locks.load(std::memory_order_relaxed)) {
        has_object_locks.store(true, std::memory_order_relaxed);
    }
    return std::make_shared<ObjectLock>();
}

} // namespace janus::detail
