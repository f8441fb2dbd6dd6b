#pragma once
// Gets much memory from the system in a few calls, in place of a page fault for each 4 KiB. Nothing
// is done for less than a megabyte. Any thread.

#include <cstddef>
#include <memory>
#include <string>

namespace janus::detail {

void reserve_prefaulted(std::string& bytes, std::size_t size);

// While it lives, the heap of this thread has so many bytes ready for small blocks. Else glibc
// would grow it page by page, each time with a system call.
class PrefaultedHeap {
public:
    explicit PrefaultedHeap(std::size_t size);

private:
    std::unique_ptr<char[]> fence_; // what is free below it is not given back
};

} // namespace janus::detail
