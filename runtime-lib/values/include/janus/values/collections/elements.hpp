#pragma once
// Reads the elements of any kind of collection, and adds elements to any kind. The adapters in
// sequence.hpp are made of these helpers.

#include <cstdint>
#include <tuple>
#include <type_traits>
#include <utility>

#include <janus/option.hpp>
#include <janus/values/forward.hpp>

namespace janus {

template <class Self, class T> class Sequence;

namespace detail {

/// Adds an element to a collection of any kind. An element of a map is a pair.
template <class Collection, class T> void add_element(Collection& collection, T&& element)
{
    if constexpr (requires { typename Collection::mapped_type; }) {
        collection.set(std::get<0>(std::forward<T>(element)),
                       std::get<1>(std::forward<T>(element)));
    } else if constexpr (requires { typename Collection::key_type; }) {
        collection.insert(std::forward<T>(element));
    } else {
        collection.push(std::forward<T>(element));
    }
}

/// Returns a Sequence as it is, and the elements of an array, a slice or an option as a list.
template <class Items> auto as_sequence(Items const& items)
{
    using T = typename Items::value_type;
    if constexpr (std::is_base_of_v<Sequence<Items, T>, Items>) {
        return items;
    } else if constexpr (std::is_same_v<Items, Option<T>>) {
        return items.is_some() ? List<T>::filled(*items, 1) : List<T>();
    } else {
        List<T> elements;
        for (T const& element : items) {
            elements.push(element);
        }
        return elements;
    }
}

enum class Side : std::uint8_t { front, back };

/// Returns the elements of a collection one at a time. The position stays valid when the cursor is
/// moved, because moving a collection does not move its elements.
template <class Items> class Cursor {
    using T = typename Items::value_type;

public:
    explicit Cursor(Items items) : items_(std::move(items)), at_(items_.begin()), end_(items_.end())
    {}
    Cursor(Cursor&&) = default;

    /// Returns the next element at one side, or null. The element stays in the collection, unless
    /// the collection only computes it; it is then made in `slot`.
    T const* lend(Option<T>& slot, Side side)
    {
        if (at_ == end_) {
            return nullptr;
        }
        ++taken_;
        auto const place = side == Side::front ? at_ : --end_;
        if (side == Side::front) {
            ++at_;
        }
        if constexpr (std::is_same_v<decltype(*place), T const&>) {
            return &*place;
        } else {
            return &slot.emplace(*place);
        }
    }
    Option<T> next()
    {
        Option<T> slot;
        T const* const element = lend(slot, Side::front);
        return element != nullptr ? Option<T>(*element) : Option<T>();
    }
    std::int64_t remaining() const { return items_.len() - taken_; }

private:
    Items items_;
    decltype(items_.begin()) at_;
    decltype(items_.begin()) end_;
    std::int64_t taken_ = 0;
};

/// Returns an object whose `next()` yields the elements. An iterator is returned as it is.
template <class Items> auto cursor_of(Items const& items)
{
    if constexpr (requires { items.next(); }) {
        return items;
    } else {
        return Cursor(detail::as_sequence(items));
    }
}

/// Adds all elements to a list, or to the output of a lazy adapter, which reads them on demand.
template <class Out, class Items> void add_all(Out& out, Items const& items)
{
    if constexpr (requires { out.push_lazily(items); }) {
        out.push_lazily(items);
    } else {
        auto const elements = detail::as_sequence(items);
        for (auto const& element : elements) {
            out.push(element);
        }
    }
}

/// A collection knows its length, whereas an iterator or a fused chain has to count.
template <class Items>
concept HasLength = requires(Items const& items) { items.is_empty(); };

} // namespace detail

} // namespace janus
