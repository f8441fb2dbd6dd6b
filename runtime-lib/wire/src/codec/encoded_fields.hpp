#pragma once
// Splits and extends encoded records and collections without knowing their types, and decodes the
// runtime's own records. The input may be untrusted, and must outlive the results.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <janus/codec.hpp>
#include <janus/detail/codec/codec_format.hpp>

namespace janus::detail {

/// A field of a record, or an element of a collection.
struct EncodedPart {
    std::uint32_t tag = 0;       ///< Is 0 for an element.
    std::string_view bytes = {}; ///< The head and the value.
    std::string_view head = {};  ///< The key of a field, and the kinds of nested options.
    /// The bytes after the length prefix. A number and a null have none.
    std::optional<std::string_view> content = {};
};

/// Iterates over the fields of an encoded record.
class FieldCursor {
public:
    explicit FieldCursor(std::string_view record) : rest_(record) {}

    /// Returns the next field, or nothing at the end of the record and at a damaged field.
    std::optional<EncodedPart> next();
    /// Returns the bytes that `next` has not returned. If any remain at the end, they are damaged.
    std::string_view rest() const { return rest_; }

private:
    std::string_view rest_;
};

/// Returns the first field with this tag, or a part without bytes.
EncodedPart find_encoded_field(std::string_view record, std::uint32_t tag);

/// Does the same for the tags that lead through nested records.
EncodedPart field_at_path(std::string_view record, std::span<std::uint32_t const> path);

/// Returns whether the key of the field `name`, with a length prefix, occurs anywhere in `bytes`.
bool may_hold_counted_field(std::string_view bytes, std::string_view name);

/// Returns whether the field may contain a `Serialized<T>`. Equal C++ objects, such as two
/// `std::unordered_map`s, need not have equal encodings.
bool may_hold_archive(std::string_view field);

/// Returns the key of a field whose value has a length prefix, as a string or a record has.
constexpr std::uint64_t counted_field_key(std::uint32_t tag)
{
    return std::uint64_t{tag} << 3 | static_cast<unsigned>(WireKind::bytes);
}

/// Appends such a field to a record.
inline void append_counted_field(std::string& record, std::uint32_t tag, std::string_view content)
{
    append_varint(record, counted_field_key(tag));
    append_counted(record, content);
}

/// Replaces the one byte that was reserved at `start` with the length of all that follows it.
inline void fill_in_length(std::string& out, std::size_t start)
{
    std::size_t const size = out.size() - start - 1;
    if (size < 0x80) {
        out[start] = static_cast<char>(size);
    } else {
        std::string length;
        append_varint(length, size);
        out.replace(start, 1, length);
    }
}

/// Returns the elements in the content of a collection, up to the first damaged one.
std::vector<EncodedPart> encoded_elements(std::string_view collection);

/// Decodes the result of `encode`, or returns nothing if it is malformed. Unlike `decode`, this
/// accepts unknown fields. A record with NewerFields keeps them, and any other skips them.
template <class T> Option<T> decode_record(std::string_view bytes)
{
    StateReader reader(bytes, Unknown::skip);
    Option<T> value;
    reader.read_field(1, value);
    Unit no_other_fields;
    reader.read_record(no_other_fields);
    return reader.failed() ? Option<T>() : std::move(value);
}

} // namespace janus::detail
