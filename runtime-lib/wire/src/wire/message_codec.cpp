// Converts between envelopes and encoded messages. ValueWriter and ValueReader handle the content;
// this file adds the request with its deadline, and the sender's span.
#include "wire/message_codec.hpp"

#include <algorithm>
#include <utility>

#include <janus/detail/message/mailbox_level.hpp>

#include "codec/encoded_fields.hpp"
#include "message/dead_letter.hpp"
#include "message/observation/request_trace.hpp"
#include "scheduler/this_thread.hpp"
#include "wire/references.hpp"
#include "wire/value_codec.hpp"

namespace janus::detail {

namespace {

// Caps a received timeout so that the deadline cannot overflow.
constexpr std::int64_t max_wait_milliseconds = std::int64_t{1} << 50;

// If the message is a request, writes which call it belongs to and how much time is left.
void write_request(ValueWriter& writer, Envelope const& envelope, ReferenceTable& table)
{
    ReplySlot* const slot = request_slot(envelope.slot);
    bool const acknowledged = wants_acknowledgement(envelope.slot);
    if (slot == nullptr || !slot->operations->is_request ||
        (!acknowledged && !writer.has_call(*slot))) {
        return;
    }
    std::uint64_t const place = writer.add_call(*slot, reply_wire_type<void>) + 1;
    writer.write(wire_field::request, place);
    writer.write(wire_field::acknowledged, acknowledged);
    writer.write(wire_field::time_left, slot->deadline - table.elapsed_milliseconds());
}

// Reverses `write_request`, and attaches the slot of the call to the envelope.
void read_request(ValueReader& reader, Envelope& envelope, ReferenceTable& table)
{
    if (reader.calls().empty()) {
        return;
    }
    std::uint64_t place = 0;
    bool acknowledged = false;
    std::int64_t time_left = 0;
    reader.read(wire_field::request, place);
    reader.read(wire_field::acknowledged, acknowledged);
    reader.read(wire_field::time_left, time_left);
    if (reader.failed() || place == 0 || place > reader.calls().size()) {
        return;
    }
    ReplySlot* slot = reader.calls()[place - 1].slot;
    if (acknowledged) {
        // The low bit marks an acknowledged request, whose envelope holds a sender reference.
        // Otherwise the envelope holds an owner reference for the handler.
        slot = reader.open_call(place - 1, reply_wire_type<void>);
        envelope.slot =
            reinterpret_cast<std::uintptr_t>(slot) | (slot != nullptr ? acknowledgement_flag : 0);
    } else if (slot != nullptr) {
        slot->owners.fetch_add(1, std::memory_order_relaxed);
        envelope.slot = reinterpret_cast<std::uintptr_t>(slot);
    }
    if (slot != nullptr) {
        slot->deadline = table.elapsed_milliseconds() +
                         std::clamp<std::int64_t>(time_left, 0, max_wait_milliseconds);
    }
}

void read_sender_span(ValueReader& reader, Envelope& envelope)
{
    Bytes bytes;
    reader.read(wire_field::span, bytes);
    if (std::optional<SpanContext> context = SpanContext::from_bytes(bytes.view())) {
        set_sender_span(envelope, *std::move(context));
    }
}

} // namespace

Envelope* new_default_message(WireMessage const& type)
{
    PayloadOperations const& payload = type.payload;
    void* const block = allocate_stable_block(std::size_t{payload.offset} + payload.size);
    auto* const envelope = ::new (block) Envelope(payload);
    try {
        type.create(envelope->payload());
        return envelope;
    } catch (...) {
        free_envelope(envelope);
        throw;
    }
}

Envelope* make_default_message(WireMessage const& type)
try {
    return new_default_message(type);
} catch (...) {
    return nullptr;
}

EncodedMessage encode_message(Envelope& envelope, ReferenceTable& table)
{
    WireMessage const* const type = envelope.operations->wire;
    if (type == nullptr || !type->can_travel()) {
        return {nullptr, {}, {}, "has no wire form"};
    }
    ValueWriter writer(table);
    writer.field(wire_field::content, envelope.payload(), type->type);
    write_request(writer, envelope, table);
    writer.finish();
    if (writer.failed()) {
        return {nullptr, {}, {}, writer.reason()};
    }
    EncodedMessage message{type, writer.take_bytes(), writer.take_calls(), {}};
    if (envelope.slot != 0) {
        if (SpanContext const* const sender = sender_span(envelope)) {
            append_sender_span(message.bytes, *sender);
        }
    }
    return message;
}

void append_sender_span(std::string& message, SpanContext const& sender)
{
    std::string field;
    append_counted_field(field, field_tag(wire_field::span), sender.to_bytes());
    if (message.size() + field.size() <= max_message_bytes) {
        message += field;
    }
}

DecodedMessage decode_message(std::string_view bytes, WireMessage const& type,
                              ReferenceTable& table)
{
    ValueReader reader(bytes, table);
    reader.read_calls();
    Envelope* envelope = nullptr;
    if (!type.can_travel()) {
        reader.fail("has no wire form");
    } else if (reader.expect(wire_field::content)) {
        envelope = make_default_message(type);
    }
    if (envelope != nullptr) {
        reader.read_guarded(wire_field::content, envelope->payload(), type.type);
        read_request(reader, *envelope, table);
        if (type.payload.is_for_runtime && envelope->slot == 0) {
            reader.fail("is not a request");
        }
        if (this_thread().spans != nullptr) {
            read_sender_span(reader, *envelope);
        }
        envelope->weight =
            weight_of_bytes(type.payload.offset + type.payload.size + reader.memory());
    } else {
        reader.fail("panics");
    }
    if (reader.failed()) {
        AskError const unhandled{AskError::Unhandled{}};
        if (envelope != nullptr) {
            drop_silently(envelope, unhandled);
        }
        reader.drop_calls(unhandled);
        return {nullptr, reader.reason()};
    }
    // Fail the calls whose `Reply` is in a field that this program does not know.
    reader.drop_calls(AskError{AskError::NoReply{}});
    return {envelope, {}, reader.take_calls()};
}

void refuse_message(std::string_view bytes, AskError const& error, ReferenceTable& table)
{
    ValueReader reader(bytes, table);
    reader.read_calls();
    reader.drop_calls(error);
}

} // namespace janus::detail
