#pragma once
// Encodes the message that an actor is handling as one byte, which other threads may read at any
// time. The cases of the actor's protocols are numbered from 1. The number 0 means no message, and
// `max_message_number` covers all remaining cases.

#include <cstdint>
#include <iterator>
#include <string>
#include <type_traits>

#include <janus/detail/message/message.hpp>

namespace janus::detail {

template <class M> constexpr std::size_t count_cases()
{
    if constexpr (Sum<M> && HasTypeInfo<M>) {
        return std::size(type_info<M>::cases);
    } else {
        return 1;
    }
}

template <class M> constexpr std::size_t number_of_case(M const& message)
{
    if constexpr (Sum<M> && HasTypeInfo<M>) {
        return message.value.index() + 1;
    } else {
        return 1;
    }
}

template <class... Messages> std::size_t number_of_case(OneOf<Messages...> const& message)
{
    std::size_t before = 0;
    std::size_t protocol = 0;
    std::size_t found = 0;
    auto look = [&]<class M>(std::type_identity<M>) {
        if (protocol++ == message.value.index()) {
            found = before + number_of_case(*get_if<M>(&message.value));
        }
        before += count_cases<M>();
    };
    (look(std::type_identity<Messages>{}), ...);
    return found;
}

// Records the number of the message that the actor has just taken. Call it in the cell's turn.
template <class M> void note_message(Cell& cell, M const& message) noexcept
{
    std::size_t const number = number_of_case(message);
    // This is a compile-time constant unless there are several protocols or very many cases.
    constexpr bool always_fits = !is_one_of<M>::value && count_cases<M>() < max_message_number;
    bool const fits = always_fits || number < max_message_number;
    cell.handled.store(static_cast<std::uint8_t>(fits ? number : max_message_number),
                       std::memory_order_relaxed);
}

// -- from a number back to a name

inline std::string name_among(std::string_view type, std::span<std::string_view const> cases,
                              std::size_t number)
{
    std::string name(type);
    if (number <= cases.size()) {
        name += '.';
        name += cases[number - 1];
    }
    return name;
}

template <class M> std::string name_in_protocol(std::size_t number, std::type_identity<M>)
{
    constexpr std::string_view type = name_of_type<M>();
    if constexpr (Sum<M> && HasTypeInfo<M>) {
        constexpr auto cases = detail::span_of(type_info<M>::cases);
        return detail::name_among(type, cases, number);
    } else {
        return detail::name_among(type, {}, number);
    }
}

template <class... Messages>
std::string name_in_protocol(std::size_t number, std::type_identity<OneOf<Messages...>>)
{
    std::string name;
    auto look = [&]<class M>(std::type_identity<M> protocol) {
        if (number > 0 && number <= count_cases<M>()) {
            name = name_in_protocol(number, protocol);
            number = 0;
        } else if (number > 0) {
            number -= count_cases<M>();
        }
    };
    (look(std::type_identity<Messages>{}), ...);
    return name;
}

// Returns a name such as `ChatMsg.Send`, or the empty string if the message has no name.
template <class M> std::string name_of_number(std::uint8_t number)
{
    return number == 0 || number == max_message_number
               ? std::string()
               : name_in_protocol(number, std::type_identity<M>{});
}

} // namespace janus::detail
