#pragma once
// Faults large amounts of memory in with a few system calls, instead of one page fault per 4 KiB.
// Sizes up to 1 MiB are left alone. Any thread may use these functions.

#include <cstddef>
#include <memory>
#include <string>

namespace janus::detail {

void reserve_prefaulted(std::string& bytes, std::size_t size);

// Keeps `size` bytes of this thread's heap ready for small allocations while it exists. Otherwise
// glibc would grow the heap page by page, with a system call each time.
class PrefaultedHeap {
public:
    explicit PrefaultedHeap(std::size_t size);

private:
    std::unique_ptr<char[]> fence_; // keeps malloc from trimming the free memory below it
};

} // namespace janus::detail
