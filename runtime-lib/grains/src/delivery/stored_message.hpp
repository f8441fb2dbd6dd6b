#pragma once
// Converts messages to and from the form in which an outbox stores them. That is the form in which
// they travel between nodes, so the same rules apply when the fields of a message change.

#include <string>

#include <janus/detail/message/protocols.hpp>

#include "delivery/stored_posts.hpp"
#include "message/owned_envelope.hpp"

namespace janus::detail {

class Runtime;
struct SpanContext;
struct WireType;

/// A message must fit into the outbox in its sender's row.
constexpr std::size_t max_stored_message_bytes = std::size_t{4} << 20;

/// Panics if the message cannot be stored, or has more than `max_bytes`.
StoredMessage store_message(Envelope& message, std::size_t max_bytes);
/// Encodes a message for an outbox, with its layout and its span. Panics as `store_message` does.
StoredMessage store_post(Envelope& message, SpanContext const* span = nullptr,
                         std::size_t max_bytes = max_stored_message_bytes);

struct LoadedMessage {
    OwnedEnvelope envelope; ///< Null if this program cannot read the message.
    std::string reason;     ///< Why the envelope is null.
};

/// Decodes a message, which must belong to one of `protocols`.
LoadedMessage load_message(Runtime const& runtime, StoredMessage const& message,
                           Protocols const& protocols);

/// Encodes the reply to a call with a key, for `load_reply`. Panics if it cannot be stored.
Bytes store_reply(void const* value, WireType const& type);
/// Does the same, but returns nothing if the value is too large or nests too deeply.
Option<Bytes> try_store_reply(void const* value, WireType const& type);

/// Returns a name for the log, such as `AccountMsg.Deposit`.
std::string text_of_message(StoredMessage const& message);

} // namespace janus::detail
