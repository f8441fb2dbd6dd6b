#pragma once
// actor_traits<T> describes an actor, grain or supervisor class to the runtime at compile time.
// Generated code specialises it with `message`, `name` and the values of the class's annotations.
// Logs show the last part of the name.

#include <concepts>
#include <string_view>
#include <type_traits>

#include <janus/detail/message/mailbox_options.hpp>

namespace janus {

/// Specialise it for each actor class, with the type `message` and the string `name`.
template <class T> struct actor_traits;

/// Holds what the users of a generated class need: `message`, `name`, and the `key` of a grain or
/// the `parameters` of another actor. A module's header has only this and the name of the class.
/// The class and its `actor_traits` are in the source file, so that changing them recompiles no
/// user. Used by generated code.
template <class T> struct actor_interface;

namespace detail {

// True if `T` and its traits may be incomplete. Only `actor_table` or `grain_table` may use them.
template <class T>
concept Opaque = requires { actor_interface<T>::name; };

// The traits that every user of `T` can see.
template <class T>
using InterfaceOf = std::conditional_t<Opaque<T>, actor_interface<T>, actor_traits<T>>;

template <class T> using MessageOf = typename InterfaceOf<T>::message;

} // namespace detail

/// True if `T` is the class of an actor or a grain, and false for a supervisor.
template <class T>
concept ActorClass = requires {
    typename detail::MessageOf<T>;
    { detail::InterfaceOf<T>::name } -> std::convertible_to<std::string_view>;
};

namespace detail {

// `chat.ChatRoom` is shown as `ChatRoom`, `shop.Cell[shop.Item]` as `Cell[shop.Item]`.
constexpr std::string_view shown_name(std::string_view stored)
{
    auto const dot = stored.substr(0, stored.find('[')).rfind('.');
    return dot == std::string_view::npos ? stored : stored.substr(dot + 1);
}

template <class T> inline constexpr bool is_grain = requires { typename InterfaceOf<T>::key; };

} // namespace detail

} // namespace janus
