#pragma once
// Janus's `[]T`, and the functions that take slices of lists and arrays.

#include <array>
#include <cstdint>
#include <source_location>
#include <utility>

#include <janus/list.hpp>
#include <janus/values/collections/index.hpp>

namespace janus {

namespace detail {
class Pin;
}

/// Copies a fixed-size array into a list.
template <class T, std::size_t n> List<T> list_of(std::array<T, n> const& array)
{
    List<T> made;
    made.reserve(static_cast<std::int64_t>(n));
    for (T const& element : array) {
        made.push(element);
    }
    return made;
}

/// A view of consecutive elements of a list. The slice and the list see each other's writes, even
/// after elements are appended to the list. Any other change of the list's length or order detaches
/// the slice, which keeps the elements it had. A slice of a constant list or of an array views a
/// copy. A position out of bounds panics with P001. A slice and its list must stay on one thread.
template <class T> class Slice {
public:
    using value_type = T;

    Slice() = default;
    /// Views a whole list.
    explicit Slice(List<T>& list) : Slice(list, 0, list.len()) {}
    explicit Slice(List<T>&& list) : Slice(list) {}
    explicit Slice(List<T> const& list) : Slice(List<T>(list)) {}
    template <std::size_t n> explicit Slice(std::array<T, n> const& array) : Slice(list_of(array))
    {}
    /// Views the elements from `first` up to, but not including, `end`.
    Slice(List<T>& list, std::int64_t first, std::int64_t end,
          std::source_location where = std::source_location::current())
    {
        detail::check_slice(first, end, static_cast<std::size_t>(list.len()), where);
        if (!list.elements_.only_viewed()) {
            list.elements_.own();
        }
        held_ = detail::ArrayView<T>(list.elements_);
        offset_ = static_cast<std::size_t>(first);
        length_ = static_cast<std::size_t>(end - first);
    }

    /// Returns the number of elements.
    std::int64_t len() const { return static_cast<std::int64_t>(length_); }
    /// Returns whether there are no elements.
    bool is_empty() const { return length_ == 0; }
    T const* begin() const { return held_.current() + offset_; }
    T const* end() const { return begin() + length_; }
    /// Returns an element for reading.
    T const& operator[](Index index) const { return begin()[index.within(length_)]; }
    /// Returns an element for writing, even if the slice is const. Panics with P007 if the list has
    /// since been rearranged, because the list would not see the write.
    T& change(Index index) const { return writable(index.where)[index.within(length_)]; }

    /// Returns a view of the elements from `first` up to, but not including, `end`.
    Slice view(std::int64_t first, std::int64_t end,
               std::source_location where = std::source_location::current()) const
    {
        detail::check_slice(first, end, length_, where);
        Slice part(*this);
        part.offset_ += static_cast<std::size_t>(first);
        part.length_ = static_cast<std::size_t>(end - first);
        return part;
    }
    /// Returns a copy of the elements.
    List<T> list() const
    {
        List<T> made;
        made.reserve(len());
        for (T const& element : *this) {
            made.push(element);
        }
        return made;
    }
    /// Sorts in place like `List::sort`. Panics like `change`.
    void sort(std::source_location where = std::source_location::current()) const
    {
        write(list().sorted(), where);
    }
    /// Sorts in place like `List::sort_by`. Panics like `change`.
    template <class F>
    auto sort_by(F order, std::source_location where = std::source_location::current()) const
    {
        return write_when_ready(list().sorted_by(std::move(order)), where);
    }
    /// Sorts in place like `List::sort_by_key`. Panics like `change`.
    template <class F>
    auto sort_by_key(F key_of, std::source_location where = std::source_location::current()) const
    {
        return write_when_ready(list().sorted_by_key(std::move(key_of)), where);
    }
    /// Exchanges two elements. Panics like `change`.
    void swap(Index first, Index second) const { std::swap(change(first), change(second)); }
    /// Reverses the elements in place. Panics like `change`.
    void reverse(std::source_location where = std::source_location::current()) const
    {
        write(list().reversed(), where);
    }

    friend bool operator==(Slice const& a, Slice const& b) { return a.list() == b.list(); }

private:
    friend class detail::Pin;

    template <class Sorting>
    auto write_when_ready(Sorting sorting, std::source_location where) const
    {
        return detail::then(std::move(sorting), [slice = *this, where](List<T> const& sorted) {
            slice.write(sorted, where);
        });
    }
    T* writable(std::source_location where) const
    {
        if (held_.is_stale()) [[unlikely]] {
            detail::panic_stale_view(where);
        }
        return held_.current() + offset_;
    }
    void write(List<T> const& elements, std::source_location where) const
    {
        T* to = writable(where);
        for (T const& element : elements) {
            *to++ = element;
        }
    }

    detail::ArrayView<T> held_;
    std::size_t offset_ = 0; // position of the first element in the list
    std::size_t length_ = 0;
};

/// Returns `xs[first..<end]` as a slice. Panics with P001 if the range is out of bounds.
template <class T>
Slice<T> view(List<T>& list, std::int64_t first, std::int64_t end,
              std::source_location where = std::source_location::current())
{
    return Slice<T>(list, first, end, where);
}
template <class T>
Slice<T> view(List<T>&& list, std::int64_t first, std::int64_t end,
              std::source_location where = std::source_location::current())
{
    return Slice<T>(list, first, end, where);
}
template <class T>
Slice<T> view(List<T> const& list, std::int64_t first, std::int64_t end,
              std::source_location where = std::source_location::current())
{
    return view(List<T>(list), first, end, where);
}
template <class T>
Slice<T> view(Slice<T> const& slice, std::int64_t first, std::int64_t end,
              std::source_location where = std::source_location::current())
{
    return slice.view(first, end, where);
}

/// Used by generated code. Lends a copy of an array to one call as a slice, and writes the elements
/// back when the call has ended.
template <class T, std::size_t n> class Borrowed {
public:
    /// Copies `array`, which must outlive this object.
    explicit Borrowed(std::array<T, n>& array) : array_(&array), slice_(array) {}
    Borrowed(Borrowed const&) = delete;
    Borrowed& operator=(Borrowed const&) = delete;
    ~Borrowed() { end(); }

    /// Writes the elements back to the array, unless that has been done already.
    void end()
    {
        if (std::array<T, n>* const array = std::exchange(array_, nullptr)) {
            std::size_t at = 0;
            for (T const& element : slice_) {
                (*array)[at++] = element;
            }
        }
    }

    Slice<T> const& operator*() const { return slice_; }
    Slice<T> const* operator->() const { return &slice_; }

private:
    std::array<T, n>* array_; // null once the elements have been written back
    Slice<T> slice_;
};

} // namespace janus
