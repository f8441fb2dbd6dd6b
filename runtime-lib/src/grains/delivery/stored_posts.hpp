#pragma once
// StoredPosts is the hidden field in which a grain keeps its outbox and remembers which posts and
// keyed calls it has handled. The field is part of the grain's row, so it is committed together
// with the other fields. docs/internals/posts.md describes the protocol.

#include <cstdint>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/detail/codec/newer_fields.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/grain_ref.hpp>
#include <janus/sorted_map.hpp>
#include <janus/values.hpp>
#include <janus/values/ask_error.hpp>

#include "delivery/awaited_report.hpp"
#include "delivery/turn_outcome.hpp"

namespace janus::detail {

/// A value of the sender's logical clock, which identifies a post among those of its sender.
using PostNumber = std::int64_t;

/// Returns about when a post was made, because the logical clock follows the wall clock.
inline Duration wall_time_of(PostNumber number)
{
    return milliseconds(number / 1'000);
}

/// A message in a form that another version of the program can read.
struct StoredMessage {
    String type_names; ///< The present and former names of the protocol; see `wire_names_of`.
    std::uint32_t revision = 1;
    String case_name; ///< For the log and for `janusc state`.
    Bytes bytes;
    NewerFields newer = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("type_names", type_names, "#1");
        archive& stored_field("revision", revision, "#2");
        archive& stored_field("case_name", case_name, "#3");
        archive& stored_field("bytes", bytes, "#4");
        newer.serialize_with(archive);
    }
};

/// The values are stored.
enum class PostKind : std::uint8_t {
    message, ///< Made by `post`. The sender learns only of a refusal.
    call,    ///< Made by `step.ask`. The sender's workflow gets the reply.
    notice   ///< Goes to the receiver's workflow, instead of to the grain's code.
};

struct StoredPost {
    GrainId receiver;
    StoredMessage message;
    PostKind kind = PostKind::message;
    /// It is a part of `post_id()`, because a restore can make the sender use a number again.
    Timestamp made_at = {};
    /// Counts the crashes of the receiver's handler. Once the post has been returned, it counts the
    /// attempts to run `on_returned` instead.
    std::uint32_t crashes = 0;
    Timestamp retry_at = {};  ///< The next attempt after a crash waits for this time.
    bool is_recalled = false; ///< An operator wants the post to be returned.
    /// Is set once the receiver has returned the post with a reply or a refusal.
    Option<TurnOutcome> outcome = {};
    NewerFields newer = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("receiver", receiver, "#1");
        archive& stored_field("message", message, "#2");
        archive& stored_field("crashes", crashes, "#3");
        archive& stored_field("retry_at", retry_at, "#4");
        archive& stored_field("is_recalled", is_recalled, "#5");
        archive& stored_field("kind", kind, "#6");
        archive& stored_field("made_at", made_at, "#7");
        archive& stored_field("outcome", outcome, "#8");
        newer.serialize_with(archive);
    }
};

/// The high-water mark of one sequence: the last post that the receiver has committed.
struct PostMark {
    PostNumber number = 0;
    TurnOutcome outcome = {};
    /// This member is not stored, and so setting it must not count as a change of the state.
    mutable AwaitedReport report = {};
    NewerFields newer = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("number", number, "#1");
        archive& stored_field("outcome", outcome, "#2");
        newer.serialize_with(archive);
    }
};

/// The outcome of a call with a key.
struct KeyedReply {
    Option<AskError> error;
    Bytes value = {}; ///< The encoded reply, if there is no error.

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("error", error, "#1");
        archive& stored_field("value", value, "#2");
    }
};

/// Begins the keys under which other parts store replies, which an `ask` with a key must not reach.
inline constexpr std::string_view reserved_key_prefix = "\x7F@";

struct StoredReply {
    std::uint64_t message_hash = 0; ///< Of the encoded message; earlier versions have only this.
    Timestamp expires_at;
    /// The reply's value may begin with the fingerprint. A separate field would make an earlier
    /// Janus refuse the row of a grain with `@evolve(.refuse)`.
    KeyedReply packed;

    static KeyedReply pack(KeyedReply reply, std::string_view fingerprint);
    KeyedReply reply() const;
    /// Tells a repetition from another use of the same key. It is empty after an earlier Janus.
    std::string_view fingerprint() const;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("message_hash", message_hash, "#1");
        archive& stored_field("expires_at", expires_at, "#2");
        archive& stored_field("reply", packed, "#3");
    }
};

struct StoredPosts {
    /// The tag of the hidden field. No field of a grain can have this name.
    static constexpr std::uint32_t tag = field_tag("@posts");

    /// The logical clock, which is at least the number of every post that was made or handled.
    PostNumber clock = 0;
    /// When the reminder scan should activate the grain, in milliseconds since 1970. It is 0 only
    /// if the outbox is empty.
    std::int64_t recover_at = 0;
    SortedMap<PostNumber, StoredPost> outbox;
    SortedMap<PostNumber, StoredPost> dead_letters;
    HashMap<GrainId, PostMark> marks; ///< By sender.
    /// A delivery from a sender without a mark is stale unless its clock is above the floor.
    PostNumber floor = 0;
    HashMap<String, StoredReply> replies; ///< To the calls with a key, the oldest first.
    NewerFields newer = {};

    /// Returns when the oldest reply expires, in milliseconds since 1970, or 0 if there is none.
    std::int64_t next_reply_expiry() const
    {
        return replies.is_empty() ? 0 : std::get<1>(*replies.begin()).expires_at.millis();
    }

    /// Returns the row's `next_reminder`, given the grain's earliest reminder or 0.
    std::int64_t next_activation(std::int64_t reminder) const
    {
        return reminder == 0 || (recover_at != 0 && recover_at < reminder) ? recover_at : reminder;
    }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("clock", clock, "#2");
        archive& stored_field("recover_at", recover_at, "#3");
        archive& stored_field("outbox", outbox, "#4");
        archive& stored_field("dead_letters", dead_letters, "#5");
        archive& stored_field("marks", marks, "#6");
        archive& stored_field("floor", floor, "#7");
        archive& stored_field("replies", replies, "#8");
        newer.serialize_with(archive);
    }
};

} // namespace janus::detail
