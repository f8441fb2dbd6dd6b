#pragma once
// StoredPosts is the hidden field in which a grain keeps its outbox and remembers which posts it
// has handled. The field is part of the grain's row, so it is committed together with the other
// fields. docs/internals/posts.md describes the protocol.

#include <algorithm>
#include <cstdint>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/detail/codec/newer_fields.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/grain_ref.hpp>
#include <janus/sorted_map.hpp>
#include <janus/values.hpp>
#include <janus/values/ask_error.hpp>

#include "delivery/awaited_report.hpp"
#include "delivery/post_number.hpp"
#include "delivery/turn_outcome.hpp"

namespace janus::detail {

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
    PostNumber number = {};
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

struct StoredPosts {
    /// The tag of the hidden field. No field of a grain can have this name.
    static constexpr std::uint32_t tag = field_tag("@posts");

    /// The logical clock, which is at least the number of every post that was made or handled.
    PostNumber clock = {};
    /// When the reminder scan should activate the grain, in milliseconds since 1970. It is 0 only
    /// if the outbox is empty.
    std::int64_t recover_at = 0;
    SortedMap<PostNumber, StoredPost> outbox;
    SortedMap<PostNumber, StoredPost> dead_letters;
    HashMap<GrainId, PostMark> marks; ///< By sender.
    /// A delivery from a sender without a mark is stale unless its clock is above the floor.
    PostNumber floor = {};
    NewerFields newer = {};

    /// Returns true if a mark holds a reply or an error.
    bool has_outcomes() const
    {
        return std::any_of(marks.begin(), marks.end(), [](auto const& entry) {
            return !std::get<1>(entry).outcome.is_handled();
        });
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
        newer.serialize_with(archive);
    }
};

} // namespace janus::detail
