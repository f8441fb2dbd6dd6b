#pragma once
// Behaviour is the top-level coroutine of an actor, which generated `run` functions return. The
// runtime starts, resumes and destroys it on one thread at a time. An exception that escapes from
// it crashes the actor.

#include <coroutine>
#include <exception>
#include <utility>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/own_awaiter.hpp>

namespace janus {

/// Owns a coroutine that has not started. An empty behaviour converts to false.
class [[nodiscard]] Behaviour {
public:
    struct promise_type : detail::Pooled, detail::AwaitsOwnAwaiters {
        std::exception_ptr failure;

        Behaviour get_return_object()
        {
            return Behaviour(std::coroutine_handle<promise_type>::from_promise(*this));
        }
        std::suspend_always initial_suspend() noexcept { return {}; }
        std::suspend_always final_suspend() noexcept { return {}; }
        void return_void() noexcept {}
        void unhandled_exception() noexcept { failure = std::current_exception(); }
    };
    using Handle = std::coroutine_handle<promise_type>;

    Behaviour() = default;
    explicit Behaviour(Handle handle) : handle_(handle) {}
    Behaviour(Behaviour&& other) noexcept : handle_(std::exchange(other.handle_, {})) {}
    Behaviour& operator=(Behaviour&& other) noexcept
    {
        std::swap(handle_, other.handle_);
        return *this;
    }
    ~Behaviour()
    {
        if (handle_) {
            handle_.destroy();
        }
    }

    explicit operator bool() const { return static_cast<bool>(handle_); }
    /// Returns the coroutine, which the caller must destroy, and leaves this object empty.
    Handle release() { return std::exchange(handle_, {}); }

private:
    Handle handle_;
};

} // namespace janus
