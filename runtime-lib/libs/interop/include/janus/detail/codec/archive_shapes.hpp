#pragma once
// How OutputArchive and InputArchive classify C++ types. A container of the standard library or of
// Boost has the encoding of the corresponding Janus collection. Compile-time only.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <iosfwd>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include <boost/serialization/array_wrapper.hpp>
#include <boost/serialization/collection_size_type.hpp>
#include <boost/serialization/item_version_type.hpp>
#include <boost/serialization/level.hpp>
#include <boost/serialization/serialization.hpp>

#include <janus/detail/codec/state_writer.hpp>

// These declarations spare every program the headers of the types that it does not use.
namespace boost {
namespace uuids {
struct uuid;
} // namespace uuids
namespace unordered {
template <class, class, class, class, class> class unordered_map;
template <class, class, class, class, class> class unordered_multimap;
template <class, class, class, class, class> class unordered_flat_map;
template <class, class, class, class, class> class unordered_node_map;
template <class, class, class, class> class unordered_flat_set;
template <class, class, class, class> class unordered_node_set;
} // namespace unordered
namespace container {
template <class, class, class, class> class flat_map;
template <class, class, class, class> class flat_multimap;
template <class, class, class> class flat_set;
template <class, class, class> class flat_multiset;
template <class, class, class> class vector;
template <class, std::size_t, class, class> class small_vector;
template <class, std::size_t, class> class static_vector;
} // namespace container
} // namespace boost

namespace janus::detail::serialize_lookup {

// This is as general as Boost's own `serialize`, which calls the member function. A call is
// therefore ambiguous unless the type has an overload of its own.
template <class Archive, class T> void serialize(Archive&, T&, unsigned);

template <class T, class Archive>
concept HasFreeSerialize = requires(Archive& archive, T& value) {
    serialize(archive, value, boost::serialization::version_type());
};

// The member may be private. If it exists, its name is ambiguous in a class with both bases.
struct OtherBase {
    int serialize;
};
template <class T> struct BothBases : T, OtherBase {};

} // namespace janus::detail::serialize_lookup

