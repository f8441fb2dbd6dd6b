// A record holds a small request itself, and otherwise a digest. Requests are compared in a normal
// form, which the first half of this file computes.

#include "parts/keys/request_record.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>
#include <map>

#include <janus/encoding.hpp>
#include <janus/json.hpp>

#include "codec/encoded_fields.hpp"
#include "delivery/stored_message.hpp"
#include "store/grain_thresholds.hpp"
#include "wire/message_codec.hpp"
#include "wire/references.hpp"
#include "wire/value_codec.hpp"
#include "wire/wire_layout.hpp"

namespace janus::detail {

// -- the normal form of a value

namespace {

// Writes what `JsonValue::to_text` writes, but with sorted members and without negative zeros.
void write_normal_json(std::string& out, JsonValue const& value)
{
    if (auto const object = value.as_object(); object.is_some()) {
        std::map<std::string_view, JsonValue> sorted;
        for (auto const& [name, member] : *object) {
            sorted.emplace(name.view(), member);
        }
        JsonParts parts(out, '{', '}');
        for (auto const& [name, member] : sorted) {
            parts.key(name);
            write_normal_json(out, member);
        }
    } else if (auto const array = value.as_array(); array.is_some()) {
        JsonParts parts(out, '[', ']');
        for (JsonValue const& element : *array) {
            parts.next();
            write_normal_json(out, element);
        }
    } else {
        String const text = value.to_text();
        bool const is_negative_zero = text.view().starts_with('-') && *value.as_number() == 0;
        out += text.view().substr(is_negative_zero ? 1 : 0);
    }
}

struct NormalValue {
    WireKind kind;
    std::string bytes = {};
};

NormalValue normal_float(void const* value, WireType const& type)
{
    double const number = type.size == sizeof(float)
                              ? with_same_digits(*static_cast<float const*>(value))
                              : *static_cast<double const*>(value);
    // Adding zero turns a negative zero into a positive one.
    double const plain =
        std::isnan(number) ? std::numeric_limits<double>::quiet_NaN() : number + 0.0;
    NormalValue normal{WireKind::float64};
    append_fixed(normal.bytes, std::bit_cast<std::uint64_t>(plain), 8);
    return normal;
}

// Only a negative number is encoded as a signed one.
NormalValue normal_scalar(void* value, WireType const& type)
{
    NoReferences references;
    ValueWriter writer(references);
    writer.element(value, type);
    NormalValue normal{type.kind, writer.take_bytes()};
    if (type.kind == WireKind::signed_number) {
        if (i128 const number = unzigzag(ByteCursor(normal.bytes).varint()); number >= 0) {
            normal = {WireKind::unsigned_number};
            append_varint(normal.bytes, static_cast<u128>(number));
        }
    }
    return normal;
}

NormalValue normal_value(void* value, WireType const& type, LayoutType only);

// Collects the encoded fields or elements of one value. Each begins with its kind.
struct NormalParts final : PartVisitor {
    explicit NormalParts(LayoutType known) : only(known) {}

    void field(std::string_view name, void* value, WireType const& type) override
    {
        std::uint32_t const tag = field_tag(name);
        if (only.form() == LayoutForm::unknown || only.has_member(tag)) {
            add(tag, normal_value(value, type, only.member(tag)));
        }
    }
    bool element(void* value, WireType const& type) override
    {
        add(0, normal_value(value, type, only));
        return true;
    }
    void save_error(ErrorValue const& error, String const& known_text) override
    {
        String encoded(error.encoded(known_text));
        add(field_tag(error_value_field), normal_scalar(&encoded, wire_type<String>));
    }
    void add(std::uint32_t tag, NormalValue const& value)
    {
        append_varint(all.emplace_back(), u128{tag} << 3 | static_cast<unsigned>(value.kind));
        all.back() += value.bytes;
    }

