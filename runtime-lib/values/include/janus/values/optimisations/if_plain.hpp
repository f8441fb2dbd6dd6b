#pragma once
// The optimisations of generic code that change when a value is destroyed. Each applies only to
// plain types, whose destruction releases nothing but memory, so that the program cannot observe
// the change (docs/internals/moves.md).

#include <cstdint>
#include <source_location>
#include <type_traits>
#include <utility>

#include <janus/values/optimisations/reuse.hpp>
#include <janus/values/reflection/value_shape.hpp>

namespace janus {

template <class M> class ActorRef;
class JsonValue;

namespace detail {

template <class T>
concept PlainIfItsArgumentsAre =
    ListLike<T> || MapShape<T> || SetShape<T> || OptionShape<T> || ResultShape<T> ||
    TupleShape<T> || requires { requires type_info<T>::is_plain; };

template <class T> inline constexpr bool has_plain_arguments = true;

} // namespace detail

/// Returns whether destroying a `T` is known to release nothing but memory. janusc adds
/// `is_plain` to the `type_info` of each type whose fields are plain if its type arguments are.
template <class T> constexpr bool is_plain()
{
    if constexpr (detail::UniqueShape<T> || detail::ArrayShape<T>) {
        return is_plain<typename T::value_type>();
    } else if constexpr (detail::PlainIfItsArgumentsAre<T>) {
        return detail::has_plain_arguments<T>;
    } else {
        return std::is_trivially_destructible_v<T> || detail::Among<T, String, Bytes, JsonValue> ||
               detail::is_instance<ActorRef, T> || detail::is_instance<GrainRef, T>;
    }
}

template <template <class...> class Generic, class... Arguments>
inline constexpr bool detail::has_plain_arguments<Generic<Arguments...>> =
    (is_plain<Arguments>() && ...);

namespace if_plain {

/// Used by generated code. Works like `std::move` for a plain value, and otherwise does nothing.
template <class T> constexpr auto&& move(T&& value)
{
    if constexpr (is_plain<std::remove_cvref_t<T>>()) {
        return std::move(value);
    } else {
        return std::forward<T>(value);
    }
}

/// Used by generated code. Works like `janus::release_copy`, or does nothing.
template <class T> void release_copy([[maybe_unused]] T& copy)
{
    if constexpr (is_plain<std::remove_const_t<T>>()) {
        janus::release_copy(copy);
    }
}

/// Used by generated code. Works like `janus::sublist`, or copies the elements.
template <class T>
List<T> sublist(List<T> const& list, std::int64_t first, std::int64_t end,
                std::source_location where = std::source_location::current())
{
    return is_plain<T>() ? janus::sublist(list, first, end, where) : list.slice(first, end, where);
}
template <class T> List<T> sublist(List<T> const& list, Index first)
{
    return if_plain::sublist(list, first.value, list.len(), first.where);
}

/// Used by generated code. Works like `janus::rest_of`, or copies the elements.
template <class L> auto rest_of(L&& list, std::int64_t front, std::int64_t back = 0)
{
    if constexpr (is_plain<std::remove_cvref_t<L>>()) {
        return janus::rest_of(std::forward<L>(list), front, back);
    } else {
        return list.slice(front, list.len() - back);
    }
}

/// Used by generated code. Calls the map's `take_value`, or its `get`.
template <template <class, class> class Map, class K, class V>
Option<V> take_value(Map<K, V>& map, std::type_identity_t<K> const& key)
{
    return is_plain<V>() ? map.take_value(key) : map.get(key);
}

/// Used by generated code. Calls the map's `update_in_place`, or its `update`.
template <template <class, class> class Map, class K, class V, class F>
bool update_in_place(Map<K, V>& map, std::type_identity_t<K> const& key, F&& function)
{
    return is_plain<V>() ? map.update_in_place(key, function) : map.update(key, function);
}
template <template <class, class> class Map, class K, class V, class F>
void update_in_place(Map<K, V>& map, std::type_identity_t<K> const& key,
                     std::type_identity_t<V> initial, F&& function)
{
    if constexpr (is_plain<V>()) {
        map.update_in_place(key, std::move(initial), function);
    } else {
        map.update(key, std::move(initial), function);
    }
}

} // namespace if_plain

} // namespace janus
