#pragma once
// Refuses to compile a `co_await` of another library's awaiter in a Task or a Behaviour. Such an
// awaiter would resume the coroutine outside its actor's turn, perhaps after the actor has ended.

#include <coroutine>
#include <source_location>
#include <type_traits>

#include <janus/detail/message/cell.hpp>

namespace janus::detail {

// Marks an awaiter that lets the turn resume its coroutine. An awaiter that derives from Waiter
// needs no such mark.
struct OwnAwaiter {};

// g++ 12 copies an awaiter that `await_transform` returns by reference, so it gets this instead.
// See tests/upstream/gcc_12_copies_the_awaiter_from_await_transform.sh.
template <class A> struct AwaiterRef {
    A& awaiter;

    [[gnu::always_inline, gnu::artificial]] inline bool await_ready() const
    {
        return awaiter.await_ready();
    }
    [[gnu::always_inline, gnu::artificial]] inline auto await_suspend(
        std::coroutine_handle<> caller,
        [[maybe_unused]] std::source_location where = std::source_location::current()) const
    {
        if constexpr (requires { awaiter.await_suspend(caller, where); }) {
            return awaiter.await_suspend(caller, where);
        } else {
            return awaiter.await_suspend(caller);
        }
    }
    [[gnu::always_inline, gnu::artificial]] inline decltype(auto) await_resume() const
    {
        return awaiter.await_resume();
    }
};

// The base of the promises whose coroutines run in turns.
struct AwaitsOwnAwaiters {
#ifdef __clang__
    template <class A> using Awaited = A&;
#else
    template <class A> using Awaited = AwaiterRef<A>;
#endif

    template <class T, class A = std::remove_reference_t<T>>
    [[gnu::always_inline, gnu::artificial]] static inline Awaited<A> await_transform(
        T&& awaiter) noexcept
    {
        static_assert(std::is_base_of_v<OwnAwaiter, A> || std::is_base_of_v<Waiter, A>,
                      "a janus::Task or Behaviour cannot await another library's awaiter, which "
                      "would resume it outside its actor; use janus::await_callback from "
                      "<janus/await_callback.hpp>");
        return {awaiter};
    }

    // Every message passes through `Mailbox::next`, where an AwaiterRef would cost 8 instructions.
    template <class T, class A = std::remove_reference_t<T>>
        requires std::is_base_of_v<OwnAwaiter, A> && requires { &A::make_awaiter; }
    [[gnu::always_inline, gnu::artificial]] static inline auto await_transform(T&& next) noexcept
    {
        return next.make_awaiter();
    }
};

} // namespace janus::detail
