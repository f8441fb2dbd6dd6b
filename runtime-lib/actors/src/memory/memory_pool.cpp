// The pool of small blocks. Each thread allocates from magazines of its own without a lock, and
// exchanges full and empty magazines at a shared depot, which also returns unused pages.

#include <janus/detail/memory/memory_pool.hpp>

#include <array>
#include <map>
#include <new>
#include <utility>

#include <unistd.h>

#include "memory/block_checks.hpp"
#include "memory/pages.hpp"
#include "platform/platform.hpp"
#include "platform/prefetch.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

namespace {

// Free blocks are kept in magazines, which are arrays of pointers (Bonwick and Adams, "Magazines
// and Vmem", 2001). Unlike a linked list, an array avoids reading a block that another core used
// last, and allows the next blocks to be prefetched. Threads exchange whole magazines, so a
// producer and a consumer synchronise only once per `magazine_size` blocks.
constexpr std::size_t magazine_size = 128;
constexpr std::size_t ahead = 8; // an allocation prefetches the block this many slots further on

struct Magazine {
    Magazine* next = nullptr; // in the depot
    std::size_t count = 0;    // stale while this is a thread's active magazine

    // The first `ahead` slots stay null, so that prefetching stays in bounds
    std::array<void*, ahead + magazine_size> slots{};

    void** bottom() noexcept { return slots.data() + ahead; }
    void** limit() noexcept { return slots.data() + slots.size(); }
};

// One thread's blocks of one size.
struct Stock {
    void** top; // `top`, `bottom` and `limit` point into the active magazine
    void** bottom;
    void** limit;
    Magazine* active;
    Magazine* spare; // full or empty

