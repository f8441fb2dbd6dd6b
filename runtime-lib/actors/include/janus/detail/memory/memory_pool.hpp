#pragma once
// The allocator for coroutine frames, envelopes and actor bodies. Blocks of up to 1 KiB come from
// per-thread free lists in size classes of 32 bytes, and larger blocks from operator new. Any
// thread may free a block. Pooled memory is never unmapped, so that a reader that loses a race can
// still read it.

#include <cstddef>
#include <new>

#include <janus/values/arithmetic/integer_types.hpp>

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define JANUS_SANITIZED 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#define JANUS_SANITIZED 1
#endif
#endif
#ifndef JANUS_SANITIZED
#define JANUS_SANITIZED 0
#endif

namespace janus::detail {

inline constexpr std::size_t block_class_size = 32;
inline constexpr std::size_t block_class_count = 32;
inline constexpr std::size_t largest_block = block_class_size * block_class_count;

/// The alignment of every block, and therefore the largest that a local variable of a coroutine or
/// a message may need. Compilers do not tell an allocator how a frame must be aligned.
inline constexpr std::size_t block_alignment = 16;
// Large blocks come from operator new. i128 has the strictest alignment of the Janus types.
static_assert(__STDCPP_DEFAULT_NEW_ALIGNMENT__ >= block_alignment);
static_assert(block_class_size % block_alignment == 0 && alignof(i128) <= block_alignment);

// Allocates a block of `(index + 1) * block_class_size` bytes.
void* allocate_small(std::size_t index);
void free_small(void* block, std::size_t index) noexcept;
void* allocate_large(std::size_t size);
void free_large(void* block) noexcept;
// `size` must exceed `largest_block`.
void* allocate_large_stable(std::size_t size);
void free_large_stable(void* block, std::size_t size) noexcept;

// Throws std::bad_alloc. It is inline so that the size class is computed at compile time.
inline void* allocate_block(std::size_t size)
{
    if (size > largest_block || size == 0) {
        return allocate_large(size);
    }
    return allocate_small((size - 1) / block_class_size);
}

// `size` must be the size with which the block was allocated.
inline void free_block(void* block, std::size_t size) noexcept
{
    if (size > largest_block || size == 0) {
        free_large(block);
    } else {
        free_small(block, (size - 1) / block_class_size);
    }
}

// Allocates a block of any size above 0 whose memory stays readable after it has been freed.
inline void* allocate_stable_block(std::size_t size)
{
    return size > largest_block ? allocate_large_stable(size) : allocate_block(size);
}

inline void free_stable_block(void* block, std::size_t size) noexcept
{
    if (size > largest_block) {
        free_large_stable(block, size);
    } else {
        free_block(block, size);
    }
}

// A base class that makes `new` and `delete` use the pool.
struct Pooled {
    static void* operator new(std::size_t size) { return allocate_block(size); }
    static void operator delete(void* block, std::size_t size) noexcept { free_block(block, size); }

    // Objects that need more than `block_alignment` bypass the pool.
    static void* operator new(std::size_t size, std::align_val_t alignment)
    {
        return ::operator new(size, alignment);
    }
    static void operator delete(void* block, std::size_t, std::align_val_t alignment) noexcept
    {
        ::operator delete(block, alignment);
    }
};

} // namespace janus::detail
