#pragma once
// Shared is a copy-on-write pointer with an atomic reference count. An empty Shared represents a
// default-constructed T. One thread may change a value while other threads use its copies. Chains
// of any length are destroyed without deep recursion.

#include <atomic>
#include <cstddef>
#include <utility>

#include <janus/values/light_utilities.hpp>
#include <janus/values/memory/deep_drop.hpp>

namespace janus::detail {

template <class T> class Shared {
public:
    Shared() noexcept = default;
    explicit Shared(T content) : held_(new Held{.content = std::move(content)}) {}
    Shared(Shared const& other) noexcept : held_(other.held_)
    {
        if (held_) {
            held_->count.fetch_add(1, std::memory_order_relaxed);
        }
    }
    Shared(Shared&& other) noexcept : held_(detail::take_and_reset(other.held_)) {}
    Shared& operator=(Shared other) noexcept
    {
        detail::swap_scalars(held_, other.held_);
        return *this;
    }
    ~Shared()
    {
        if (held_ && held_->count.fetch_sub(1, std::memory_order_acq_rel) == 1) {
            destroy(held_);
        }
    }

    // Returns null while the pointer is empty.
    T const* get() const noexcept { return held_ ? &held_->content : nullptr; }

    // Returns whether there is a content that no copy shares.
    bool is_own() const noexcept
    {
        return held_ && held_->count.load(std::memory_order_acquire) == 1;
    }
    // Returns the content for writing. Creates it if it is absent, and copies it if it is shared.
    T& own()
    {
        if (!is_own()) [[unlikely]] {
            make_own();
        }
        return held_->content;
    }

private:
    struct Held {
        T content{};
        std::atomic<std::size_t> count{1};
    };

    [[gnu::noinline]] void make_own()
    {
        Shared made;
        made.held_ = held_ ? new Held{.content = held_->content} : new Held{};
        detail::swap_scalars(held_, made.held_);
    }

    // Values nested more than `max_depth` deep are destroyed iteratively, which bounds the stack.
    [[gnu::noinline]] static void destroy(Held* held) noexcept
    {
        constexpr int max_depth = 100;
        if (shared_drop_depth == max_depth) [[unlikely]] {
            detail::drop_iteratively(
                [](void* later, std::size_t) noexcept { delete static_cast<Held*>(later); }, held,
                1);
            return;
        }
        ++shared_drop_depth;
        delete held;
        --shared_drop_depth;
    }

    Held* held_ = nullptr;
};

} // namespace janus::detail
