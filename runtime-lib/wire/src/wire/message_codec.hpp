#pragma once
// Encodes and decodes messages. As in stored state, fields are identified by name, and ValueReader
// says which ones may be unknown or missing. Decoding untrusted bytes neither crashes nor allocates
// more than a small multiple of their size. These functions may be called on any thread that owns
// the envelope.

#include <string>
#include <string_view>
#include <vector>

#include <janus/detail/message/envelope.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/values/errors/ask_error.hpp>

#include "wire/references.hpp"
#include "wire/value_codec.hpp"

namespace janus::detail {

class ReferenceTable;
struct SpanContext;

/// The result of `encode_message`.
struct EncodedMessage {
    /// Null if the message cannot be sent. In that case `reason` explains why, and the caller drops
    /// the envelope with `Unhandled`.
    WireMessage const* type = nullptr;
    std::string bytes;
    /// The callers that wait for a reply, through a `Reply` field or for the message's
    /// acknowledgement. Keep each call until its reply arrives or the other node is lost.
    std::vector<RemoteCall> calls;
    std::string reason;
};

/// Encodes the message in `envelope`, and leaves the envelope unchanged. Drop it once the message
/// has been sent, so that only the other node can reply to its request.
EncodedMessage encode_message(Envelope& envelope, ReferenceTable& table);

/// Adds the span that sends a message to the message's bytes, unless they would become too many.
/// `encode_message` does so for a message that is part of a trace.
void append_sender_span(std::string& message, SpanContext const& sender);

/// The result of `decode_message`.
struct DecodedMessage {
    Envelope* envelope = nullptr; // ready to be posted; null if the message was refused
    std::string reason;           // why the message was refused
    std::vector<ValueReader::Call> calls = {};
};

/// Decodes untrusted bytes into a new envelope, which the caller owns. If the message is refused,
/// its calls fail with `Unhandled`.
DecodedMessage decode_message(std::string_view bytes, WireMessage const& type,
                              ReferenceTable& table);

/// Fails all calls in a message that cannot be decoded or delivered.
void refuse_message(std::string_view bytes, AskError const& error, ReferenceTable& table);

/// Returns an envelope with a default message. Throws if computing a default value panics.
Envelope* new_default_message(WireMessage const& type);
/// Works like `new_default_message`, but returns null instead of throwing.
Envelope* make_default_message(WireMessage const& type);

} // namespace janus::detail