namespace janus::detail {

/// The tag of the field that holds a class version other than 0. No identifier has this name.
inline constexpr std::uint32_t class_version_tag = field_tag("class version");

/// Boost's code for containers asks an archive for this number to recognise its own old layouts.
/// It is the number of Boost 1.81, and must not change with the installed Boost.
inline constexpr unsigned archive_library_version = 19;

template <class T, template <class...> class... Templates>
inline constexpr bool is_instance_of_any = (is_instance<Templates, T> || ...);

template <class T>
concept StdCollection =
    is_instance_of_any<T, std::map, std::multimap, std::unordered_map, std::unordered_multimap,
                       std::set, std::multiset, std::unordered_set, std::unordered_multiset,
                       std::vector, std::deque, std::list, std::basic_string>;

/// `boost::unordered_set` and `unordered_multiset` are missing on purpose. Stored states hold them
/// in the layout of Boost's own `serialize`.
template <class T>
concept BoostHashTable =
    is_instance_of_any<T, boost::unordered::unordered_map, boost::unordered::unordered_multimap,
                       boost::unordered::unordered_flat_map, boost::unordered::unordered_node_map,
                       boost::unordered::unordered_flat_set, boost::unordered::unordered_node_set>;

template <class T>
inline constexpr bool is_boost_container =
    is_instance_of_any<T, boost::container::flat_map, boost::container::flat_multimap,
                       boost::container::flat_set, boost::container::flat_multiset,
                       boost::container::vector>;
template <class T, std::size_t n, class... Rest>
inline constexpr bool is_boost_container<boost::container::small_vector<T, n, Rest...>> = true;
template <class T, std::size_t n, class Options>
inline constexpr bool is_boost_container<boost::container::static_vector<T, n, Options>> = true;

/// Boost has no `serialize` for the types of Boost.Container, so a program may have its own.
template <class T, class Archive>
concept ArchivedCollection =
    StdCollection<T> || BoostHashTable<T> ||
    (is_boost_container<T> && !serialize_lookup::HasFreeSerialize<T, Archive>);

template <class T>
concept BoostPrimitive =
    (boost::serialization::implementation_level<T>::value == boost::serialization::primitive_type);

/// Whether `T` has a free or a member `serialize`. The private members of a final class or a union
/// cannot be detected, so such a type is assumed to have one unless it is a primitive.
template <class T, class Archive> constexpr bool has_serialize()
{
    if constexpr (serialize_lookup::HasFreeSerialize<T, Archive> ||
                  requires(T& value, Archive& archive) { value.serialize(archive, 0U); }) {
        return true;
    } else if constexpr (std::is_class_v<T> && !std::is_final_v<T>) {
        return !requires { &serialize_lookup::BothBases<T>::serialize; };
    } else {
        return (std::is_class_v<T> || std::is_union_v<T>) && !BoostPrimitive<T>;
    }
}

/// A `BOOST_STRONG_TYPEDEF` that is a primitive. It has the encoding of the value that it wraps.
template <class T, class Archive>
concept StrongTypedef = std::is_convertible_v<T&, decltype(T::t)&> && sizeof(T) == sizeof(T::t) &&
                        !has_serialize<T, Archive>() && BoostPrimitive<T>;

/// Any other primitive is stored as text, because its bytes may hold pointers or padding.
template <class T>
concept TextPrimitive =
    BoostPrimitive<T> && requires(std::ostream& out, std::istream& in, T& value) {
        out << std::as_const(value);
        in >> value;
    };

/// Returns what `write` prints for `value`, with the classic locale and all digits of a `double`.
std::string primitive_text(void const* value, void (*write)(std::ostream&, void const*));
/// Lets `read` parse `text` into `value`. Returns whether it has succeeded and used all the text.
bool parse_primitive(std::string_view text, void* value, void (*read)(std::istream&, void*));

template <class T> bool parse_primitive(std::string_view text, T& value)
{
    return detail::parse_primitive(text, std::addressof(value), [](std::istream& in, void* target) {
        in >> *static_cast<T*>(target);
    });
}

/// Fails to compile, and says why the archives do not support `T`.
template <class T> void refuse_type()
{
    static_assert(!BoostPrimitive<T>,
                  "Janus stores a primitive_type as text: declare its operators << and >> for "
                  "streams, or give it a `serialize` function");
    static_assert(BoostPrimitive<T>,
                  "Janus cannot store this type: give it a `serialize` function, or include the "
                  "header of Boost.Serialization that has one");
}

template <class T>
concept StdTuple = TupleShape<T> || is_instance<std::pair, T>;
template <class T>
concept FixedArray = ArrayShape<T> || std::is_bounded_array_v<T>;

/// The type into which an element of a collection is loaded: the key of a map is not const there.
template <class T> struct LoadedElement {
    using type = typename T::value_type;
};
template <class T>
    requires requires { typename T::mapped_type; }
struct LoadedElement<T> {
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
template <class T, class Archive> constexpr WireKind archived_kind()
{
    static_assert(!std::is_pointer_v<T> && !is_instance<std::shared_ptr, T> &&
                      !is_instance<std::unique_ptr, T> && !is_instance<std::weak_ptr, T>,
                  "Janus's archives hold values, not pointers: save the object itself");
    static_assert(!std::is_same_v<T, long double>, "long double has no portable encoding");
    if constexpr (ArchivedNumber<T>) {
        return static_kind<NumberFor<T>>();
    } else if constexpr (is_instance<std::optional, T>) {
        return WireKind::mixed;
    } else if constexpr (StrongTypedef<T, Archive>) {
        return archived_kind<decltype(T::t), Archive>();
    } else {
        return static_kind<T>();
    }
}

} // namespace janus::detail
