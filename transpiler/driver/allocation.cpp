// The memory allocator of janusc. The compiler allocates millions of small nodes on one thread.
// malloc would try to coalesce each freed node with its neighbours, which costs more than all other
// work on a small node. Small blocks are therefore cut from slabs, each of which holds blocks of
// one size. A slab goes back to malloc when all its blocks are free, so that a language server that
// runs for days can use the memory for any other size.

#include "platform/platform.hpp"

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <new>

namespace {

struct Slab;

// Every block is preceded by the address of its slab, which is null if the block comes directly
// from malloc. A block of size class k holds 16 k + 8 bytes.
constexpr std::size_t header_size = sizeof(Slab*);
// On macOS for ARM, `new` promises more than the alignment of std::max_align_t.
constexpr std::size_t alignment = __STDCPP_DEFAULT_NEW_ALIGNMENT__;
static_assert(alignment == 2 * header_size);
constexpr std::size_t size_class_count = 64;
constexpr std::size_t slab_size = std::size_t{32} << 10;
// Huge pages are requested only above this heap size, because a small compilation would pay for
// clearing memory that it never touches.
constexpr std::size_t huge_page_threshold = std::size_t{4} << 20;

struct FreeBlock {
    FreeBlock* next;
};

struct alignas(alignment) Slab {
    FreeBlock* free = nullptr;
    char* unused = nullptr; // the start of the part that was never used
    std::size_t size_class = 0;
    std::size_t live_blocks = 0;
    // The neighbours in the list of the slabs that may have a free block.
    Slab* previous = nullptr;
    Slab* next = nullptr;
    bool is_listed = false;
};

// Only the thread that allocates first uses slabs. The other threads use malloc, and leave the
// blocks of slabs that they free to the first thread.
enum class Role : std::uint8_t { undecided, uses_slabs, uses_malloc };
thread_local Role role = Role::undecided;
std::atomic<bool> has_first_thread = false;
std::atomic<FreeBlock*> freed_by_others = nullptr;
std::array<Slab*, size_class_count> open_slabs{};
std::size_t fetched_bytes = 0;

Slab*& slab_of(void* block)
{
    return *reinterpret_cast<Slab**>(static_cast<char*>(block) - header_size);
}

char* from_malloc(std::size_t size)
{
    char* const made = static_cast<char*>(std::malloc(size));
    if (made == nullptr) {
        throw std::bad_alloc();
    }
    if (role == Role::uses_slabs && (fetched_bytes += size) > huge_page_threshold) {
        janus::platform::prefer_huge_pages(made);
    }
    return made;
}

void* make_without_slab(std::size_t size)
{
    if (size > SIZE_MAX - alignment) {
        throw std::bad_alloc();
    }
    void* const block = from_malloc(size + alignment) + alignment;
    slab_of(block) = nullptr;
    return block;
}

void add_to_list(Slab& slab)
{
    slab.previous = nullptr;
    slab.next = open_slabs[slab.size_class];
    if (slab.next != nullptr) {
        slab.next->previous = &slab;
    }
    open_slabs[slab.size_class] = &slab;
    slab.is_listed = true;
}

void remove_from_list(Slab& slab)
{
    (slab.previous != nullptr ? slab.previous->next : open_slabs[slab.size_class]) = slab.next;
    if (slab.next != nullptr) {
        slab.next->previous = slab.previous;
    }
    slab.is_listed = false;
}

void return_to_slab(void* block)
{
    Slab& slab = *slab_of(block);
    slab.free = new (block) FreeBlock{slab.free};
    if (!slab.is_listed) {
        add_to_list(slab);
    }
    // The last slab of a size stays, so that one block in a loop does not cost a slab each time.
    if (--slab.live_blocks == 0 && (slab.previous != nullptr || slab.next != nullptr)) {
        remove_from_list(slab);
        std::free(&slab);
    }
}

void add_slab(std::size_t size_class)
{
    for (FreeBlock* block = freed_by_others.exchange(nullptr); block != nullptr;) {
        FreeBlock* const next = block->next;
        return_to_slab(block);
        block = next;
    }
    char* const memory = from_malloc(slab_size);
    Slab& slab = *new (memory) Slab;
    slab.unused = memory + sizeof(Slab) + alignment - header_size; // so that blocks are aligned
    slab.size_class = size_class;
    add_to_list(slab);
}

void* take_from_slab(std::size_t size_class)
{
    std::size_t const stride = (size_class + 1) * alignment;
    for (;;) {
        Slab* const slab = open_slabs[size_class];
        if (slab == nullptr) {
            add_slab(size_class);
        } else if (FreeBlock* const block = slab->free) {
            slab->free = block->next;
            ++slab->live_blocks;
            return block;
        } else if (static_cast<std::size_t>(slab->unused - reinterpret_cast<char*>(slab)) +
                       stride <=
                   slab_size) {
            void* const fresh = slab->unused + header_size;
            slab->unused += stride;
            ++slab->live_blocks;
            slab_of(fresh) = slab;
            return fresh;
        } else {
            remove_from_list(*slab);
        }
    }
}

} // namespace

void* operator new(std::size_t size)
{
    if (role == Role::undecided) {
        role = has_first_thread.exchange(true) ? Role::uses_malloc : Role::uses_slabs;
        janus::platform::grow_heap_in_large_steps();
    }
    if (role != Role::uses_slabs || size > size_class_count * alignment - header_size) {
        return make_without_slab(size);
    }
    return take_from_slab((size + header_size - 1) / alignment);
}

void operator delete(void* block) noexcept
{
    if (block == nullptr) {
        return;
    }
    if (slab_of(block) == nullptr) {
        std::free(static_cast<char*>(block) - alignment);
    } else if (role == Role::uses_slabs) {
        return_to_slab(block);
    } else {
        auto* const freed = new (block) FreeBlock{freed_by_others.load()};
        while (!freed_by_others.compare_exchange_weak(freed->next, freed)) {
        }
    }
}

void operator delete(void* block, std::size_t) noexcept
{
    operator delete(block);
}