    void load(Magazine* magazine) noexcept
    {
        active = magazine;
        bottom = magazine->bottom();
        limit = magazine->limit();
        top = bottom + magazine->count;
    }
    void unload() noexcept
    {
        if (active != nullptr) {
            active->count = static_cast<std::size_t>(top - bottom);
        }
    }
};

// One thread's blocks of all sizes. They fill whole cache lines, which no other thread writes.
struct alignas(64) Stocks {
    std::array<Stock, block_class_count> by_size{};
    Stocks* next = nullptr; // in the depot
};

// Returns the pages to the system that hold only blocks of these magazines. A free block has no
// content, so it stays in its magazine, and its page comes back when the block is next written.
void discard_free_pages(Magazine* magazines, std::size_t block_size)
{
    auto const page_size = static_cast<std::uintptr_t>(::sysconf(_SC_PAGESIZE));
    std::map<std::uintptr_t, std::size_t> free_bytes; // by the address of a page
    for (Magazine* magazine = magazines; magazine != nullptr; magazine = magazine->next) {
        for (std::size_t i = 0; i < magazine->count; ++i) {
            auto const block = reinterpret_cast<std::uintptr_t>(magazine->bottom()[i]);
            std::uintptr_t const page = block - block % page_size;
            std::size_t const on_page = std::min<std::size_t>(block_size, page + page_size - block);
            free_bytes[page] += on_page;
            if (on_page < block_size) {
                free_bytes[page + page_size] += block_size - on_page;
            }
        }
    }
    std::erase_if(free_bytes, [&](auto const& page) { return page.second < page_size; });
    for (auto page = free_bytes.begin(); page != free_bytes.end();) {
        std::uintptr_t const first = page->first;
        std::size_t size = 0;
        for (; page != free_bytes.end() && page->first == first + size; ++page) {
            size += page_size;
        }
        platform::discard_pages(reinterpret_cast<void*>(first), size);
    }
}

// Holds the magazines that no thread is using, and cuts new blocks. Any thread may use it.
class Depot {
public:
    // Returns a magazine with at least one block.
    Magazine* take_filled(std::size_t index)
    {
        Shelves& shelves = shelves_[index];
        if (LockGuard const guard(lock_); shelves.recent != nullptr || shelves.aged != nullptr) {
            return pop(shelves.recent != nullptr ? shelves.recent : shelves.aged);
        }
        LockGuard const discarded_guard(shelves.discarded_lock);
        LockGuard const guard(lock_);
        return shelves.discarded != nullptr ? pop(shelves.discarded) : carve(index);
    }
    // Discards the pages of the `aged` magazines, and makes the `recent` magazines the `aged` ones.
    void discard_aged(std::size_t index)
    {
        Shelves& shelves = shelves_[index];
        LockGuard const discarded_guard(shelves.discarded_lock);
        Magazine* aged = nullptr;
        {
            LockGuard const guard(lock_);
            aged = std::exchange(shelves.aged, std::exchange(shelves.recent, nullptr));
        }
        std::size_t count = 0;
        for (; Magazine* const magazine = pop(aged); ++count) {
            magazine->next = std::exchange(shelves.discarded, magazine);
        }
        // A page may also hold blocks of earlier calls, so all discarded magazines are visited.
        // That is not worth doing for only a few new ones.
        constexpr std::size_t min_magazines = 8;
        if (count >= min_magazines && !JANUS_SANITIZED) {
            discard_free_pages(shelves.discarded, (index + 1) * block_class_size);
        }
    }
    Magazine* take_empty()
    {
        LockGuard guard(lock_);
        return new_empty();
    }
    void give(std::size_t index, Magazine* magazine)
    {
        LockGuard guard(lock_);
        Magazine*& list = magazine->count == 0 ? empty_ : shelves_[index].recent;
        magazine->next = std::exchange(list, magazine);
    }
    // Returns stocks without magazines.
    Stocks* take_stocks()
    {
        LockGuard guard(lock_);
        Stocks* const unused = pop(unused_stocks_);
        return unused != nullptr ? unused : ::new (bookkeeping_.cut(sizeof(Stocks))) Stocks;
    }
    void give(Stocks* stocks)
    {
        LockGuard guard(lock_);
        stocks->next = std::exchange(unused_stocks_, stocks);
    }

private:
    // The filled magazines of one size, by how many calls of `discard_aged` they have outlasted.
    struct Shelves {
        Magazine* recent = nullptr;
        Magazine* aged = nullptr;
        Magazine* discarded = nullptr;
        Lock discarded_lock; // guards `discarded`, and is taken before `lock_`
    };

    template <class Item> static Item* pop(Item*& list) noexcept
    {
        return list == nullptr ? nullptr : std::exchange(list, list->next);
    }
    Magazine* new_empty()
    {
        constexpr std::size_t size = (sizeof(Magazine) + 63) / 64 * 64;
        Magazine* const empty = pop(empty_);
        return empty != nullptr ? empty : ::new (bookkeeping_.cut(size)) Magazine;
    }
    Magazine* carve(std::size_t index)
    {
        Magazine* const magazine = new_empty();
        std::size_t const size = (index + 1) * block_class_size;
        auto* slab =
            checks_addresses ? nullptr : static_cast<char*>(blocks_.cut(size * magazine_size));
        for (std::size_t i = 0; i < magazine_size; ++i) {
            // AddressSanitizer finds overruns and leaks only of separate allocations.
            magazine->bottom()[magazine_size - 1 - i] =
                checks_addresses ? ::operator new(size) : slab + i* size;
        }
        magazine->count = magazine_size;
        return magazine;
    }

