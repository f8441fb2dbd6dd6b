#pragma once
// The memory of strings, collections, boxes and closures. It comes from `operator new`, but a
// sample of the blocks is tracked, so that the runtime knows roughly how much each handler keeps
// alive. Allocating panics with P006 if that is too much. Any thread may use these functions, and
// may free any block. See docs/internals/scheduler.md.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>
#include <string>
#include <utility>

namespace janus::detail {

/// Returns a block of `operator new`, or null if the caller must use `allocate_tracked` instead.
void* allocate_untracked(std::size_t size);
/// Returns a block that `free_tracked` frees. Its address is an odd multiple of `alignment`, which
/// must be at least `tracked_bit`.
void* allocate_tracked(std::size_t size, std::size_t alignment);
/// Frees a block of `allocate_tracked`.
void free_tracked(void* block) noexcept;

/// The bit of an address by which `free_value` recognises a tracked block.
inline constexpr std::size_t tracked_bit = 8;

/// Returns a block that is aligned to 8 bytes.
void* allocate_value(std::size_t size);
/// Returns a block with any alignment.
[[gnu::always_inline]] inline void* allocate_value(std::size_t size, std::size_t alignment)
{
    return alignment > tracked_bit ? allocate_tracked(size, alignment) : allocate_value(size);
}
/// Frees a block that `allocate_value` has returned for the same alignment.
[[gnu::always_inline]] inline void free_value(void* block, std::size_t alignment) noexcept
{
    if (alignment > tracked_bit || (reinterpret_cast<std::uintptr_t>(block) & tracked_bit) != 0)
        [[unlikely]] {
        free_tracked(block);
    } else {
        ::operator delete(block);
    }
}

/// A base class of `Self` that makes `new` and `delete` use the memory of values.
template <class Self> struct InValueMemory {
    static void* operator new(std::size_t size) { return allocate_value(size, alignof(Self)); }
    static void operator delete(void* block) noexcept { free_value(block, alignof(Self)); }
};

/// Makes a standard container use the memory of values.
template <class T> struct ValueAllocator {
    using value_type = T;

    ValueAllocator() = default;
    template <class U> ValueAllocator(ValueAllocator<U> const&) noexcept {}

    T* allocate(std::size_t count)
    {
        return static_cast<T*>(allocate_value(count * sizeof(T), alignof(T)));
    }
    void deallocate(T* block, std::size_t) noexcept { free_value(block, alignof(T)); }
    bool operator==(ValueAllocator const&) const noexcept { return true; }
};

/// Works like `std::make_shared`, in the memory of values.
template <class T, class From> std::shared_ptr<T> make_shared_value(From&& from)
{
    return std::allocate_shared<T>(ValueAllocator<T>(), std::forward<From>(from));
}

/// The slow path of `reserve_text`.
void reserve_long_text(std::string& text, std::size_t more);

/// Prepares a temporary text for `more` bytes. Panics with P006 if a value of that size would.
inline void reserve_text(std::string& text, std::size_t more)
{
    constexpr std::size_t long_text = std::size_t{1} << 20; // a shorter text endangers no process
    if (text.size() + more >= long_text) [[unlikely]] {
        reserve_long_text(text, more);
    }
}

} // namespace janus::detail
