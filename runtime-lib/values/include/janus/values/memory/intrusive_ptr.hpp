#pragma once
// IntrusivePtr shares an object that holds its own reference count. It is one word, half the size
// of a `std::shared_ptr`, which suits handles that are copied often. Copies may be used by
// different threads.

#include <atomic>
#include <cstddef>

#include <janus/values/light_utilities.hpp>
#include <janus/values/memory/deep_drop.hpp>

namespace janus::detail {

/// The base class of objects that an IntrusivePtr can own.
class RefCounted {
public:
    RefCounted(RefCounted const&) = delete;
    RefCounted& operator=(RefCounted const&) = delete;
    virtual ~RefCounted() = default;

protected:
    RefCounted() = default;

private:
    template <class> friend class IntrusivePtr;

    std::atomic<std::size_t> owners_{0};
};

template <class T> class IntrusivePtr {
public:
    IntrusivePtr() noexcept = default;
    /// `object` is null, newly allocated with `new`, or already owned by other IntrusivePtrs.
    explicit IntrusivePtr(T* object) noexcept : object_(object)
    {
        if (object_ != nullptr) {
            object_->owners_.fetch_add(1, std::memory_order_relaxed);
        }
    }
    IntrusivePtr(IntrusivePtr const& other) noexcept : IntrusivePtr(other.object_) {}
    IntrusivePtr(IntrusivePtr&& other) noexcept : object_(detail::take_and_reset(other.object_)) {}
    IntrusivePtr& operator=(IntrusivePtr other) noexcept
    {
        detail::swap_scalars(object_, other.object_);
        return *this;
    }
    ~IntrusivePtr()
    {
        if (object_ != nullptr && object_->owners_.fetch_sub(1, std::memory_order_acq_rel) == 1) {
            detail::delete_chained<RefCounted>(object_);
        }
    }

    T& operator*() const noexcept { return *object_; }
    T* operator->() const noexcept { return object_; }
    friend bool operator==(IntrusivePtr const&, IntrusivePtr const&) = default;

private:
    T* object_ = nullptr;
};

} // namespace janus::detail
