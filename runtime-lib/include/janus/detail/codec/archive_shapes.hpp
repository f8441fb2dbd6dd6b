#pragma once
// How OutputArchive and InputArchive classify C++ types. A standard container has the encoding of
// the corresponding Janus collection. Compile-time only.

#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include <boost/serialization/array_wrapper.hpp>
#include <boost/serialization/collection_size_type.hpp>
#include <boost/serialization/item_version_type.hpp>

#include <janus/detail/codec/state_writer.hpp>

namespace janus::detail {

/// The tag of the field that holds a class version other than 0. No identifier has this name.
inline constexpr std::uint32_t class_version_tag = field_tag("class version");

/// Boost's code for containers asks an archive for this number to recognise its own old layouts.
/// It is the number of Boost 1.81, and must not change with the installed Boost.
inline constexpr unsigned archive_library_version = 19;

template <class T>
concept StdMap = is_instance<std::map, T> || is_instance<std::multimap, T> ||
                 is_instance<std::unordered_map, T> || is_instance<std::unordered_multimap, T>;
template <class T>
concept StdSet = is_instance<std::set, T> || is_instance<std::multiset, T> ||
                 is_instance<std::unordered_set, T> || is_instance<std::unordered_multiset, T>;
template <class T>
concept StdCollection =
    StdMap<T> || StdSet<T> || is_instance<std::vector, T> || is_instance<std::deque, T> ||
    is_instance<std::list, T> || is_instance<std::basic_string, T>;
template <class T>
concept StdTuple = TupleShape<T> || is_instance<std::pair, T>;
template <class T>
concept FixedArray = ArrayShape<T> || std::is_bounded_array_v<T>;

/// The type into which an element of a collection is loaded: the key of a map is not const there.
template <class T> struct LoadedElement {
    using type = typename T::value_type;
};
template <StdMap T> struct LoadedElement<T> {
    using type = std::pair<typename T::key_type, typename T::mapped_type>;
};

/// An enum that Janus code declares. An `extern enum` is not one, because the encoding of a C++
/// class must not depend on whether that declaration exists, or on the cases that it lists.
template <class T>
concept JanusEnum = std::is_enum_v<T> && HasTypeInfo<T> && !requires { type_info<T>::is_extern; };

/// Returns a value of the integer type that represents `T`, or nothing if `T` is not a number.
/// Characters are unsigned, because the sign of `char` differs between platforms.
template <class T> constexpr auto number_for()
{
    if constexpr (std::is_enum_v<T> && !JanusEnum<T>) {
        return number_for<std::underlying_type_t<T>>();
    } else if constexpr (std::is_same_v<T, bool>) {
        return std::uint8_t{};
    } else if constexpr (Integer<T> && !std::is_same_v<T, char>) {
        return T{};
    } else if constexpr (std::is_integral_v<T>) {
        return std::make_unsigned_t<T>{};
    } else if constexpr (std::is_same_v<T, boost::serialization::collection_size_type>) {
        return std::size_t{};
    } else if constexpr (std::is_same_v<T, boost::serialization::item_version_type>) {
        return 0U;
    }
}
template <class T> using NumberFor = decltype(number_for<T>());
template <class T>
concept ArchivedNumber = !std::is_void_v<NumberFor<T>>;

/// Whether `T` consists of Janus's own types only, which StateWriter and StateReader encode.
template <class T>
inline constexpr bool is_janus_value =
    std::is_arithmetic_v<T> || Integer<T> || TextShape<T> || TimeShape<T> || HasTypeInfo<T> ||
    std::is_same_v<T, Unit> || std::is_same_v<T, Error>;
template <class T, class Tag>
inline constexpr bool is_janus_value<Unique<T, Tag>> = is_janus_value<T>;
template <class T, std::size_t n>
inline constexpr bool is_janus_value<std::array<T, n>> = is_janus_value<T>;
template <template <class...> class G, class... Parts>
inline constexpr bool is_janus_value<G<Parts...>> =
    HasTypeInfo<G<Parts...>> ||
    ((is_janus_value<Parts> && ...) &&
     (OptionShape<G<Parts...>> || ResultShape<G<Parts...>> || BoxShape<G<Parts...>> ||
      TupleShape<G<Parts...>> || SequenceShape<G<Parts...>>));

/// Returns the kind that `T` is always encoded with, or `mixed` if that depends on the value.
template <class T> constexpr WireKind archived_kind()
{
    static_assert(!std::is_pointer_v<T> && !is_instance<std::shared_ptr, T> &&
                      !is_instance<std::unique_ptr, T> && !is_instance<std::weak_ptr, T>,
                  "Janus's archives hold values, not pointers: save the object itself");
    static_assert(!std::is_same_v<T, long double>, "long double has no portable encoding");
    if constexpr (ArchivedNumber<T>) {
        return static_kind<NumberFor<T>>();
    } else if constexpr (is_instance<std::optional, T>) {
        return WireKind::mixed;
    } else {
        return static_kind<T>();
    }
}

} // namespace janus::detail
