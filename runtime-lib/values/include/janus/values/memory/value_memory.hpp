#pragma once
// Allocates the memory of strings and collections, whose size the program chooses. The blocks come
// from `operator new`, but allocating panics with P006 if a single block is too large for the
// process. Any thread may use these functions, and may free any block.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>
#include <string>
#include <utility>

namespace janus::detail {

/// Sets the memory limit of the process in bytes. One block may then take a third of that limit.
void limit_value_blocks(std::size_t memory_limit) noexcept;
/// Returns that third.
std::size_t max_value_block() noexcept;

/// Returns a block with the default alignment of `operator new`.
void* allocate_value(std::size_t size);
/// Returns a block with any alignment.
void* allocate_value(std::size_t size, std::align_val_t alignment);

/// Returns a block that is aligned to at least `alignment`.
[[gnu::always_inline]] inline void* allocate_value(std::size_t size, std::size_t alignment)
{
    return alignment > __STDCPP_DEFAULT_NEW_ALIGNMENT__
               ? allocate_value(size, std::align_val_t{alignment})
               : allocate_value(size);
}
/// Frees a block that `allocate_value` has returned for the same alignment.
[[gnu::always_inline]] inline void free_value(void* block, std::size_t alignment) noexcept
{
    if (alignment > __STDCPP_DEFAULT_NEW_ALIGNMENT__) {
        ::operator delete(block, std::align_val_t{alignment});
    } else {
        ::operator delete(block);
    }
}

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

/// The slow path of `reserve_text`.
void reserve_long_text(std::string& text, std::size_t more);

/// Reserves `more` bytes in a temporary string that is getting long. Panics with P006 if a value of
/// that size would be refused.
inline void reserve_text(std::string& text, std::size_t more)
{
    constexpr std::size_t long_text = std::size_t{1} << 20; // a shorter text endangers no process
    if (text.size() + more >= long_text) [[unlikely]] {
        reserve_long_text(text, more);
    }
}

} // namespace janus::detail