    Lock lock_;
    std::array<Shelves, block_class_count> shelves_{};
    Magazine* empty_ = nullptr;
    Stocks* unused_stocks_ = nullptr;
    MemoryRegion blocks_;
    MemoryRegion bookkeeping_; // is apart from the blocks, so that it pins none of their pages
};

// The depot is never destroyed, because blocks may outlive every thread.
Depot& depot()
{
    static Depot* const instance = new Depot;
    return *instance;
}

// Stocks are too large for the thread-local storage of a plug-in. A thread starts with `no_stocks`,
// which is never written. It looks both empty and full, so the fast paths need no test for null.
constinit Stocks no_stocks;
thread_local constinit Stocks* thread_stocks = &no_stocks;

// Returns the blocks of an exiting thread to the depot.
struct ReturnAtExit {
    ~ReturnAtExit()
    {
        if (thread_stocks == &no_stocks) {
            return;
        }
        for (std::size_t index = 0; index < block_class_count; ++index) {
            Stock& stock = thread_stocks->by_size[index];
            stock.unload();
            for (Magazine* magazine : {stock.active, stock.spare}) {
                if (magazine != nullptr) {
                    depot().give(index, magazine);
                }
            }
            stock = Stock{};
        }
        depot().give(std::exchange(thread_stocks, &no_stocks));
    }
    void touch() {}
};

thread_local ReturnAtExit return_at_exit;

// Returns a stock that the calling thread may change.
Stock& own_stock(std::size_t index)
{
    if (thread_stocks == &no_stocks) {
        return_at_exit.touch();
        thread_stocks = depot().take_stocks();
    }
    return thread_stocks->by_size[index];
}

// Returns the block in a slot that has just been popped from a magazine.
[[gnu::always_inline]] inline void* hand_out(void*& slot, std::size_t index) noexcept
{
    mark_allocated(slot, (index + 1) * block_class_size);
    // A pointer that stayed in the magazine would hide a leak of the block.
    return checks_addresses ? std::exchange(slot, nullptr) : slot;
}

// Both slow paths make the active magazine the spare, and use the old spare or exchange it at the
// depot. They also finish the operation, so that the fast path can tail-call them and needs no
// stack frame.
[[gnu::noinline]] void* refill_and_take(std::size_t index)
{
    Stock& stock = own_stock(index);
    stock.unload();
    Magazine* next = std::exchange(stock.spare, stock.active);
    if (next == nullptr || next->count == 0) {
        if (next != nullptr) {
            depot().give(index, next);
        }
        next = depot().take_filled(index);
    }
    stock.load(next);
    return hand_out(*--stock.top, index);
}

[[gnu::noinline]] void spill_and_put(std::size_t index, void* block)
{
    Stock& stock = own_stock(index);
    stock.unload();
    Magazine* next = std::exchange(stock.spare, stock.active);
    if (next == nullptr || next->count != 0) {
        if (next != nullptr) {
            depot().give(index, next);
        }
        next = depot().take_empty();
    }
    stock.load(next);
    *stock.top++ = block;
}

} // namespace

void* allocate_small(std::size_t index)
{
    Stock& stock = thread_stocks->by_size[index];
    if (stock.top == stock.bottom) [[unlikely]] {
        return refill_and_take(index);
    }
    void** const taken = --stock.top;
    prefetch_for_write(taken[-static_cast<std::ptrdiff_t>(ahead)]);
    return hand_out(*taken, index);
}

void free_small(void* block, std::size_t index) noexcept
{
    mark_freed(block, (index + 1) * block_class_size);
#if JANUS_CHECKS_ADDRESSES
    static constinit std::array<Quarantine, block_class_count> quarantines{};
    block = quarantines[index].exchange(block);
    if (block == nullptr) {
        return;
    }
#endif
    Stock& stock = thread_stocks->by_size[index];
    if (stock.top == stock.limit) [[unlikely]] {
        spill_and_put(index, block);
        return;
    }
    *stock.top++ = block;
}

void release_unused_memory()
{
    for (std::size_t index = 0; index < block_class_count; ++index) {
        depot().discard_aged(index);
    }
    platform::release_free_memory();
}

void release_all_free_memory()
{
    for (std::size_t index = 0; index < block_class_count; ++index) {
        depot().discard_aged(index);
    }
    release_unused_memory();
}

void* allocate_large(std::size_t size)
{
    return ::operator new(size);
}

void free_large(void* block) noexcept
{
    ::operator delete(block);
}

} // namespace janus::detail
