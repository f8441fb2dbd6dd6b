#pragma once
// Turns a recursion that is too deep into the panic P008, before the thread's stack overflows. Any
// thread may use these functions, including threads that Janus has not started.

#include <array>
#include <cstddef>
#include <cstdint>
#include <source_location>

namespace janus {

namespace detail {

/// A frame at or above this address needs no further test. The initial value is the highest
/// address, so that a thread's first check looks up the bounds of its stack.
[[gnu::tls_model("initial-exec")]] extern thread_local constinit std::uintptr_t stack_threshold;

/// The slow path of `is_stack_low`.
[[gnu::cold]] bool is_past_stack_limit() noexcept;

/// Returns whether the calling thread has used all of the stack that a recursion may use.
[[gnu::always_inline]] inline bool is_stack_low() noexcept
{
    // The address of a local variable would not do, because AddressSanitizer moves it to the heap.
    return reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0)) < stack_threshold &&
           is_past_stack_limit();
}

[[noreturn, gnu::cold]] void panic_deep_recursion(std::source_location where);
[[noreturn, gnu::cold]] void panic_deep_value();

/// Whether a `T` can be nested to any depth. Such a type declares `janus_recursive`, or has a type
/// argument that does. Use it only in function bodies, where `T` is complete.
template <class T> inline constexpr bool is_recursive = requires { typename T::janus_recursive; };
template <template <class...> class Generic, class... Arguments>
inline constexpr bool is_recursive<Generic<Arguments...>> = requires {
    typename Generic<Arguments...>::janus_recursive;
} || (is_recursive<Arguments> || ...);
template <class T, std::size_t n>
inline constexpr bool is_recursive<std::array<T, n>> = is_recursive<T>;

/// Panics with P008 if the stack is nearly full. Call it on each level of a walk through a value.
[[gnu::always_inline]] inline void check_nesting()
{
    if (is_stack_low()) [[unlikely]] {
        panic_deep_value();
    }
}

/// Does the same if a `T` can be nested to any depth, and otherwise nothing.
template <class T> [[gnu::always_inline]] inline void check_nesting_of()
{
    if constexpr (is_recursive<T>) {
        check_nesting();
    }
}

} // namespace detail

/// The first local variable of a function that can recurse and is not a coroutine.
class StackCheck {
public:
    /// Panics with P008 if the stack is nearly full.
    [[gnu::always_inline]] explicit StackCheck(
        std::source_location where = std::source_location::current())
    {
        if (detail::is_stack_low()) [[unlikely]] {
            detail::panic_deep_recursion(where);
        }
    }
    StackCheck(StackCheck const&) = delete;
    StackCheck& operator=(StackCheck const&) = delete;
    /// Prevents tail calls, with which an endless recursion would hang in an optimised build.
    [[gnu::always_inline]] ~StackCheck() { __asm__ volatile(""); }
};

} // namespace janus
