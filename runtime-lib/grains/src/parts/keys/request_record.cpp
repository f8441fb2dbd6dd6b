#include "parts/keys/request_record.hpp"

#include <janus/encoding.hpp>

#include "codec/encoded_fields.hpp"
#include "delivery/stored_message.hpp"
#include "parts/keys/normal_form.hpp"
#include "store/grain_thresholds.hpp"
#include "wire/message_codec.hpp"
#include "wire/references.hpp"
#include "wire/value_codec.hpp"
#include "wire/wire_layout.hpp"

namespace janus::detail {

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
