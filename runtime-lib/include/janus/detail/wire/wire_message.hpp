#pragma once
// WireMessage describes how the messages of one type are sent between nodes. The module that
// declares a message M defines the constant `type_info<M>::wire`, whose constructor adds it to the
// list of types that this program can receive, before `main` starts. All code that sends or
// receives an M refers to the constant, so the linker cannot drop it.

#include <cstdint>
#include <new>
#include <string_view>
#include <type_traits>

#include <janus/detail/message/envelope.hpp>
#include <janus/detail/wire/wire_type.hpp>
#include <janus/values/type_info.hpp>
#include <janus/values/type_spelling.hpp>

namespace janus {

class WireMessage {
public:
    // A type without a name cannot be received, and is therefore never sent.
    WireMessage(std::string_view name, std::uint32_t revision,
                detail::PayloadOperations const& payload, detail::WireType const& type,
                void (*create)(void* place)) noexcept;
    WireMessage(WireMessage const&) = delete;
    WireMessage& operator=(WireMessage const&) = delete;

    bool can_travel() const { return !name.empty() && create != nullptr; }

    std::string_view const name; // includes the module, as in "chat.ChatMsg"
    std::uint32_t const revision;
    detail::PayloadOperations const& payload;
    detail::WireType const& type;
    void (*const create)(void* place); // constructs a default message; may be null
    WireMessage const* const next;     // the previously registered type
};

namespace detail {

template <class M> void create_message(void* place)
{
    ::new (place) M{};
}

// Whether `Spelled` can name the type, which may be a type argument of a generic message.
template <class T>
inline constexpr bool is_spelled =
    HasTypeInfo<T> || std::is_arithmetic_v<T> || Integer<T> || TextShape<T> || TimeShape<T> ||
    std::is_void_v<T> || std::is_same_v<T, Unit> || std::is_same_v<T, Error>;
template <class T, class Tag> inline constexpr bool is_spelled<Unique<T, Tag>> = true;
template <class T, std::size_t n>
inline constexpr bool is_spelled<std::array<T, n>> = is_spelled<T>;
template <template <class...> class G, class... Parts>
inline constexpr bool is_spelled<G<Parts...>> =
    (HasTypeInfo<G<Parts...>> || OptionShape<G<Parts...>> || ResultShape<G<Parts...>> ||
     TupleShape<G<Parts...>> || SequenceShape<G<Parts...>> || is_actor_ref<G<Parts...>>) &&
    (is_spelled<Parts> && ...);

template <class M>
inline constexpr auto message_letters = []() {
    constexpr std::size_t size = []() {
        SpellingBuffer counter;
        Spelled<M>::write(counter);
        return counter.size;
    }();
    std::array<char, size> letters{};
    SpellingBuffer out{letters.data()};
    Spelled<M>::write(out);
    return letters;
}();

template <class M> constexpr std::string_view message_name()
{
    if constexpr (is_spelled<M>) {
        return {message_letters<M>.data(), message_letters<M>.size()};
    }
    return {};
}

} // namespace detail

// Returns the value of `type_info<M>::wire`.
template <class M> WireMessage wire_message(std::uint32_t revision = 1) noexcept
{
    void (*create)(void*) = nullptr;
    if constexpr (detail::HasDefault<M>) {
        create = &detail::create_message<M>;
    }
    return WireMessage(detail::message_name<M>(), revision, detail::payload_operations<M>,
                       detail::wire_type<M>, create);
}

} // namespace janus
