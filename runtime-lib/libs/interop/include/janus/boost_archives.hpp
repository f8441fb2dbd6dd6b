#pragma once
// Makes generated types and Janus's strings and collections serializable with the archives of
// Boost.Serialization: text, binary and XML. Include it before the first such use, and link
// Boost::serialization. It has no state of its own; any thread may use it.

#include <array>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include <boost/serialization/array_optimization.hpp>
#include <boost/serialization/binary_object.hpp>
#include <boost/serialization/level.hpp>
#include <boost/serialization/nvp.hpp>
#include <boost/serialization/serialization.hpp>
#include <boost/serialization/string.hpp>
#include <boost/serialization/traits.hpp>
#include <boost/type_traits/is_enum.hpp>

#include <janus/detail/codec/archive_error.hpp>
#include <janus/serialized.hpp>

namespace janus::detail {

template <class T>
concept HandleShape = is_actor_ref<T> || is_instance<Reply, T>;

/// The classes that this header serializes in place of their own `serialize`, if they have one.
template <class T>
concept JanusClass = std::is_class_v<T> && !ArrayShape<T> &&
                     (HasTypeInfo<T> || TextShape<T> || TimeShape<T> || SequenceShape<T> ||
                      OptionShape<T> || ResultShape<T> || BoxShape<T> || UniqueShape<T> ||
                      HandleShape<T> || is_instance<Serialized, T> || std::is_same_v<T, Error> ||
                      std::is_same_v<T, Unit> || std::is_same_v<T, Pid>);

/// An enum or flags that Boost must leave to this header, because Boost would not check a value
/// that it loads, and would cut each value down to an `int`.
template <class T>
concept CheckedEnum = JanusEnum<std::remove_cv_t<T>>;

template <class Archive> class BoostAdapter;

/// Nests a part of a value in the archive. Boost must not track its address, because copies of a
/// collection share their elements, and a tracked object is saved only once.
template <class T>
struct UntrackedPart
    : boost::serialization::traits<UntrackedPart<T>, boost::serialization::object_serializable,
                                   boost::serialization::track_never> {
    explicit UntrackedPart(T& part) : value(part) {}

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        BoostAdapter<Archive>(archive).parts_of(value);
    }

    T& value;
};

