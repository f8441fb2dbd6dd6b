#pragma once
// The stored forms of messages, and of the replies to calls with a key.

#include <cstdint>
#include <string>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/detail/message/protocols.hpp>
#include <janus/values.hpp>

#include "delivery/stored_posts.hpp"
#include "message/dead_letter.hpp"

namespace janus::detail {

class Runtime;
struct SpanContext;
struct WireType;

// -- Messages and replies
// An outbox stores them in the form in which they travel between nodes, so the same rules apply
// when the fields of a message change.

/// A message must fit into the outbox in its sender's row.
constexpr std::size_t max_stored_message_bytes = std::size_t{4} << 20;

/// Encodes a message. Panics if it cannot be stored, or has more than `max_bytes`.
StoredMessage store_message(Envelope& message, std::size_t max_bytes);
/// Encodes a message for an outbox, with its layout and its span. Panics as `store_message` does.
StoredMessage store_post(Envelope& message, SpanContext const* span = nullptr,
                         std::size_t max_bytes = max_stored_message_bytes);

/// The result of `load_message`.
struct LoadedMessage {
    OwnedEnvelope envelope; ///< Null if this program cannot read the message.
    std::string reason;     ///< Why the envelope is null.
};

/// Decodes a message, which must belong to one of `protocols`.
LoadedMessage load_message(Runtime const& runtime, StoredMessage const& message,
                           Protocols const& protocols);

/// Encodes the reply to a call with a key, for `load_reply`. Panics if it cannot be stored.
Bytes store_reply(void const* value, WireType const& type);
/// Works like `store_reply`, but returns nothing if the value is too large or nests too deeply.
Option<Bytes> try_store_reply(void const* value, WireType const& type);

/// Returns a name for the log, such as `AccountMsg.Deposit`.
std::string text_of_message(StoredMessage const& message);

// -- The errors of posts and of durable calls

/// Returns the name of the error of a returned post, or an empty string. It never reveals a reply.
std::string shown_error_of(StoredPost const& post);

/// Returns `AskError::Failed` with the name `MessageTooLarge`.
AskError message_too_large();

// -- The stored replies to calls with a key

/// Identifies a stored reply. No two callers of an exposed case share a key, and neither do they
/// share one with the program.
struct CallKey {
    String text;
    Option<String> caller = {};      ///< Is set for an exposed call.
    bool is_client_id = false;       ///< The text names a client that numbers its calls.
    bool is_caller_digested = false; ///< `caller` is the digest of a long id.

    friend bool operator==(CallKey const&, CallKey const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("text", text, "#1");
        archive& stored_field("caller", caller, "#2");
        archive& stored_field("is_client_id", is_client_id, "#3");
        archive& stored_field("is_caller_digested", is_caller_digested, "#4");
    }
};

/// What a grain remembers of one call with a key.
struct StoredReply {
    Bytes request;              ///< Tells a repetition from another request; see `record_request`.
    std::uint64_t sequence = 0; ///< The number of a client's call, or 0.
    Timestamp expires_at;
    Option<TurnOutcome> outcome; ///< If it is null, a repetition gets `ReplyNotStored`.
    /// The digest of an exposed call as its client has written it, or empty. Unlike `request`, it
    /// covers the arguments that an older front end has dropped.
    Bytes client_digest = {};
    NewerFields newer = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("request", request, "#1");
        archive& stored_field("sequence", sequence, "#2");
        archive& stored_field("expires_at", expires_at, "#3");
        archive& stored_field("outcome", outcome, "#4");
        archive& stored_field("client_digest", client_digest, "#5");
        newer.serialize_with(archive);
    }
};

/// The exposed calls whose replies have been evicted. `TombstoneBucket` reads and changes it.
struct StoredTombstones {
    struct Bucket {
        Bytes packed;
        Timestamp watermark; ///< No tombstone that was dropped had to be kept beyond this time.
        NewerFields newer = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& stored_field("packed", packed, "#1");
            archive& stored_field("watermark", watermark, "#2");
            newer.serialize_with(archive);
        }
    };

    Bytes salt = {}; ///< Keeps a caller from choosing keys that collide with those of another.
    std::uint32_t buckets_per_kind = 0;
    Timestamp expires_at = {}; ///< When the last of the evicted replies would have expired.
    HashMap<std::uint32_t, Bucket> buckets = {};
    NewerFields newer = {};

    bool is_empty() const { return buckets.is_empty(); }
    /// Empties the table if all of it has expired, and returns whether it has done so.
    bool try_expire(Timestamp now);

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("salt", salt, "#1");
        archive& stored_field("buckets_per_kind", buckets_per_kind, "#2");
        archive& stored_field("expires_at", expires_at, "#3");
        archive& stored_field("buckets", buckets, "#4");
        newer.serialize_with(archive);
    }
};

/// StoredReplies is the hidden field in which a grain remembers the calls with a key that it has
/// handled. It is committed together with the changes of those calls.
struct StoredReplies {
    /// The tag of the hidden field. No field of a grain can have this name.
    static constexpr std::uint32_t tag = field_tag("@replies");

    HashMap<CallKey, StoredReply> by_key; ///< The oldest reply is first.
    StoredTombstones tombstones = {};
    NewerFields newer = {};

    bool is_empty() const { return by_key.is_empty() && tombstones.is_empty(); }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("by_key", by_key, "#1");
        archive& stored_field("tombstones", tombstones, "#2");
        newer.serialize_with(archive);
    }
};

/// Returns the replies in a folded state, which are empty if it has none, or null if it is damaged.
Option<StoredReplies> decode_replies(std::string_view state);
/// Replaces or adds the replies in a folded state. Returns false if the state is damaged.
bool try_replace_replies(std::string& state, StoredReplies const& replies);

} // namespace janus::detail
