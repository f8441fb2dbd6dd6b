#pragma once
// Gives the steps of a schema migration (`migrate`) access to the state that an older revision of a
// grain has stored. Fields are read by name, as the type that the caller asks for. `get` ends the
// activation with StorageFailed if a field is absent or has another type. Not thread-safe.

#include <string_view>
#include <utility>
#include <vector>

#include <boost/core/nvp.hpp>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/detail/codec/state_reader.hpp>
#include <janus/error.hpp>
#include <janus/string.hpp>

namespace janus {

class OldState {
public:
    /// A field is taken from the first of the encoded `records` that has it. `unread` holds field
    /// tags, and a tag is removed when `get` or `read` has understood all of that field. The bytes
    /// of the records and `unread` must outlive this object.
    explicit OldState(std::vector<std::string_view> records,
                      std::vector<std::uint32_t>* unread = nullptr)
        : records_(std::move(records)), unread_(unread)
    {}

    /// Returns whether the old state has the field, of any type.
    bool has(String const& name) const;

    /// Returns a field as a `T`. Throws EscapedError if it is absent or has another type.
    template <class T> T get(std::string_view name) const
    {
        std::string_view const field = find(detail::field_tag(name));
        StateReader reader(field, Unknown::skip);
        T value = reader.make<T>();
        reader.read_field(detail::field_tag(name), value);
        if (field.empty() || reader.failed()) {
            refuse(name);
        }
        note_read(name, reader);
        return value;
    }

    /// Reads a field into `value`. Returns false, and leaves `value` unchanged, if the field is
    /// absent or has another type.
    template <class T> bool read(std::string_view name, T& value) const
    {
        std::string_view const field = find(detail::field_tag(name));
        if (field.empty()) {
            return false;
        }
        T read_value = value;
        StateReader reader(field, Unknown::skip);
        reader.read_field(detail::field_tag(name), read_value);
        if (reader.failed()) {
            return false;
        }
        value = std::move(read_value);
        note_read(name, reader);
        return true;
    }

private:
    // Returns the key and value of the first field with this tag, or an empty view.
    std::string_view find(std::uint32_t tag) const;
    void note_read(std::string_view name, StateReader const& reader) const;
    [[noreturn]] static void refuse(std::string_view name);

    std::vector<std::string_view> records_;
    std::vector<std::uint32_t>* unread_;
};

namespace detail {

/// An archive for `serialize` that loads the fields whose name and type are still compatible with
/// the old state, and leaves the other fields unchanged.
class CompatibleFieldReader {
public:
    using is_saving = std::false_type;
    using is_loading = std::true_type;

    explicit CompatibleFieldReader(OldState const& old) : old_(old) {}

    template <class T> CompatibleFieldReader& operator&(boost::serialization::nvp<T> const& field)
    {
        old_.read(field.name(), field.value());
        return *this;
    }
    template <class T> CompatibleFieldReader& operator&(StoredField<T> const& field)
    {
        old_.read(field.key, field.value());
        return *this;
    }

private:
    OldState const& old_;
};

} // namespace detail

} // namespace janus
