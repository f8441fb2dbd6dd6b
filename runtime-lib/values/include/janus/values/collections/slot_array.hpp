#pragma once
// SlotArray is the growing array in which a HashTable keeps its entries. A `std::vector` would
// instantiate about 80 more functions for each type of map. It is not thread-safe.

#include <cstddef>
#include <new>

#include <janus/values/light_utilities.hpp>
#include <janus/values/memory/value_memory.hpp>

namespace janus::detail {

template <class T> class SlotArray {
public:
    SlotArray() = default;
    SlotArray(SlotArray const& other) : SlotArray(other.size())
    {
        detail::construct_elements<T const&>(begin_, other.begin_, other.size());
        end_ = limit_;
    }
    SlotArray(SlotArray&& other) noexcept { swap(other); }
    SlotArray& operator=(SlotArray other) noexcept
    {
        swap(other);
        return *this;
    }
    ~SlotArray()
    {
        if (begin_ != nullptr) {
            detail::destroy_elements(begin_, size());
            ValueAllocator<T>().deallocate(begin_, capacity());
        }
    }

    std::size_t size() const { return static_cast<std::size_t>(end_ - begin_); }
    std::size_t capacity() const { return static_cast<std::size_t>(limit_ - begin_); }
    T* begin() const { return begin_; }
    T* end() const { return end_; }
    T& operator[](std::size_t at) const { return begin_[at]; }

    /// Appends an element and returns it. Growing invalidates all pointers into the array.
    T& push_back(T&& element)
    {
        if (end_ == limit_) [[unlikely]] {
            grow();
        }
        T* const made = ::new (static_cast<void*>(end_)) T(static_cast<T&&>(element));
        ++end_;
        return *made;
    }
    /// Keeps only the first `count` elements.
    void truncate(std::size_t count)
    {
        detail::destroy_elements(begin_ + count, size() - count);
        end_ = begin_ + count;
    }

private:
    explicit SlotArray(std::size_t capacity)
        : begin_(capacity == 0 ? nullptr : ValueAllocator<T>().allocate(capacity)), end_(begin_),
          limit_(begin_ + capacity)
    {}

    void grow()
    {
        SlotArray larger(size() == 0 ? 1 : 2 * size());
        detail::construct_elements<T&&>(larger.begin_, begin_, size());
        larger.end_ = larger.begin_ + size();
        swap(larger);
    }
    void swap(SlotArray& other) noexcept
    {
        detail::swap_scalars(begin_, other.begin_);
        detail::swap_scalars(end_, other.end_);
        detail::swap_scalars(limit_, other.limit_);
    }

    T* begin_ = nullptr;
    T* end_ = nullptr;
    T* limit_ = nullptr; // the end of the allocated space
};

} // namespace janus::detail
