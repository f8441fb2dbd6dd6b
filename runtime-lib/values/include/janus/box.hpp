#pragma once
// Heap storage for recursive types.

#include <compare>
#include <utility>

#include <janus/values/forward.hpp>
#include <janus/values/memory/shared.hpp>
#include <janus/values/memory/stack.hpp>

namespace janus {

/// Holds a `T` on the heap, so that a type can contain itself. A box is a copy-on-write value:
/// copying takes constant time, and copies may be used by different threads. It compares and prints
/// like its content.
template <class T> class Box {
public:
    using value_type = T;

    /// Creates an empty box, which must be assigned before it is read.
    Box() = default;
    /// Returns a box with a default `T`. Field initializers call it where `T` is still incomplete.
    static Box of_default() { return Box(T{}); }

    /// Creates a box that holds `value`.
    Box(T const& value) : content_(value) {}
    Box(T&& value) : content_(std::move(value)) {}

    /// Returns whether the box has a content.
    explicit operator bool() const { return content_.get() != nullptr; }
    /// Returns the content. The non-const overloads first copy a content that is shared.
    T& operator*() { return content_.own(); }
    T const& operator*() const { return *content_.get(); }
    T* operator->() { return &content_.own(); }
    T const* operator->() const { return content_.get(); }

    friend bool operator==(Box const& a, Box const& b)
    {
        detail::check_nesting_of<T>();
        return *a == *b;
    }
    friend auto operator<=>(Box const& a, Box const& b)
        requires requires(T const& x) { x <=> x; }
    {
        return *a <=> *b;
    }

private:
    detail::Shared<T> content_;
};

} // namespace janus
