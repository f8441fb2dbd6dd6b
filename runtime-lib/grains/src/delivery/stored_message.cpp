// Encodes messages and replies with the codec of the cluster, but refuses the references that are
// valid only in a running process.

#include "delivery/stored_message.hpp"

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/keyed_ask.hpp>
#include <janus/values/panic.hpp>

#include "codec/change_log.hpp"
#include "message/runtime.hpp"
#include "wire/message_codec.hpp"
#include "wire/references.hpp"
#include "wire/type_registry.hpp"
#include "wire/value_codec.hpp"
#include "wire/wire_layout.hpp"

namespace janus::detail {

namespace {

// Returns an empty string if the encoded value can be stored.
std::string why_not_stored(std::string const& encoding_error, NoReferences const& references,
                           std::string_view bytes, std::size_t max_bytes)
{
    if (references.was_used) {
        return "it holds a `Reply` or an `ActorRef`; use a `GrainRef` instead";
    }
    if (bytes.size() > max_bytes) {
        return fmt::format("it has {} bytes, and the limit is {}; split it", bytes.size(),
                           max_bytes);
    }
    return encoding_error;
}

// With `may_fail`, the result is empty for a value that is too large or too deep.
std::string encode_stored_reply(void const* value, WireType const& type, bool may_fail = false)
{
    NoReferences references;
    ValueWriter writer(references);
    writer.field(wire_field::content, const_cast<void*>(value), type);
    writer.finish();
    std::string const reason = writer.reason();
    std::string bytes = writer.take_bytes();
    if (std::string const problem =
            why_not_stored(reason, references, bytes, max_stored_message_bytes);
        !problem.empty()) {
        if (may_fail && !references.was_used) {
            return {};
        }
        panic("P004", fmt::format("the {} cannot be stored: {}",
                                  may_fail ? "value" : "reply to a call with a key", problem));
    }
    append_value_layout(bytes, value, type);
    return bytes;
}

// Returns the reply to every message without a `Reply` field.
std::string_view encoded_acknowledgement()
{
    static constexpr Unit nothing{};
    static auto const* const bytes =
        new std::string(encode_stored_reply(&nothing, wire_type<Unit>));
    return *bytes;
}

std::string encode_stored_message(Envelope& message, std::size_t max_bytes)
{
    NoReferences references;
    EncodedMessage encoded = encode_message(message, references);
    std::string const reason = why_not_stored(encoded.reason, references, encoded.bytes, max_bytes);
    if (!reason.empty()) {
        std::string_view const case_name = message.operations->case_name(message.payload());
        panic("P004", fmt::format("{} cannot be stored: {}",
                                  message_text(message.operations->type_name, case_name), reason));
    }
    return std::move(encoded.bytes);
}

StoredMessage with_names_of(Envelope& message, std::string_view bytes)
{
    WireMessage const& type = *message.operations->wire;
    return {wire_names_of(type), type.revision,
            String(message.operations->case_name(message.payload())), Bytes(bytes)};
}

} // namespace

StoredMessage store_message(Envelope& message, std::size_t max_bytes)
{
    return with_names_of(message, encode_stored_message(message, max_bytes));
}

StoredMessage store_post(Envelope& message, SpanContext const* span, std::size_t max_bytes)
{
    std::string bytes = encode_stored_message(message, max_bytes);
    append_value_layout(bytes, message.payload(), message.operations->wire->type);
    if (span != nullptr) {
        append_sender_span(bytes, *span);
    }
    return with_names_of(message, bytes);
}

LoadedMessage load_message(Runtime const& runtime, StoredMessage const& message,
                           Protocols const& protocols)
{
    WireMessage const* const type =
        find_message_type(message.type_names.view(), message.revision, runtime.types);
    if (type == nullptr || !takes_all(protocols, {&type->payload})) {
        return {nullptr, fmt::format("it does not accept {}", text_of_message(message))};
    }
    static NoReferences references; // decoding does not change the table
    DecodedMessage const decoded = decode_message(message.bytes.view(), *type, references);
    OwnedEnvelope envelope(decoded.envelope);
    std::string const reason =
        envelope == nullptr
            ? decoded.reason
            : find_misread_part(message.bytes.view(), envelope->payload(), type->type);
    if (envelope == nullptr || !reason.empty()) {
        return {nullptr, fmt::format("its version of the program cannot read {}: {}",
                                     text_of_message(message), reason)};
    }
    return {std::move(envelope), {}};
}

Bytes store_reply(void const* value, WireType const& type)
{
    return &type == &wire_type<Unit> ? Bytes(encoded_acknowledgement())
                                     : Bytes(std::string_view(encode_stored_reply(value, type)));
}

Option<Bytes> try_store_reply(void const* value, WireType const& type)
{
    std::string const bytes = encode_stored_reply(value, type, /*may_fail=*/true);
    return bytes.empty() ? none : Option<Bytes>(Bytes(std::string_view(bytes)));
}

Option<AskError> load_reply(std::string_view bytes, void* value, WireType const& type,
                            ReplyFor user)
{
    if (&type == &wire_type<Unit> && bytes == encoded_acknowledgement()) {
        return none;
    }
    NoReferences references;
    ValueReader reader(bytes, references);
    if (user == ReplyFor::browser) {
        reader.skip_all_unknown_fields();
    }
    if (reader.expect(wire_field::content)) {
        reader.read_guarded(wire_field::content, value, type);
    }
    bool const is_read = !reader.failed() && find_misread_part(bytes, value, type).empty();
    return is_read ? none : Option<AskError>(reader.error_of_reply());
}

// -- Names and errors

std::string text_of_message(StoredMessage const& message)
{
    std::string_view const names = message.type_names.view();
    return message_text(shown_name(names.substr(0, names.find('\n'))), message.case_name.view());
}

std::string shown_error_of(StoredPost const& post)
{
    if (post.outcome.is_none()) {
        return {};
    }
    AskError const* const refusal = post.outcome->refusal();
    return refusal != nullptr ? refusal->name().to_std() : "its reply";
}

AskError message_too_large()
{
    return {AskError::Failed{String("MessageTooLarge")}};
}

// -- The stored replies to calls with a key

bool StoredTombstones::try_expire(Timestamp now)
{
    if (is_empty() || expires_at > now) {
        return false;
    }
    *this = {};
    return true;
}

Option<StoredReplies> decode_replies(std::string_view state)
{
    StoredReplies replies;
    StateReader reader(state, Unknown::skip);
    reader.read_hidden_field(StoredReplies::tag, replies);
    if (reader.failed()) {
        return none;
    }
    return replies;
}

bool try_replace_replies(std::string& state, StoredReplies const& replies)
{
    StateWriter writer;
    writer.write_field(StoredReplies::tag, replies);
    return try_replace_field(state, StoredReplies::tag, writer.bytes());
}

} // namespace janus::detail
