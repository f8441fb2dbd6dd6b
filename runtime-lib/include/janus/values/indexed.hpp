#pragma once
// Indexed: the elements of lists and ranges by position, so that a loop over `xs.enumerate()`,
// `xs.zip(ys)` or `xs.reversed()` makes no list. A view: its lists must outlive it, unchanged.

#include <cstdint>
#include <tuple>

#include <janus/list.hpp>
#include <janus/values/range.hpp>

namespace janus {

template <class Nth> struct Indexed {
    struct Iterator {
        Nth nth;
        detail::Length at;

        decltype(auto) operator*() const { return nth(at); }
        void operator++() { ++at; }
        bool operator==(detail::Length end) const { return at == end; }
    };
    Iterator begin() const { return {nth, 0}; }
    detail::Length end() const { return length; }

    detail::Length length;
    Nth nth;
};

template <class Nth> Indexed(detail::Length, Nth) -> Indexed<Nth>;

template <class Nth> Indexed<Nth> indexed(Indexed<Nth> view)
{
    return view;
}

template <class T> auto indexed(List<T> const& list)
{
    auto const nth = [first = list.begin()](detail::Length at) -> T const& { return first[at]; };
    return Indexed{static_cast<detail::Length>(list.len()), nth};
}

// Of at most 64 bits. Of all 2^64 numbers one is left out, which no loop lives to see.
template <class T> auto indexed(Range<T> range)
{
    using detail::Length;
    auto const first = static_cast<Length>(range.first());
    auto const last = static_cast<Length>(range.last());
    Length const length = last - first + 1;
    auto const nth = [first](Length at) { return static_cast<T>(first + at); };
    return Indexed{range.is_empty() ? 0 : length == 0 ? ~Length{0} : length, nth};
}

template <class Items> auto enumerated(Items const& items)
{
    auto const view = indexed(items);
    using Pair = std::tuple<std::int64_t, decltype(view.nth(0))>;
    auto const nth = [of = view.nth](detail::Length at) {
        return Pair(detail::signed_of(at), of(at));
    };
    return Indexed{view.length, nth};
}

template <class Left, class Right> auto zipped(Left const& left, Right const& right)
{
    auto const a = indexed(left);
    auto const b = indexed(right);
    using Pair = std::tuple<decltype(a.nth(0)), decltype(b.nth(0))>;
    auto const nth = [a, b](detail::Length at) { return Pair(a.nth(at), b.nth(at)); };
    return Indexed{a.length < b.length ? a.length : b.length, nth};
}

template <class Items> auto backwards(Items const& items)
{
    auto const view = indexed(items);
    auto const nth = [view](detail::Length at) -> decltype(auto) {
        return view.nth(view.length - 1 - at);
    };
    return Indexed{view.length, nth};
}

} // namespace janus