    LayoutType only; // the record whose fields are visited, or the type of the elements
    std::vector<std::string> all;
};

// Encodes an option or a box.
NormalValue normal_content(void* value, WireType const& type, LayoutType only)
{
    NormalParts parts(only);
    type.show(value, parts);
    if (parts.all.empty()) {
        return {WireKind::null};
    }
    std::string& content = parts.all.front();
    if (type.form == WireForm::option && type.element->kind == WireKind::mixed) {
        return {WireKind::some, std::move(content)};
    }
    return {static_cast<WireKind>(content.front()), content.substr(1)};
}

NormalValue normal_value(void* value, WireType const& type, LayoutType only)
{
    if (type.show == nullptr) {
        return type.form == WireForm::floating ? normal_float(value, type)
                                               : normal_scalar(value, type);
    }
    if (only.form() == LayoutForm::option) {
        only = only.member(0);
    }
    if (type.form == WireForm::option || type.form == WireForm::wrapper) {
        return normal_content(value, type, only);
    }
    bool const has_elements = type.element != nullptr;
    std::string body;
    if (has_elements) {
        append_varint(body, u128{type.count(value)} << 3 | static_cast<unsigned>(WireKind::mixed));
        only = only.member(0);
    } else if (type.form == WireForm::sum) {
        append_varint(body, type.cases[type.count(value)]);
        only = only.member(type.cases[type.count(value)]);
    }
    NormalParts parts(only);
    if (&type == &wire_type<JsonValue>) {
        std::string json;
        write_normal_json(json, *static_cast<JsonValue*>(value));
        String text(json);
        parts.field("json", &text, wire_type<String>);
    } else {
        type.show(value, parts);
    }
    if (!has_elements || type.is_map || type.is_set) {
        std::ranges::sort(parts.all);
    }
    for (std::string const& part : parts.all) {
        body += part;
    }
    NormalValue normal{WireKind::bytes};
    append_counted(normal.bytes, body);
    return normal;
}

} // namespace

std::string normal_form_of(void* value, WireType const& type, Layout const& only)
{
    NormalParts whole(only);
    whole.add(field_tag(wire_field::content), normal_value(value, type, only));
    return std::move(whole.all.front());
}

// -- records

namespace {

// The tags of a record's fields. A record has either `content` or `normal_digest`.
namespace request_field {
constexpr std::uint32_t content = field_tag(wire_field::content); // as the handler has seen it
constexpr std::uint32_t protocol = 2;      // the tags of the protocol's present and former names
constexpr std::uint32_t normal_digest = 3; // of the normal form of the content
constexpr std::uint32_t sent_digest = 4;   // of the caller's bytes, unless `content` equals them
constexpr std::uint32_t layout = field_tag(wire_field::layout);
} // namespace request_field

// An error counts as a secret, because its fields are not visible here.
struct SecretSearch final : PartVisitor {
    void field(std::string_view, void* value, WireType const& type) override
    {
        element(value, type);
    }
    void secret_field(std::string_view, std::string_view, void*, WireType const&) override
    {
        has_found = true;
    }
    void save_error(ErrorValue const&, String const&) override { has_found = true; }
    bool element(void* value, WireType const& type) override
    {
        if (type.show != nullptr) {
            type.show(value, *this);
        }
        return true;
    }

