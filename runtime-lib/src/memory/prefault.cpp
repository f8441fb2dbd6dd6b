#include "memory/prefault.hpp"

#include <algorithm>
#include <new>
#include <vector>

#include "platform/platform.hpp"

namespace janus::detail {

namespace {

constexpr std::size_t much = std::size_t{1} << 20;

} // namespace

void reserve_prefaulted(std::string& bytes, std::size_t size)
{
    if (size > bytes.capacity() && size > much) {
        bytes.reserve(size);
        platform::prefault(bytes.data(), size);
    }
}

PrefaultedHeap::PrefaultedHeap(std::size_t size)
{
    constexpr std::size_t block = std::size_t{120} << 10; // a larger one is mapped by itself
    constexpr std::size_t most = 128 * much;              // they may be of no use
    if (size <= much) {
        return;
    }
    std::vector<std::unique_ptr<char[]>> blocks(std::min(size, most) / block);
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
