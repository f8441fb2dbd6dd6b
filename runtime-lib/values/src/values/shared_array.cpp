#include <janus/values/shared_array.hpp>

namespace janus::detail {

void Viewing::leave(std::size_t size) noexcept
{
    left = size;
    if (fate == Fate::attached) {
        fate = Fate::released;
    }
    for (StorageWatch const* watch = watches; watch != nullptr; watch = watch->next) {
        watch->notify(watch->watcher);
    }
}

} // namespace janus::detail