    bool has_found = false;
};

std::string request_digest(std::string_view bytes)
{
    return std::string(crypto_sha256(Bytes(bytes)).view());
}

std::string_view request_content(std::string_view fields)
{
    return find_encoded_field(fields, request_field::content).bytes;
}

std::string_view recorded_part(std::string_view record, std::uint32_t tag)
{
    return find_encoded_field(record, tag).content.value_or("");
}

// Returns nothing if the message is large or has a secret.
std::optional<std::string> encode_small_request(Envelope& message)
{
    WireType const& type = message.operations->wire->type;
    SecretSearch secrets;
    secrets.element(message.payload(), type);
    NoReferences references;
    ValueWriter writer(references);
    writer.field(wire_field::content, message.payload(), type);
    std::string bytes = writer.take_bytes();
    if (secrets.has_found || writer.failed() ||
        bytes.size() > GrainThresholds::max_recorded_request_bytes()) {
        return std::nullopt;
    }
    return bytes;
}

std::string protocol_tags_of(StoredMessage const& sent)
{
    std::string tags;
    for (std::string_view rest = sent.type_names.view(); !rest.empty();) {
        std::string_view const name = rest.substr(0, rest.find('\n'));
        append_fixed(tags, field_tag(name), 4);
        rest.remove_prefix(std::min(name.size() + 1, rest.size()));
    }
    return tags;
}

bool share_a_protocol_tag(std::string_view one, std::string_view other)
{
    for (std::size_t i = 0; i < one.size(); i += 4) {
        for (std::size_t j = 0; j < other.size(); j += 4) {
            if (one.substr(i, 4) == other.substr(j, 4)) {
                return true;
            }
        }
    }
    return false;
}

// Returns whether this version of the program reads `content` as a value that equals `message`.
bool decodes_to(std::string_view content, Envelope& message)
{
    WireMessage const& wire = *message.operations->wire;
    std::string const wanted = normal_form_of(message.payload(), wire.type);
    if (content == wanted) {
        return true;
    }
    OwnedEnvelope const decoded(make_default_message(wire));
    if (decoded == nullptr) {
        return false;
    }
    NoReferences references;
    ValueReader reader(content, references);
    reader.convert_floats_by_digits();
    reader.read_guarded(wire_field::content, decoded->payload(), wire.type);
    return !reader.failed() && normal_form_of(decoded->payload(), wire.type) == wanted;
}

// If the fields that the recording version knew have the recorded digest, they are the recorded
// request. Decoding them then shows whether all other fields have their defaults.
bool matches_digest(std::string_view record, Envelope& message)
{
    std::optional<Layout> const known =
        Layout::decode(recorded_part(record, request_field::layout));
    if (!known) {
        return false;
    }
    std::string const content =
        normal_form_of(message.payload(), message.operations->wire->type, *known);
    return request_digest(content) == recorded_part(record, request_field::normal_digest) &&
           decodes_to(content, message);
}

} // namespace

std::string record_request(Envelope& message, StoredMessage const& sent)
{
    WireType const& type = message.operations->wire->type;
    std::string record = encode_small_request(message).value_or("");
    if (record.empty()) {
        append_counted_field(record, request_field::normal_digest,
                             request_digest(normal_form_of(message.payload(), type)));
    }
    if (std::string_view const as_sent = request_content(sent.bytes.view()); record != as_sent) {
        append_counted_field(record, request_field::sent_digest, request_digest(as_sent));
    }
    append_counted_field(record, request_field::protocol, protocol_tags_of(sent));
    append_value_layout(record, message.payload(), type);
    return record;
}

bool is_same_request(std::string_view record, Envelope* message, StoredMessage const& sent)
{
    std::string_view const as_sent = request_content(sent.bytes.view());
    if (as_sent.empty() || !share_a_protocol_tag(recorded_part(record, request_field::protocol),
                                                 protocol_tags_of(sent))) {
        return false;
    }
    if (message != nullptr &&
        !find_misread_part(record, message->payload(), message->operations->wire->type).empty()) {
        return false;
    }
    // The caller's own bytes also cover the fields that either version of the grain has skipped.
    std::string_view const content = request_content(record);
    std::string_view const digest = recorded_part(record, request_field::sent_digest);
    if (digest.empty() ? as_sent == content : request_digest(as_sent) == digest) {
        return true;
    }
    if (message == nullptr) {
        return false;
    }
    return content.empty() ? matches_digest(record, *message) : decodes_to(content, *message);
}

} // namespace janus::detail
