// Allocates, shares and destroys the storage of values.

#include <algorithm>
#include <atomic>
#include <new>
#include <vector>

#include <fmt/format.h>

#include <janus/values/collections/shared_array.hpp>
#include <janus/values/light_utilities.hpp>
#include <janus/values/memory/deep_drop.hpp>
#include <janus/values/memory/value_memory.hpp>
#include <janus/values/panic.hpp>

namespace janus::detail {

namespace {

// No larger block can exist, and sums of smaller sizes do not overflow.
constexpr std::size_t max_possible_block = PTRDIFF_MAX / 256;

constinit std::atomic<std::size_t> max_block_size{max_possible_block};

[[noreturn, gnu::noinline]] void refuse_block(std::size_t size)
{
    if (size > max_possible_block) {
        throw std::bad_alloc();
    }
    panic("P006",
          fmt::format("out of memory: a value needs {} MiB, and its limit is {} MiB, which is a "
                      "third of the memory; see --memory-limit-mb",
                      ((size - 1) >> 20) + 1, max_block_size.load() >> 20),
          std::source_location());
}

void check_block(std::size_t size)
{
    if (size > max_block_size.load(std::memory_order_relaxed)) [[unlikely]] {
        refuse_block(size);
    }
}

} // namespace

// A collection that doubles holds its old block too, so it takes at most half of the memory.
void limit_value_blocks(std::size_t memory_limit) noexcept
{
    max_block_size.store(std::min(memory_limit / 3, max_possible_block));
}

std::size_t max_value_block() noexcept
{
    return max_block_size.load(std::memory_order_relaxed);
}

void* allocate_value(std::size_t size)
{
    check_block(size);
    return ::operator new(size);
}

void* allocate_value(std::size_t size, std::align_val_t alignment)
{
    check_block(size);
    return ::operator new(size, alignment);
}

void reserve_long_text(std::string& text, std::size_t more)
{
    check_block(more); // so that the sum cannot overflow
    // The margin is for the text that is appended without a call, such as numbers and escapes.
    std::size_t const needed = text.size() + more + text.size() / 8;
    if (needed > text.capacity()) {
        check_block(text.size() + more);
        text.reserve(std::max(needed, 2 * text.capacity()));
    }
}

std::shared_ptr<void> share_object(void* object, void (*destroy)(void* object))
{
    return {object, destroy};
}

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

// -- destroying deeply nested values without recursion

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
