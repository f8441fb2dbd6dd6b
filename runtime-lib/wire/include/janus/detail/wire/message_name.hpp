#pragma once
// Computes, at compile time, the names by which nodes identify a message type.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <type_traits>

#include <janus/actor_ref.hpp>
#include <janus/detail/codec/enum_names.hpp>
#include <janus/reply.hpp>
#include <janus/values.hpp>
#include <janus/values/pid.hpp>
#include <janus/values/reflection/type_spelling.hpp>
#include <janus/values/reflection/value_shape.hpp>

namespace janus::detail {

template <class T> inline constexpr bool is_actor_ref = false;
template <class M> inline constexpr bool is_actor_ref<ActorRef<M>> = true;

template <> struct Spelled<Pid> {
    static constexpr void write(SpellingBuffer& out) { out.add("Pid"); }
};
template <class T> struct Spelled<Reply<T>> {
    static constexpr void write(SpellingBuffer& out)
    {
        out.add("Reply");
        write_arguments<T>(out);
    }
};
template <class... Messages> struct Spelled<OneOf<Messages...>> {
    static constexpr void write(SpellingBuffer& out)
    {
        out.add("OneOf");
        write_arguments<Messages...>(out);
    }
};

/// Whether `Spelled` can name the type, which may be a type argument of a generic message.
template <class T>
inline constexpr bool is_spelled =
    HasTypeInfo<T> || std::is_arithmetic_v<T> || Integer<T> || TextShape<T> || TimeShape<T> ||
    std::is_void_v<T> || std::is_same_v<T, Unit> || std::is_same_v<T, Error> ||
    std::is_same_v<T, Pid>;
template <class T, class Tag> inline constexpr bool is_spelled<Unique<T, Tag>> = true;
template <class T, std::size_t n>
inline constexpr bool is_spelled<std::array<T, n>> = is_spelled<T>;
template <template <class...> class G, class... Parts>
inline constexpr bool is_spelled<G<Parts...>> =
    (HasTypeInfo<G<Parts...>> || OptionShape<G<Parts...>> || ResultShape<G<Parts...>> ||
     TupleShape<G<Parts...>> || SequenceShape<G<Parts...>> || is_actor_ref<G<Parts...>> ||
     is_instance<GrainRef, G<Parts...>> || is_instance<Reply, G<Parts...>> ||
     is_one_of<G<Parts...>>::value) &&
    (is_spelled<Parts> && ...);

/// The characters of the name of `M`. The first pass counts them, and the second writes them.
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

/// Returns the name of a message type with its type arguments, or an empty string if it has none.
template <class M> constexpr std::string_view message_name()
{
    if constexpr (is_spelled<M>) {
        return {message_letters<M>.data(), message_letters<M>.size()};
    }
    return {};
}

/// Returns the names from `@was`, the most recent first. They do not include type arguments.
template <class M> constexpr std::span<std::string_view const> former_message_names()
{
    if constexpr (requires { type_info<M>::former_names; }) {
        return detail::span_of(type_info<M>::former_names);
    } else {
        return {};
    }
}

/// Returns the type arguments in the name of a message type, such as "[i64]", or an empty string.
constexpr std::string_view arguments_in(std::string_view name)
{
    return name.substr(std::min(name.find('['), name.size()));
}

/// Returns the tag that identifies `M` in a value that holds a message of one of several protocols.
/// As with a field, the tag is derived from the first name that the type ever had.
template <class M> constexpr std::uint32_t protocol_tag()
{
    std::string_view const name = message_name<M>();
    std::string_view const arguments = arguments_in(name);
    auto const former = former_message_names<M>();
    std::string_view const base =
        former.empty() ? name.substr(0, name.size() - arguments.size()) : former.back();
    return field_tag(base) * 31 + field_tag(arguments);
}

} // namespace janus::detail
