#pragma once
// Slice<T>: some neighbouring elements of a list, Janus's `[]T`. A view: what is written into it,
// the list has too, and the other way round, until the list changes its length. It keeps the
// elements alive. A view of a constant list is one of a copy. Positions are checked (panic P001).
// A slice and its list stay in one thread.

#include <array>
#include <cstdint>
#include <source_location>
#include <utility>

#include <janus/list.hpp>
#include <janus/values/index.hpp>

namespace janus {

template <class T, std::size_t n> List<T> list_of(std::array<T, n> const& array)
{
    List<T> made;
    made.reserve(static_cast<std::int64_t>(n));
    for (T const& element : array) {
        made.push(element);
    }
    return made;
}

template <class T> class Slice {
public:
    using value_type = T;

    Slice() = default;
    explicit Slice(List<T>& list) : Slice(list, 0, list.len()) {}
    explicit Slice(List<T>&& list) : Slice(list) {}
    explicit Slice(List<T> const& list) : Slice(List<T>(list)) {}
    template <std::size_t n> explicit Slice(std::array<T, n> const& array) : Slice(list_of(array))
    {}
    Slice(List<T>& list, std::int64_t first, std::int64_t end,
          std::source_location where = std::source_location::current())
    {
        detail::check_slice(first, end, static_cast<std::size_t>(list.len()), where);
        if (!list.elements_.only_viewed()) {
            list.elements_.own();
        }
        held_ = detail::ArrayView<T>(list.elements_);
        first_ = held_.data() + first;
        length_ = static_cast<std::size_t>(end - first);
    }

    std::int64_t len() const { return static_cast<std::int64_t>(length_); }
    bool is_empty() const { return length_ == 0; }
    T const* begin() const { return first_; }
    T const* end() const { return first_ + length_; }
    // A view may be written through, whoever holds it.
    T& operator[](Index index) const { return first_[index.within(length_)]; }

    Slice view(std::int64_t first, std::int64_t end,
               std::source_location where = std::source_location::current()) const
    {
        detail::check_slice(first, end, length_, where);
        Slice part(*this);
        part.first_ += first;
        part.length_ = static_cast<std::size_t>(end - first);
        return part;
    }
    List<T> list() const
    {
        List<T> made;
        made.reserve(len());
        for (T const& element : *this) {
            made.push(element);
        }
        return made;
    }
    void sort() const { write(list().sorted()); }
    template <class F> auto sort_by(F order) const
    {
        return write_when_ready(list().sorted_by(std::move(order)));
    }
    template <class F> auto sort_by_key(F key_of) const
    {
        return write_when_ready(list().sorted_by_key(std::move(key_of)));
    }
    void swap(Index first, Index second) const { std::swap((*this)[first], (*this)[second]); }
    void reverse() const { write(list().reversed()); }

    friend bool operator==(Slice const& a, Slice const& b) { return a.list() == b.list(); }

private:
    template <class Sorting> auto write_when_ready(Sorting sorting) const
    {
        return detail::then(std::move(sorting),
                            [slice = *this](List<T> const& sorted) { slice.write(sorted); });
    }
    void write(List<T> const& elements) const
    {
        T* to = first_;
        for (T const& element : elements) {
            *to++ = element;
        }
    }

    detail::ArrayView<T> held_;
    T* first_ = nullptr;
    std::size_t length_ = 0;
};

// `xs[a..<b]` where a view is wanted.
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

// The element `xs[i]`, as a view of it alone: it stays where it is when the list changes its
// length.
template <class T> Slice<T> borrow(List<T>& list, Index at)
{
    auto const first = static_cast<std::int64_t>(at.within(static_cast<std::size_t>(list.len())));
    return Slice<T>(list, first, first + 1, at.where);
}
template <class T> Slice<T> borrow(Slice<T> const& slice, Index at)
{
    auto const first = static_cast<std::int64_t>(at.within(static_cast<std::size_t>(slice.len())));
    return slice.view(first, first + 1, at.where);
}

// An array borrowed as a slice for one call: what is written comes back when the call is over.
template <class T, std::size_t n> class Borrowed {
public:
    explicit Borrowed(std::array<T, n>& array) : Borrowed(std::as_const(array)) { array_ = &array; }
    // Nothing comes back to a constant.
    explicit Borrowed(std::array<T, n> const& array) : elements_(list_of(array)), slice_(elements_)
    {}
    Borrowed(Borrowed const&) = delete;
    Borrowed& operator=(Borrowed const&) = delete;
    ~Borrowed()
    {
        if (array_ == nullptr) {
            return;
        }
        std::size_t at = 0;
        for (T const& element : slice_) {
            (*array_)[at++] = element;
        }
    }

    operator Slice<T>() const { return slice_; }
    void sort() const { slice_.sort(); }
    template <class F> auto sort_by(F order) const
    {
        return written_back(slice_.list().sorted_by(std::move(order)));
    }
    template <class F> auto sort_by_key(F key_of) const
    {
        return written_back(slice_.list().sorted_by_key(std::move(key_of)));
    }
    void swap(Index first, Index second) const { slice_.swap(first, second); }
    void reverse() const { slice_.reverse(); }

private:
    // Writes to the array as well as to the slice, because a sort that waits outlives this object.
    template <class Sorting> auto written_back(Sorting sorting) const
    {
        return detail::then(std::move(sorting),
                            [array = array_, slice = slice_](List<T> const& sorted) {
                                for (std::size_t at = 0; at < n; ++at) {
                                    slice[at] = sorted[at];
                                    if (array != nullptr) {
                                        (*array)[at] = sorted[at];
                                    }
                                }
                            });
    }

    std::array<T, n>* array_ = nullptr;
    List<T> elements_;
    Slice<T> slice_;
};

template <class T, std::size_t n>
Slice<T> view(Borrowed<T, n> const& borrowed, std::int64_t first, std::int64_t end,
              std::source_location where = std::source_location::current())
{
    return Slice<T>(borrowed).view(first, end, where);
}
template <class T, std::size_t n> Borrowed(std::array<T, n>&) -> Borrowed<T, n>;
template <class T, std::size_t n> Borrowed(std::array<T, n> const&) -> Borrowed<T, n>;

} // namespace janus
