#pragma once
// MemoryRegion is a bump allocator for blocks that are reused and never unmapped.
// Beyond its first MiB it uses 2 MiB pages where available, because a page fault costs as much as a
// hundred messages. It is not thread-safe, so its owner must lock it.

#include <cstddef>
#include <vector>

namespace janus::detail {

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

} // namespace janus::detail
