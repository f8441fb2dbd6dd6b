// Stable blocks that are too large for the pool's magazines. Freed blocks wait in one list for each
// size class, so a class keeps as many blocks as were ever in use at the same time.
#include <janus/detail/memory/memory_pool.hpp>

#include <array>
#include <bit>
#include <limits>
#include <utility>

#include "memory/block_checks.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

namespace {

// Precedes each block, so that linking a freed block does not write to memory that is still read.
struct alignas(block_alignment) StableBlockLink {
    StableBlockLink* next = nullptr;
};

struct StableBlockList {
    Lock lock;
    StableBlockLink* first = nullptr;
};

// There are four classes between two powers of two, so less than a fifth of a block is unused.
constexpr std::size_t classes_per_doubling = 4;

constinit std::array<StableBlockList,
                     classes_per_doubling * std::numeric_limits<std::size_t>::digits>
    stable_block_lists{};

struct StableBlockClass {
    StableBlockList& freed;
    std::size_t capacity;
};

StableBlockClass stable_class_of(std::size_t size) noexcept
{
    std::size_t const step = std::bit_floor(size - 1) / classes_per_doubling;
    std::size_t const whole_steps = (size - 1) / step;
    auto const doublings = static_cast<std::size_t>(std::countr_zero(step));
    return {stable_block_lists[doublings * classes_per_doubling + whole_steps],
            (whole_steps + 1) * step};
}

} // namespace

void* allocate_large_stable(std::size_t size)
{
    auto const [freed, capacity] = stable_class_of(size);
    StableBlockLink* link = nullptr;
    if (LockGuard const guard(freed.lock); freed.first != nullptr) {
        link = std::exchange(freed.first, freed.first->next);
    }
    if (link == nullptr) {
        link = ::new (::operator new(sizeof(StableBlockLink) + capacity)) StableBlockLink;
    }
    mark_allocated(link + 1, size);
    return link + 1;
}

void free_large_stable(void* block, std::size_t size) noexcept
{
    mark_freed(block, size);
    StableBlockLink* const link = static_cast<StableBlockLink*>(block) - 1;
    StableBlockList& freed = stable_class_of(size).freed;
    LockGuard const guard(freed.lock);
    link->next = std::exchange(freed.first, link);
}

} // namespace janus::detail
