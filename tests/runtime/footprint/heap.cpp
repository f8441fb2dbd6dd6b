#include "heap.hpp"

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <new>

#include <janus/detail/memory/memory_pool.hpp>

namespace footprint {

namespace {

std::atomic<std::int64_t> held_bytes{0};
std::atomic<std::int64_t> peak_bytes{0};

} // namespace

bool is_heap_counted()
{
    return !JANUS_SANITIZED;
}

std::int64_t heap_bytes()
{
    return held_bytes;
}

std::int64_t take_heap_peak()
{
    return peak_bytes.exchange(held_bytes);
}

} // namespace footprint

#if !JANUS_SANITIZED

namespace {

// Each block follows its size.
constexpr std::size_t header_bytes = alignof(std::max_align_t);

} // namespace

[[gnu::noinline]] void* operator new(std::size_t size)
{
    auto* const header = static_cast<std::int64_t*>(std::malloc(header_bytes + size));
    if (header == nullptr) {
        throw std::bad_alloc();
    }
    *header = static_cast<std::int64_t>(size);
    std::int64_t const held = footprint::held_bytes += *header;
    for (std::int64_t peak = footprint::peak_bytes;
         peak < held && !footprint::peak_bytes.compare_exchange_weak(peak, held);) {
    }
    return header + header_bytes / sizeof *header;
}

[[gnu::noinline]] void operator delete(void* block) noexcept
{
    if (block != nullptr) {
        auto* const header =
            static_cast<std::int64_t*>(block) - header_bytes / sizeof(std::int64_t);
        footprint::held_bytes -= *header;
        std::free(header);
    }
}

[[gnu::noinline]] void operator delete(void* block, std::size_t) noexcept
{
    operator delete(block);
}

#endif