/// Passes a Janus value to or from one of Boost's archives. It converts what those archives would
/// reject or damage: 128-bit integers, characters, 64-bit enums, infinities, NaN, and field names
/// that are not valid in XML.
template <class Archive> class BoostAdapter {
public:
    explicit BoostAdapter(Archive& archive) : archive_(archive) {}

    template <class T> BoostAdapter& operator&(boost::serialization::nvp<T> const& named)
    {
        std::string const name = named.name();
        bool const is_positional = name[0] >= '0' && name[0] <= '9';
        field((is_positional ? "item" + name : name).c_str(), named.value());
        return *this;
    }

    template <class T> void parts_of(T& value)
    {
        check_nesting_of<T>();
        if constexpr (std::is_same_v<T, String>) {
            field("text", value);
        } else if constexpr (std::is_same_v<T, Bytes>) {
            bytes(value);
        } else if constexpr (std::is_same_v<T, ArchivedValue>) {
            Bytes encoded(is_loading ? std::string() : value.save());
            bytes(encoded);
            if constexpr (is_loading) {
                value.load(encoded.view());
            }
        } else if constexpr (Integer<T>) {
            wide_integer(value);
        } else if constexpr (CheckedEnum<T>) {
            lone_enum(value);
        } else if constexpr (ArrayShape<T>) {
            for (auto& element : value) {
                field("item", element);
            }
        } else if constexpr (SequenceShape<T>) {
            collection(value);
        } else if constexpr (TupleShape<T>) {
            std::apply([this](auto&... parts) { (this->field("item", parts), ...); }, value);
        } else if constexpr (OptionShape<T> || BoxShape<T>) {
            optional(value);
        } else if constexpr (UniqueShape<T>) {
            field("value", value.value());
        } else if constexpr (ResultShape<T>) {
            result(value);
        } else if constexpr (HandleShape<T>) {
            handle(value);
        } else if constexpr (std::is_same_v<T, Pid>) {
            field("number", value.number);
            field("node", value.node);
        } else if constexpr (Sum<T>) {
            sum(value);
        } else {
            value.serialize(*this, 0U);
        }
    }

private:
    static constexpr bool is_loading = Archive::is_loading::value;
    static constexpr char const* unknown_value = "has a value that the program does not know";
    static constexpr bool is_binary =
        boost::serialization::use_array_optimization<Archive>::template apply<double>::type::value;

    template <class T> void field(char const* name, T& value)
    {
        if constexpr (std::is_enum_v<T>) {
            converted<std::underlying_type_t<T>>(name, value);
            if constexpr (is_loading && HasTypeInfo<T>) {
                require(is_known_value(value), name, unknown_value);
            }
        } else if constexpr (std::is_same_v<T, char32_t>) {
            converted<std::uint32_t>(name, value);
        } else if constexpr (std::is_floating_point_v<T> && !is_binary) {
            float_as_text(name, value);
        } else if constexpr (std::is_same_v<T, String>) {
            std::string text(value.view());
            field(name, text);
            if constexpr (is_loading) {
                value = String(text);
            }
        } else if constexpr (JanusClass<T> || ArrayShape<T> || TupleShape<T> ||
                             std::is_same_v<T, ArchivedValue> || (Integer<T> && sizeof(T) > 8)) {
            UntrackedPart<T> part(value);
            archive_& boost::serialization::make_nvp(name, part);
        } else {
            archive_& boost::serialization::make_nvp(name, value);
        }
    }

    // An enum that fits an `int` has the form in which Boost saves any other enum.
    template <class T> void lone_enum(T& value)
    {
        if constexpr (sizeof(T) > sizeof(int)) {
            field("value", value);
        } else {
            auto number = static_cast<int>(value);
            field(nullptr, number);
            if constexpr (is_loading) {
                auto const loaded = static_cast<T>(number);
                require(static_cast<int>(loaded) == number && is_known_value(loaded), "value",
                        unknown_value);
                value = loaded;
            }
        }
    }

    template <class As, class T> void converted(char const* name, T& value)
    {
        auto number = static_cast<As>(value);
        field(name, number);
        if constexpr (is_loading) {
            value = static_cast<T>(number);
        }
    }

    template <class T> void wide_integer(T& value)
    {
        auto high = static_cast<std::uint64_t>(static_cast<u128>(value) >> 64);
        auto low = static_cast<std::uint64_t>(value);
        field("high", high);
        field("low", low);
        if constexpr (is_loading) {
            value = static_cast<T>(u128{high} << 64 | low);
        }
    }

    template <class T> void float_as_text(char const* name, T& value)
    {
        constexpr std::size_t max_length = 32; // the shortest form of a double has at most 24
        std::array<char, max_length> digits{};
        std::string text(digits.data(),
                         std::to_chars(digits.data(), digits.data() + max_length, value).ptr);
        field(name, text);
        if constexpr (is_loading) {
            char const* const end = text.data() + text.size();
            auto const parsed = std::from_chars(text.data(), end, value);
            require(parsed.ec == std::errc() && parsed.ptr == end, name, "is not a number");
        }
    }

    void bytes(Bytes& value)
    {
        std::string content(value.view());
        std::uint64_t size = content.size();
        field("size", size);
        content.resize(size);
        if (size != 0) {
            auto binary = boost::serialization::make_binary_object(content.data(), content.size());
            field("data", binary);
        }
        if constexpr (is_loading) {
            value = Bytes(content);
        }
    }

    // Saving goes through const access, so that shared storage is not copied.
    template <class T> void collection(T& value)
    {
        using Element = typename T::value_type;
        auto count = static_cast<std::uint64_t>(value.len());
        field("count", count);
        if constexpr (is_loading) {
            value = T();
            for (std::uint64_t i = 0; i < count; ++i) {
                Element element{};
                field("item", element);
                add_element(value, std::move(element));
            }
        } else {
            for (Element const& element : std::as_const(value)) {
                field("item", const_cast<Element&>(element));
            }
        }
    }

    template <class T> void optional(T& value)
    {
        using Content = typename T::value_type;
        auto has_value = static_cast<bool>(value);
        field("has_value", has_value);
        if constexpr (is_loading) {
            value = has_value ? T(Content{}) : T();
        }
        if (has_value) {
            field("value", const_cast<Content&>(*std::as_const(value)));
        }
    }

    template <class T> void result(T& value)
    {
        bool is_ok = value.is_ok();
        field("is_ok", is_ok);
        if constexpr (is_loading) {
            value = is_ok ? T(typename T::value_type{})
                          : T(Failure<typename T::error_type>{typename T::error_type{}, {}});
        }
        if (is_ok) {
            field("value", *value);
        } else {
            field("error", value.error());
        }
    }

    template <class T> void handle(T& value)
    {
        if constexpr (is_loading) {
            value = T();
        } else if (!(value == T())) {
            throw ArchiveError("an ActorRef or a Reply that is in use cannot be saved, because it "
                               "has a meaning only in the running program");
        }
    }

    // The case is saved by name, so that cases may be added and reordered.
    template <class T> void sum(T& value)
    {
        std::string name(case_name(value));
        field("case", name);
        if constexpr (is_loading) {
            require(select_case(value, value.value, name), name.c_str(),
                    "is a case that the program does not know");
        }
        visit_case(value, [this]<class Payload>(Payload& payload) {
            if constexpr (Record<Payload>) {
                payload.serialize(*this, 0U);
            }
        });
    }

    template <class T, template <class...> class V, class... Cases>
    static bool select_case(T& value, V<Cases...> const&, std::string_view name)
    {
        std::size_t i = 0;
        return ((type_info<T>::cases[i++] == name && (value.value = Cases{}, true)) || ...);
    }

    static void require(bool holds, char const* name, char const* problem)
    {
        if (!holds) {
            throw ArchiveError('`' + std::string(name) + "` " + problem);
        }
    }

    Archive& archive_;
};

} // namespace janus::detail

/// Makes Boost's archives call `serialize` for an enum of Janus. They have no other hook for enums.
template <janus::detail::CheckedEnum T> struct boost::is_enum<T> : boost::false_type {};

/// Lets the archives of Boost.Serialization store Janus values.
namespace boost::serialization {

/// Saves an enum like a class without a version.
template <janus::detail::CheckedEnum T>
struct implementation_level_impl<T> : mpl::int_<object_serializable> {};

/// Saves or loads a generated type, or a string, option, result or collection of Janus. Throws
/// `janus::ArchiveError` when it saves an ActorRef or a Reply that is in use, or loads an unknown
/// case or value. Fields that hold functions are left out.
template <class Archive, class T>
    requires janus::detail::JanusClass<T> || janus::detail::CheckedEnum<T>
void serialize(Archive& archive, T& value, unsigned int const)
{
    janus::detail::BoostAdapter<Archive>(archive).parts_of(value);
}

} // namespace boost::serialization
