#include <janus/values/deep_drop.hpp>

#include <new>
#include <vector>

namespace janus::detail {

thread_local constinit int shared_drop_depth = 0;

namespace {

struct PendingDrop {
    void (*destroy)(void* objects, std::size_t count) noexcept;
    void* objects;
    std::size_t count;
};

// The work list of the outermost `drop_iteratively` on this thread, or null.
thread_local constinit std::vector<PendingDrop>* pending_drops = nullptr;

} // namespace

void drop_iteratively(void (*destroy)(void*, std::size_t) noexcept, void* objects,
                      std::size_t count) noexcept
{
    if (pending_drops != nullptr) {
        try {
            pending_drops->push_back({destroy, objects, count});
        } catch (std::bad_alloc const&) {
            destroy(objects, count); // uses the reserve of the stack instead
        }
        return;
    }
    std::vector<PendingDrop> pending;
    pending_drops = &pending;
    destroy(objects, count);
    while (!pending.empty()) {
        PendingDrop const next = pending.back();
        pending.pop_back();
        next.destroy(next.objects, next.count);
    }
    pending_drops = nullptr;
}

void drop_iteratively(std::shared_ptr<void const> object) noexcept
{
    using Pointer = std::shared_ptr<void const>;
    drop_iteratively([](void* owner, std::size_t) noexcept { delete static_cast<Pointer*>(owner); },
                     new (std::nothrow) Pointer(std::move(object)), 1);
}

} // namespace janus::detail
