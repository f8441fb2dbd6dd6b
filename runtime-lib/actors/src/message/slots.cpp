#include "message/slots.hpp"

#include "seams/lock.hpp"

namespace janus::detail {

Slots::~Slots()
{
    while (!owned_.empty()) {
        owned_.pop_back();
    }
}

void Slots::store(std::atomic<std::size_t>& index, void* object) noexcept
{
    if (index == 0) {
        static Lock lock;
        static std::size_t type_count = 0;
        LockGuard const guard(lock); // several nodes may start at once
        if (index == 0) {
            JANUS_ASSERT(type_count < max_types);
            index = ++type_count;
        }
    }
    objects_[index].store(object, std::memory_order_release);
}

} // namespace janus::detail
