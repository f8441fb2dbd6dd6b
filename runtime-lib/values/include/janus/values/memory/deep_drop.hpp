#pragma once
// Destroys values of any depth. A destructor recurses as usual until `is_stack_low()`, and then
// passes what it owns to `drop_iteratively`. Any thread may use these functions.

#include <cstddef>
#include <memory>
#include <utility>

#include <janus/values/memory/stack.hpp>

namespace janus::detail {

/// The number of nested `Shared` values that this thread is destroying. All types use one counter,
/// so that the thread-local storage of a plug-in does not grow with its program.
[[gnu::tls_model("initial-exec")]] extern thread_local constinit int shared_drop_depth;

/// Calls `destroy(objects, count)`. If the thread is already in this function, the call is left to
/// that outer invocation, so that the stack stops growing.
[[gnu::cold]] void drop_iteratively(void (*destroy)(void* objects, std::size_t count) noexcept,
                                    void* objects, std::size_t count) noexcept;
/// Releases a shared pointer in the same way.
[[gnu::cold]] void drop_iteratively(std::shared_ptr<void const> object) noexcept;

/// Deletes an object that may own a chain of further objects.
template <class T> void delete_chained(T* object) noexcept
{
    if (is_stack_low()) [[unlikely]] {
        detail::drop_iteratively(
            [](void* later, std::size_t) noexcept { delete static_cast<T*>(later); }, object, 1);
    } else {
        delete object;
    }
}

/// A shared pointer to a type-erased object, which may own a chain of further such objects.
template <class T> class ChainedPtr : public std::shared_ptr<T> {
public:
    ChainedPtr() = default;
    template <class U>
    ChainedPtr(std::shared_ptr<U> object) noexcept : std::shared_ptr<T>(std::move(object))
    {}
    ChainedPtr(ChainedPtr const&) = default;
    ChainedPtr(ChainedPtr&&) = default;
    ChainedPtr& operator=(ChainedPtr const&) = default;
    ChainedPtr& operator=(ChainedPtr&&) = default;
    ~ChainedPtr()
    {
        if (this->get() != nullptr && is_stack_low()) [[unlikely]] {
            detail::drop_iteratively(std::move(*this));
        }
    }
};

} // namespace janus::detail
