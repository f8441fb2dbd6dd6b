#pragma once
// Counts the bytes that the program allocates. The operators are weak, because they cannot be
// inline and several source files include this header.

#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <new>

inline std::atomic<std::size_t> bytes_so_far{0};

inline std::int64_t allocated_bytes()
{
    return static_cast<std::int64_t>(bytes_so_far.load());
}

// clang's AddressSanitizer has weak operators too, and the linker takes those.
extern "C" [[gnu::weak]] int __sanitizer_install_malloc_and_free_hooks(
    void (*on_malloc)(void const volatile*, std::size_t), void (*on_free)(void const volatile*));

inline bool const has_sanitizer_hooks =
    __sanitizer_install_malloc_and_free_hooks &&
    __sanitizer_install_malloc_and_free_hooks(
        [](void const volatile*, std::size_t size) { bytes_so_far += size; },
        [](void const volatile*) {});

[[gnu::weak]] void* operator new(std::size_t size, std::nothrow_t const&) noexcept
{
    bytes_so_far += size;
    return std::malloc(size);
}

[[gnu::weak]] void* operator new(std::size_t size)
{
    void* const memory = operator new(size, std::nothrow);
    return memory ? memory : throw std::bad_alloc();
}

[[gnu::weak]] void operator delete(void* memory) noexcept
{
    std::free(memory);
}

[[gnu::weak]] void operator delete(void* memory, std::size_t) noexcept
{
    std::free(memory);
}
