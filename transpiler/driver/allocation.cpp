// The memory allocator of janusc. The compiler allocates millions of small nodes on one thread and
// exits soon, so freed blocks simply go on a free list for their size. malloc would try to coalesce
// them with their neighbours, which costs more than all other work on a small node.

#include "platform/platform.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <new>

namespace {

// Every block is preceded by the number of its free list. A block of list k holds 16 k + 8 bytes.
using ListNumber = std::size_t;
constexpr std::size_t header_size = sizeof(ListNumber);
// On macOS for ARM, `new` promises more than the alignment of std::max_align_t.
constexpr std::size_t alignment = __STDCPP_DEFAULT_NEW_ALIGNMENT__;
static_assert(alignment == 2 * header_size);
constexpr ListNumber list_count = 64;
constexpr ListNumber large = list_count; // marks a block that comes directly from malloc
constexpr std::size_t slab_size = std::size_t{256} << 10;
// Huge pages are requested only above this heap size, because a small compilation would pay for
// clearing memory that it never touches.
constexpr std::size_t huge_page_threshold = std::size_t{4} << 20;

struct FreeBlock {
    FreeBlock* next;
};

struct Lists {
    std::array<FreeBlock*, list_count> free{};
    char* unused = nullptr; // the start of the unused part of the newest slab
    char* slab_end = nullptr;
    std::size_t fetched = 0; // total bytes obtained from malloc
};
thread_local Lists lists;

ListNumber& list_of(void* block)
{
    return *reinterpret_cast<ListNumber*>(static_cast<char*>(block) - header_size);
}

void* from_malloc(std::size_t size)
{
    if (lists.fetched == 0) {
        janus::platform::grow_heap_in_large_steps();
    }
    char* const made = static_cast<char*>(std::malloc(size));
    if (made == nullptr) {
        throw std::bad_alloc();
    }
    lists.fetched += size;
    if (lists.fetched > huge_page_threshold) {
        janus::platform::prefer_huge_pages(made);
    }
    return made;
}

void* make_large(std::size_t size)
{
    if (size > SIZE_MAX - alignment) {
        throw std::bad_alloc();
    }
    void* const block = static_cast<char*>(from_malloc(size + alignment)) + alignment;
    list_of(block) = large;
    return block;
}

void* cut_from_slab(ListNumber list)
{
    std::size_t const size = header_size + list * alignment + header_size;
    if (static_cast<std::size_t>(lists.slab_end - lists.unused) < size) {
        char* const slab = static_cast<char*>(from_malloc(slab_size));
        lists.unused = slab + alignment - header_size; // so that blocks are aligned
        lists.slab_end = slab + slab_size;
    }
    void* const block = lists.unused + header_size;
    lists.unused += size;
    list_of(block) = list;
    return block;
}

} // namespace

void* operator new(std::size_t size)
{
    ListNumber const list = (size + header_size - 1) / alignment;
    if (list >= list_count) {
        return make_large(size);
    }
    FreeBlock* const known = lists.free[list];
    if (known == nullptr) {
        return cut_from_slab(list);
    }
    lists.free[list] = known->next;
    return known;
}

void operator delete(void* block) noexcept
{
    if (block == nullptr) {
        return;
    }
    ListNumber const list = list_of(block);
    if (list == large) {
        return std::free(static_cast<char*>(block) - alignment);
    }
    auto* const known = static_cast<FreeBlock*>(block);
    known->next = lists.free[list];
    lists.free[list] = known;
}

void operator delete(void* block, std::size_t) noexcept
{
    operator delete(block);
}
