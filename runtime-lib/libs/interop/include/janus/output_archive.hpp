#pragma once
// OutputArchive: Janus's stored format as a saving archive of Boost.Serialization. It needs only
// Boost's headers. One thread uses an archive.

#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include <boost/mpl/bool.hpp>
#include <boost/serialization/library_version_type.hpp>
#include <boost/serialization/nvp.hpp>
#include <boost/serialization/serialization.hpp>
#include <boost/serialization/version.hpp>

#include <janus/detail/codec/archive_error.hpp>
#include <janus/detail/codec/archive_shapes.hpp>
#include <janus/detail/codec/state_writer.hpp>

namespace janus {

/// Saves classes that have `serialize` or `save`, Boost's primitive types, containers and Janus's
/// own types. Any other type, such as a pointer, fails to compile. A name-value pair becomes a
/// field of that name. Values without a name become the fields 1, 2 and so on, so an archive of one
/// such value equals the result of `janus::encode`.
class OutputArchive {
public:
    /// Tells Boost that this archive saves.
    using is_saving = boost::mpl::true_;
    /// Tells Boost that this archive does not load.
    using is_loading = boost::mpl::false_;

    /// Appends a value. Throws ArchiveError if it nests deeper than 64 levels, or if the `>>` of a
    /// primitive type cannot read what its `<<` writes. Lets the exceptions of a `save` function
    /// pass. The archive is unusable after an exception.
    template <class T> OutputArchive& operator<<(T const& value)
    {
        if constexpr (detail::is_instance<boost::serialization::nvp, T>) {
            write_field(detail::field_tag(value.name()), value.const_value());
        } else {
            write_field(++unnamed_fields_, value);
        }
        return *this;
    }
    /// Does the same as `<<`.
    template <class T> OutputArchive& operator&(T const& value) { return *this << value; }
    /// Appends `size` bytes as a value without a name.
    void save_binary(void const* data, std::size_t size);

    /// Does nothing, because registration matters only for pointers.
    template <class T> void register_type(T const* = nullptr) {}
    /// Returns the version of Boost's layouts for the containers that Boost itself serializes.
    boost::serialization::library_version_type get_library_version() const
    {
        return boost::serialization::library_version_type(detail::archive_library_version);
    }

    /// Returns everything that was saved, for an InputArchive.
    std::string const& bytes() const { return bytes_; }

private:
    using Kind = detail::WireKind;

    template <class T> void write_field(std::uint32_t tag, T const& value)
    {
        std::size_t const key = bytes_.size();
        detail::append_varint(bytes_, std::uint64_t{tag} << 3);
        set_kind(key, write_value(value));
    }
    // Writes the kind first if the type does not determine it.
    template <class T> void write_element(T const& value)
    {
        if constexpr (detail::archived_kind<T, OutputArchive>() == Kind::mixed) {
            std::size_t const position = bytes_.size();
            bytes_ += '\0';
            set_kind(position, write_value(value));
        } else {
            write_value(value);
        }
    }
    template <class T> Kind write_value(T const& value);
    template <class T> void write_body(T const& value);
    template <class Element, class Range> void write_elements(Range const& elements);
    template <class T> void write_primitive(T const& value);

    void set_kind(std::size_t position, Kind kind);
    // Appends the value of the only field that `writer` holds.
    Kind append_value_of(StateWriter const& writer);
    // These enclose a value that has its length in front. `open` returns where the value starts.
    std::size_t open();
    void close(std::size_t start);

    std::string bytes_;
    std::uint32_t unnamed_fields_ = 0; // counts the unnamed fields of the class being saved
    int depth_ = 0;
};

template <class T> detail::WireKind OutputArchive::write_value(T const& value)
{
    using namespace detail;
    constexpr Kind kind = archived_kind<T, OutputArchive>();
    if constexpr (ArchivedNumber<T>) {
        auto const number = static_cast<NumberFor<T>>(value);
        append_varint(bytes_, kind == Kind::signed_number ? zigzag(static_cast<i128>(number))
                                                          : static_cast<u128>(number));
    } else if constexpr (std::is_same_v<T, float>) {
        append_fixed(bytes_, std::bit_cast<std::uint32_t>(value), 4);
    } else if constexpr (std::is_same_v<T, double>) {
        append_fixed(bytes_, std::bit_cast<std::uint64_t>(value), 8);
    } else if constexpr (is_instance<std::optional, T>) {
        if (!value) {
            return Kind::null;
        }
        write_element(*value);
        constexpr Kind content = archived_kind<typename T::value_type, OutputArchive>();
        return content == Kind::mixed ? Kind::some : content;
    } else if constexpr (StrongTypedef<T, OutputArchive>) {
        return write_value(value.t);
    } else if constexpr (is_janus_value<T> && !StdTuple<T> && !FixedArray<T>) {
        StateWriter writer(depth_);
        writer.write_field(1, value);
        return append_value_of(writer);
    } else {
        std::size_t const start = open();
        write_body(value);
        close(start);
    }
    return kind;
}

template <class T> void OutputArchive::write_body(T const& value)
{
    using namespace detail;
    if constexpr (std::is_same_v<T, std::string>) {
        bytes_ += value;
    } else if constexpr (std::is_same_v<T, boost::uuids::uuid>) {
        bytes_.append(value.begin(), value.end());
    } else if constexpr (ArchivedCollection<T, OutputArchive>) {
        write_elements<typename T::value_type>(value);
    } else if constexpr (FixedArray<T>) {
        write_elements<std::remove_cvref_t<decltype(value[0])>>(value);
    } else if constexpr (is_instance<boost::serialization::array_wrapper, T>) {
        write_elements<std::remove_cvref_t<decltype(*value.address())>>(
            std::span(value.address(), value.count()));
    } else if constexpr (StdTuple<T>) {
        std::uint32_t tag = 0;
        std::apply([&](auto const&... parts) { (write_field(++tag, parts), ...); }, value);
    } else if constexpr (has_serialize<T, OutputArchive>()) {
        constexpr unsigned version = boost::serialization::version<T>::value;
        if constexpr (version != 0) {
            write_field(class_version_tag, version);
        }
        std::uint32_t const outer = std::exchange(unnamed_fields_, 0);
        // `serialize` is one function for both directions, and therefore not const.
        boost::serialization::serialize_adl(*this, const_cast<T&>(value), version);
        unnamed_fields_ = outer;
    } else if constexpr (TextPrimitive<T>) {
        write_primitive(value);
    } else {
        refuse_type<T>();
    }
}

template <class T> void OutputArchive::write_primitive(T const& value)
{
    std::string const text =
        detail::primitive_text(std::addressof(value), [](std::ostream& out, void const* source) {
            out << *static_cast<T const*>(source);
        });
    // A grain could never be activated again if it stored such a text, for example "inf".
    if (T copy = value; !detail::parse_primitive(text, copy)) {
        throw ArchiveError("the operator >> of a primitive type cannot read what its << writes");
    }
    bytes_ += text;
}

template <class Element, class Range> void OutputArchive::write_elements(Range const& elements)
{
    constexpr auto kind = static_cast<unsigned>(detail::archived_kind<Element, OutputArchive>());
    detail::append_varint(bytes_, (static_cast<u128>(std::size(elements)) << 3) | kind);
    for (Element const& element : elements) {
        write_element(element);
    }
}

} // namespace janus
