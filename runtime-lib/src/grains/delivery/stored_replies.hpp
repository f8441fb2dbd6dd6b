#pragma once
// StoredReplies is the hidden field in which a grain remembers the calls with a key that it has
// handled. It is committed together with the changes of those calls.

#include <cstdint>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/values.hpp>

#include "delivery/turn_outcome.hpp"

namespace janus::detail {

/// Identifies a stored reply. No two callers of an exposed case share a key, and neither do they
/// share one with the program.
struct CallKey {
    String text;
    Option<String> caller = {}; ///< Is set for an exposed call.
    bool is_client_id = false;  ///< The text names a client that numbers its calls.

    friend bool operator==(CallKey const&, CallKey const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("text", text, "#1");
        archive& stored_field("caller", caller, "#2");
        archive& stored_field("is_client_id", is_client_id, "#3");
    }
};

struct StoredReply {
    Bytes request;              ///< Tells a repetition from another request; see `record_request`.
    std::uint64_t sequence = 0; ///< The number of a client's call, or 0.
    Timestamp expires_at;
    Option<TurnOutcome> outcome; ///< Is null if the reply was too large to be kept.
    /// The digest of an exposed call as its client has written it, or empty. Unlike `request`, it
    /// covers the arguments that an older front end has dropped.
    Bytes client_digest = {};
    NewerFields newer = {};

    std::size_t value_bytes() const
    {
        return outcome && outcome->reply() != nullptr ? outcome->reply()->view().size() : 0;
    }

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

struct StoredReplies {
    /// The tag of the hidden field. No field of a grain can have this name.
    static constexpr std::uint32_t tag = field_tag("@replies");

    HashMap<CallKey, StoredReply> by_key; ///< The oldest reply is first.
    NewerFields newer = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("by_key", by_key, "#1");
        newer.serialize_with(archive);
    }
};

/// Returns the replies in a folded state, which are empty if it has none, or null if it is damaged.
Option<StoredReplies> decode_replies(std::string_view state);
/// Replaces or adds the replies in a folded state. Returns false if the state is damaged.
bool try_replace_replies(std::string& state, StoredReplies const& replies);

} // namespace janus::detail
