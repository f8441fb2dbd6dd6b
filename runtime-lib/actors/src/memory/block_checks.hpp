#pragma once
// Tells the sanitizers when a pooled block is in use, because they see only that the pool's memory
// is allocated. Without a sanitizer these functions do nothing. Any thread may call them.

#include <array>
#include <atomic>
#include <cstddef>
#include <cstring>

#include <janus/detail/memory/memory_pool.hpp>

#if defined(__SANITIZE_ADDRESS__)
#define JANUS_CHECKS_ADDRESSES 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer)
#define JANUS_CHECKS_ADDRESSES 1
#endif
#endif
#ifndef JANUS_CHECKS_ADDRESSES
#define JANUS_CHECKS_ADDRESSES 0
#endif

#if JANUS_CHECKS_ADDRESSES
#include <sanitizer/asan_interface.h>
#endif

namespace janus::detail {

inline constexpr bool checks_addresses = JANUS_CHECKS_ADDRESSES;

// Allows access to a block that leaves the pool.
inline void mark_allocated([[maybe_unused]] void* block, [[maybe_unused]] std::size_t size) noexcept
{
#if JANUS_CHECKS_ADDRESSES
    __asan_unpoison_memory_region(block, size);
#endif
}

// Forbids access to a block that returns to the pool. The block is written first, so that
// AddressSanitizer reports a double free, and ThreadSanitizer an access that races with the free.
inline void mark_freed(void* block, std::size_t size) noexcept
{
    if constexpr (JANUS_SANITIZED) {
        std::memset(block, 0, size);
    }
#if JANUS_CHECKS_ADDRESSES
    __asan_poison_memory_region(block, size);
#endif
}

// Delays the reuse of freed blocks of one size. The pool would otherwise hand out the most recently
// freed block first, which makes a dangling pointer look valid again.
class Quarantine {
public:
    // Takes a block, and returns the block that has waited longest, or null while there is space.
    void* exchange(void* block) noexcept
    {
        std::size_t const at = next_.fetch_add(1, std::memory_order_relaxed) % blocks_.size();
        return blocks_[at].exchange(block, std::memory_order_acq_rel);
    }

private:
    static constexpr std::size_t capacity = 4096; // holds back at most 4 MiB for each size

    std::array<std::atomic<void*>, capacity> blocks_{};
    std::atomic<std::size_t> next_{0};
};

} // namespace janus::detail
