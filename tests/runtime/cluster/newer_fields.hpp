#pragma once
// Adds an unknown field to every record inside an encoded value, as a newer Janus might.

#include <janus/codec.hpp>
#include <janus/grain_ref.hpp>

#include "codec/encoded_fields.hpp"
#include "delivery/stored_message.hpp"

namespace newer_fields_test {

using namespace janus::detail;

inline constexpr std::string_view kept_text = "<kept>";

inline std::string counted_field(std::uint32_t tag, std::string_view content)
{
    std::string field;
    append_counted_field(field, tag, content);
    return field;
}

inline std::string newer_field(std::string_view text = kept_text)
{
    return counted_field(field_tag("of a newer Janus"), text);
}

// Keys, tuples and errors have no NewerFields, so their unknown fields are skipped.
template <class T>
concept ClosedValue = TupleShape<T> || Among<T, GrainId, CallKey, janus::Error, janus::AskError>;

struct FieldAdder {
    bool includes_closed_values = true;

    template <class T> std::string field(std::uint32_t tag, T const& value) const
    {
        janus::StateWriter writer;
        writer.write_field(tag, value);
        return part(*FieldCursor(writer.bytes()).next(), value);
    }

private:
    template <class T> std::string part(EncodedPart const& encoded, T const& value) const
    {
        if constexpr (OptionShape<T>) {
            return value.is_some() ? part(encoded, *value) : std::string(encoded.bytes);
        } else if constexpr (TextShape<T> || static_kind<T>() != WireKind::bytes) {
            return std::string(encoded.bytes);
        } else {
            bool const adds_skipped = ClosedValue<T> && includes_closed_values;
            std::string grown(encoded.head);
            append_counted(grown, body(*encoded.content, value) +
                                      (adds_skipped ? newer_field("<skipped>") : ""));
            return grown;
        }
    }

    template <class T> std::string body(std::string_view encoded, T const& value) const
    {
        std::string grown;
        if constexpr (TupleShape<T>) {
            grown = field(1, std::get<0>(value)) + field(2, std::get<1>(value));
        } else if constexpr (ClosedValue<T>) {
            grown = encoded;
        } else if constexpr (SequenceShape<T>) {
            append_varint(grown, ByteCursor(encoded).varint());
            auto element = value.begin();
            for (EncodedPart const& each : encoded_elements(encoded)) {
                grown += part(each, *element);
                ++element;
            }
        } else if constexpr (janus::Sum<T>) {
            ByteCursor from(encoded);
            append_varint(grown, from.varint());
            visit_case(value,
                       [&](auto const& payload) { grown += this->body(from.rest(), payload); });
        } else {
            FieldCursor fields(encoded);
            for_each_field(value, [&](std::string_view, auto const& member) {
                grown += this->part(*fields.next(), member);
            });
            grown += newer_field();
        }
        return grown;
    }
};

inline std::size_t count_kept_fields(std::string_view bytes)
{
    std::size_t count = 0;
    for (auto at = bytes.find(kept_text); at != bytes.npos; at = bytes.find(kept_text, at + 1)) {
        ++count;
    }
    return count;
}

} // namespace newer_fields_test
