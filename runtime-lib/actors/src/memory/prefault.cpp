#include "memory/prefault.hpp"

#include <algorithm>
#include <new>
#include <vector>

#include "platform/platform.hpp"

namespace janus::detail {

namespace {

constexpr std::size_t min_prefaulted = std::size_t{1} << 20;

} // namespace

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
