#pragma once
// Operations that reuse the storage of a value instead of copying it. janusc emits them where the
// program cannot tell the difference (docs/internals/moves.md).

#include <cstdint>
#include <source_location>
#include <type_traits>
#include <utility>

#include <janus/list.hpp>

namespace janus {

namespace detail {

struct ListStorage {
    template <class L> static auto& of(L& list) { return list.elements_; }
};

} // namespace detail

/// Used by generated code. Empties a copy that is no longer read, so that the original can be
/// changed in place.
template <class T> void release_copy(T& copy)
{
    [[maybe_unused]] T const released(std::move(copy));
}

/// Used by generated code. Returns `list ++ [element]`.
template <class T> inline List<T> appended(List<T>&& list, std::type_identity_t<T> element)
{
    list.push(std::move(element));
    return std::move(list);
}
template <class T> List<T> appended(List<T> const& list, std::type_identity_t<T> element)
{
    return janus::appended(List<T>(list), std::move(element));
}

/// Used by generated code. Detaches the slices of `list`, as an assignment does, and returns it.
template <class T> List<T>& without_views(List<T>& list)
{
    if (detail::ListStorage::of(list).is_viewed()) [[unlikely]] {
        list = list.copy();
    }
    return list;
}

/// Used by generated code. Returns `list.slice(first, end)`, in constant time if that is a large
/// part. The result may keep the other elements alive.
template <class T>
List<T> sublist(List<T> const& list, std::int64_t first, std::int64_t end,
                std::source_location where = std::source_location::current())
{
    detail::check_slice(first, end, static_cast<std::size_t>(list.len()), where);
    List<T> made;
    detail::ListStorage::of(made) = detail::ListStorage::of(list).part(
        static_cast<std::size_t>(first), static_cast<std::size_t>(end - first));
    return made;
}
template <class T> List<T> sublist(List<T> const& list, Index first)
{
    return janus::sublist(list, first.value, list.len(), first.where);
}

/// Used by generated code. Returns the `sublist` without `front` elements at the start and `back`
/// elements at the end. The list must have that many.
template <class T> List<T> rest_of(List<T> const& list, std::int64_t front, std::int64_t back = 0)
{
    return janus::sublist(list, front, list.len() - back);
}
template <class T>
[[gnu::always_inline]] inline List<T> rest_of(List<T>&& list, std::int64_t front,
                                              std::int64_t back = 0)
{
    auto& elements = detail::ListStorage::of(list);
    if (elements.is_own()) [[likely]] {
        elements.drop_front(static_cast<std::size_t>(front));
        elements.drop(static_cast<std::size_t>(back));
    } else {
        list = janus::sublist(list, front, list.len() - back);
    }
    return std::move(list);
}

} // namespace janus
