// Implements MemoryRegion and the prefaulting. memory_pool.cpp releases the unused memory.

#include "memory/pages.hpp"

#include <algorithm>
#include <new>

#include "platform/platform.hpp"

namespace janus::detail {

namespace {

// A region takes small pieces until it has `small_total` bytes, and then pieces of huge pages.
constexpr std::size_t small_piece = std::size_t{64} << 10;
constexpr std::size_t small_total = std::size_t{1} << 20;
constexpr std::size_t large_piece = 2 * platform::huge_page;

constexpr std::size_t min_prefaulted = std::size_t{1} << 20;

} // namespace

void* MemoryRegion::cut(std::size_t size)
{
    if (static_cast<std::size_t>(end_ - unused_) < size) {
        fetch(size);
    }
    void* const block = unused_;
    unused_ += size;
    return block;
}

void MemoryRegion::fetch(std::size_t size)
{
    pieces_.reserve(pieces_.size() + 1);
    bool const small = fetched_ < small_total;
    std::size_t const length = std::max(size, small ? small_piece : large_piece);
    std::align_val_t const alignment{small ? 64 : platform::huge_page};
    void* const piece = ::operator new(length, alignment);
    pieces_.push_back(piece);
    if (!small) {
        platform::prefer_huge_pages(piece, length);
    }
    fetched_ += length;
    unused_ = static_cast<char*>(piece);
    end_ = unused_ + length;
}

void reserve_prefaulted(std::string& bytes, std::size_t size)
{
    if (size > bytes.capacity() && size > min_prefaulted) {
        bytes.reserve(size);
        platform::prefault(bytes.data(), size);
    }
}

PrefaultedHeap::PrefaultedHeap(std::size_t size)
{
    constexpr std::size_t block = std::size_t{120} << 10; // malloc would mmap a larger block
    constexpr std::size_t max_prefaulted =
        128 * min_prefaulted; // capped because the memory may go unused
    if (size <= min_prefaulted) {
        return;
    }
    std::vector<std::unique_ptr<char[]>> blocks(std::min(size, max_prefaulted) / block);
    for (auto& one : blocks) {
        one.reset(new (std::nothrow) char[block]);
        if (one == nullptr) {
            return;
        }
        platform::prefault(one.get(), block);
    }
    fence_ = std::move(blocks.back());
}

} // namespace janus::detail
