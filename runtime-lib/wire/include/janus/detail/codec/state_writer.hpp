#pragma once
// StateWriter encodes a value for storage. It has the interface of a Boost.Serialization output
// archive, so that one `serialize` function works for both. `failed()` reports that a value nests
// too deeply, or holds an enum without a declared case.
// Not thread-safe.

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <boost/core/nvp.hpp>

#include <janus/detail/codec/binary_codec.hpp>

namespace janus {

namespace detail {

template <class T> void check_storable(T const* value);

/// An archive that calls `check_storable` for each field.
struct StorableFields {
    template <class T> StorableFields& operator&(boost::serialization::nvp<T> const& field)
    {
        detail::check_storable(std::addressof(field.const_value()));
        return *this;
    }
};

template <template <class...> class V, class... Parts> void check_parts(V<Parts...> const*)
{
    (detail::check_storable<Parts>(nullptr), ...);
}

template <template <class...> class V, class... Cases> void check_cases(V<Cases...> const*)
{
    static_assert((HasDefault<Cases> && ...), "a stored case needs a default value");
    (detail::check_storable<std::conditional_t<Record<Cases>, Cases, bool>>(nullptr), ...);
}

/// Does not compile if a part of `T` cannot be stored. It is instantiated, but never runs.
template <class T> void check_storable([[maybe_unused]] T const* value)
{
    if constexpr (SequenceShape<T> || OptionShape<T> || BoxShape<T> || UniqueShape<T>) {
        static_assert(HasDefault<typename T::value_type>, "a stored part needs a default value");
        detail::check_storable<typename T::value_type>(nullptr);
    } else if constexpr (TupleShape<T>) {
        detail::check_parts(value);
    } else if constexpr (ResultShape<T>) {
        detail::check_storable<typename T::value_type>(nullptr);
        detail::check_storable<typename T::error_type>(nullptr);
    } else if constexpr (Sum<T> && HasTypeInfo<T>) {
        detail::check_cases(&value->value);
    } else if constexpr (wire_form<T>() == WireForm::record) {
        StorableFields fields;
        const_cast<T*>(value)->serialize(fields, 0u);
    } else {
        static_assert(static_kind<T>() != WireKind::bytes || std::is_enum_v<T> || TextShape<T> ||
                          wire_type<T>.variety == WireVariety::archived,
                      "this type cannot be stored");
    }
}

/// Returns the WireType of `T`, and does not compile if `T` cannot be stored.
template <class T> WireType const& stored_type()
{
    // The call only instantiates the checks.
    if (false) {
        detail::check_storable<T>(nullptr);
    }
    return wire_type<T>;
}

} // namespace detail

class StateWriter final : public detail::BinaryWriter {
public:
    // Boost's archives declare their direction in this way.
    using is_saving = std::true_type;
    using is_loading = std::false_type;

    /// `depth` is the nesting depth of the place where the output will be inserted.
    explicit StateWriter(int depth = 0) : depth_(depth) {}
    explicit StateWriter(detail::Enums enums) { enums_ = enums; }

    template <class T> StateWriter& operator&(boost::serialization::nvp<T> const& part)
    {
        write_field(detail::field_tag(part.name()), part.const_value());
        return *this;
    }
    template <class T> StateWriter& operator&(StoredField<T> const& part)
    {
        write_field(detail::field_tag(part.key), part.const_value());
        return *this;
    }
    template <class T> StateWriter& operator<<(boost::serialization::nvp<T> const& part)
    {
        return *this & part;
    }

    /// Writes the fields of `record` at the top level. Call it only once.
    template <class T> void write_record(T const& record)
    {
        if constexpr (detail::Record<T>) {
            const_cast<T&>(record).serialize(*this, 0u);
        }
    }
    /// Writes one field with this tag.
    template <class T> void write_field(std::uint32_t tag, T const& value)
    {
        write_keyed(tag, std::addressof(value), detail::stored_type<T>());
    }
    using BinaryWriter::write_keyed;
    /// Writes a value as an element of a collection, which has no key.
    template <class T> void write_element(T const& value)
    {
        write_element(std::addressof(value), detail::stored_type<T>());
    }
    void write_element(void const* value, detail::WireType const& type);

    /// Appends fields that are already encoded; see NewerFields.
    void remaining_fields(Bytes const& fields) { bytes_ += fields.view(); }
    void remaining_fields(Bytes& fields) override { bytes_ += fields.view(); }
    void save_error(detail::ErrorValue const& error, String const& known_text) override;

    /// Reserves `size` bytes in all, so that the output is not copied while it grows.
    void reserve(std::size_t size) { bytes_.reserve(size); }

    /// Returns whether a value could not be encoded, in which case the bytes must not be used.
    bool failed() const { return failed_; }
    std::string const& bytes() const { return bytes_; }
    std::string take() { return std::move(bytes_); }

private:
    void field(std::string_view name, void* value, detail::WireType const& type) override;
    void unencoded_field(void*, detail::WireType const&) override {}
    bool archived_bytes(std::string_view& bytes) override;
    void fail(std::string_view) override { failed_ = true; }
    void write_counted(void const* value, detail::WireType const& type) override;
    detail::WireKind write_other(void const* value, detail::WireType const& type) override;
    void write_text(std::string_view text);

    int depth_ = 0;
    bool failed_ = false;
};

} // namespace janus
