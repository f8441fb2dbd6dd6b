#pragma once
// Gets pages of memory from the system with few page faults, and returns those that are unused.

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

namespace janus::detail {

// MemoryRegion is a bump allocator for blocks that are reused and never unmapped.
// Beyond its first MiB it uses 2 MiB pages where available, because a page fault costs as much as a
// hundred messages. It is not thread-safe, so its owner must lock it.
class MemoryRegion {
public:
    // Returns a block aligned to 64 bytes. `size` must be a multiple of 64. Throws std::bad_alloc.
    void* cut(std::size_t size);

private:
    void fetch(std::size_t size);

    char* unused_ = nullptr;
    char* end_ = nullptr;
    std::size_t fetched_ = 0;
    std::vector<void*> pieces_; // keeps the memory reachable for leak checkers
};

// -- prefaulting
// Faults large amounts of memory in with a few system calls, instead of one page fault per 4 KiB.
// Sizes up to 1 MiB are left alone. Any thread may use these functions.

// Reserves a capacity of `size` bytes in the string, and faults its pages in.
void reserve_prefaulted(std::string& bytes, std::size_t size);

// Keeps `size` bytes of this thread's heap ready for small allocations while it exists. Otherwise
// glibc would grow the heap page by page, with a system call each time.
class PrefaultedHeap {
public:
    explicit PrefaultedHeap(std::size_t size);

private:
    std::unique_ptr<char[]> fence_; // keeps malloc from trimming the free memory below it
};

// -- unused memory
// Returns memory that the process no longer uses to the system. Any thread may call these
// functions, which take about 50 ms for a million free blocks.

/// Returns what `malloc` has free, and the pool's blocks that have been free since the last call.
void release_unused_memory();
/// Also returns the blocks that have only just been freed. Threads that allocate may have to wait.
void release_all_free_memory();

} // namespace janus::detail
