#include "codec/encoded_fields.hpp"

namespace janus::detail {

namespace {

// Reads the part that begins at `start`. `from` has already passed its key or its kind.
EncodedPart read_encoded_part(std::string_view start, ByteCursor& from, WireKind kind)
{
    while (kind == WireKind::some) {
        u128 const inner = from.varint();
        kind = inner > 7 ? WireKind::mixed : static_cast<WireKind>(inner); // `skip` refuses `mixed`
    }
    EncodedPart part;
    part.head = start.substr(0, start.size() - from.rest().size());
    if (kind == WireKind::bytes) {
        part.content = from.counted();
    } else {
        from.skip(kind);
    }
    part.bytes = start.substr(0, start.size() - from.rest().size());
    return part;
}

} // namespace

std::optional<EncodedPart> FieldCursor::next()
{
    if (rest_.empty()) {
        return std::nullopt;
    }
    ByteCursor from(rest_);
    u128 const key = from.varint();
    EncodedPart field = read_encoded_part(rest_, from, static_cast<WireKind>(key & 7));
    if (from.failed() || key >> 32 != 0) {
        return std::nullopt;
    }
    field.tag = static_cast<std::uint32_t>(key >> 3);
    rest_ = from.rest();
    return field;
}

EncodedPart find_encoded_field(std::string_view record, std::uint32_t tag)
{
    for (FieldCursor fields(record); auto const field = fields.next();) {
        if (field->tag == tag) {
            return *field;
        }
    }
    return {};
}

EncodedPart field_at_path(std::string_view record, std::span<std::uint32_t const> path)
{
    EncodedPart const field = find_encoded_field(record, path.front());
    return path.size() == 1 ? field : field_at_path(field.content.value_or(""), path.subspan(1));
}

bool may_hold_counted_field(std::string_view bytes, std::string_view name)
{
    std::string key;
    append_varint(key, counted_field_key(field_tag(name)));
    return bytes.find(key) != std::string_view::npos;
}

bool may_hold_archive(std::string_view field)
{
    return may_hold_counted_field(field, "archive");
}

std::vector<EncodedPart> encoded_elements(std::string_view collection)
{
    ByteCursor from(collection);
    auto const kind = static_cast<WireKind>(from.varint() & 7);
    std::vector<EncodedPart> elements;
    while (!from.at_end()) {
        // An element of a mixed collection begins with its kind, as a nested option does.
        EncodedPart const element =
            read_encoded_part(from.rest(), from, kind == WireKind::mixed ? WireKind::some : kind);
        if (from.failed() || element.bytes.empty()) {
            break;
        }
        elements.push_back(element);
    }
    return elements;
}

} // namespace janus::detail
