#pragma once
// Views that let a loop over `xs.enumerate()`, `xs.zip(ys)` or `xs.reversed()` run without building
// a list.

#include <cstdint>
#include <tuple>

#include <janus/list.hpp>
#include <janus/values/collections/range.hpp>

namespace janus {

/// Used by generated code. A view of `length` elements, which `nth` returns by position. The
/// underlying lists must outlive the view and must not change.
template <class Nth> struct Indexed {
    /// The iterator of a range-based `for` loop.
    struct Iterator {
        Nth nth;           ///< Returns the element at a position.
        detail::Length at; ///< The current position.

        decltype(auto) operator*() const { return nth(at); }
        void operator++() { ++at; }
        bool operator==(detail::Length end) const { return at == end; }
    };
    Iterator begin() const { return {nth, 0}; }
    detail::Length end() const { return length; }

    detail::Length length; ///< The number of elements.
    Nth nth;               ///< Returns the element at a position.
};

template <class Nth> Indexed(detail::Length, Nth) -> Indexed<Nth>;

/// Used by generated code. Returns a view of a list or a range, or passes a view through.
template <class Nth> Indexed<Nth> indexed(Indexed<Nth> view)
{
    return view;
}

template <class T> auto indexed(List<T> const& list)
{
    auto const nth = [first = list.begin()](detail::Length at) -> T const& { return first[at]; };
    return Indexed{static_cast<detail::Length>(list.len()), nth};
}

/// `T` has at most 64 bits. A range of all 2^64 numbers loses its last one, which no loop reaches.
template <class T> auto indexed(Range<T> range)
{
    using detail::Length;
    auto const first = static_cast<Length>(*range.begin());
    auto const last = static_cast<Length>(range.last().unwrap_or(0));
    Length const length = last - first + 1;
    auto const nth = [first](Length at) { return static_cast<T>(first + at); };
    return Indexed{range.is_empty() ? 0 : length == 0 ? ~Length{0} : length, nth};
}

/// Used by generated code. Returns a view of pairs of a position and its element.
template <class Items> auto enumerated(Items const& items)
{
    auto const view = indexed(items);
    using Pair = std::tuple<std::int64_t, decltype(view.nth(0))>;
    auto const nth = [of = view.nth](detail::Length at) {
        return Pair(detail::signed_of(at), of(at));
    };
    return Indexed{view.length, nth};
}

/// Used by generated code. Returns a view of pairs that is as long as the shorter argument.
template <class Left, class Right> auto zipped(Left const& left, Right const& right)
{
    auto const a = indexed(left);
    auto const b = indexed(right);
    using Pair = std::tuple<decltype(a.nth(0)), decltype(b.nth(0))>;
    auto const nth = [a, b](detail::Length at) { return Pair(a.nth(at), b.nth(at)); };
    return Indexed{a.length < b.length ? a.length : b.length, nth};
}

/// Used by generated code. Returns a view in reverse order.
template <class Items> auto backwards(Items const& items)
{
    auto const view = indexed(items);
    auto const nth = [view](detail::Length at) -> decltype(auto) {
        return view.nth(view.length - 1 - at);
    };
    return Indexed{view.length, nth};
}

} // namespace janus
