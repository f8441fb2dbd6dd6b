#pragma once
// The requests that the runtime makes for posts. They travel like any `ask` to a grain, but the
// grain's own code never sees them. Each request and each reply leaves only after the commit of the
// state that it describes.

#include <cstdint>

#include <janus/detail/wire/wire_message.hpp>
#include <janus/reply.hpp>

#include "delivery/stored_posts.hpp"

namespace janus::detail {

struct PostReceipt {
    enum Kind : std::uint8_t {
        committed, ///< The posts up to `number` are committed, and the last one has `outcome`.
        blocked,   ///< The posts up to `number` are committed, and the next waits for `reason`.
        full,      ///< The same as `blocked`, because the receiver's own outbox is full.
        crashed,   ///< The handler of the post `number` has crashed. Nothing is acknowledged.
        stale      ///< The delivery's clock is not above `floor`.
    };

    std::uint8_t kind = committed;
    PostNumber number = {};
    TurnOutcome outcome = {};
    String reason = {};
    bool was_last_attempt = false; ///< With `crashed`, the next delivery returns the post.
    PostNumber floor = {};
    /// With `committed`, the sender may reply here once the posts up to `number` have left its
    /// stored outbox. The value is a clock that no delivery of those posts exceeds.
    Reply<PostNumber> report = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("kind", kind, "#1");
        archive& stored_field("number", number, "#2");
        archive& stored_field("outcome", outcome, "#3");
        archive& stored_field("reason", reason, "#4");
        archive& stored_field("report", report, "#5");
        archive& stored_field("was_last_attempt", was_last_attempt, "#6");
        archive& stored_field("floor", floor, "#7");
    }
};

struct DeliveredPost {
    PostNumber number = {};
    std::uint32_t crashes = 0;
    StoredMessage message;
    PostKind kind = PostKind::message;
    Timestamp made_at = {};
    bool is_recalled = false;

    static DeliveredPost of(PostNumber number, StoredPost const& post)
    {
        return {number, post.crashes, post.message, post.kind, post.made_at, post.is_recalled};
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("number", number, "#1");
        archive& stored_field("crashes", crashes, "#2");
        archive& stored_field("message", message, "#3");
        archive& stored_field("kind", kind, "#4");
        archive& stored_field("made_at", made_at, "#5");
        archive& stored_field("is_recalled", is_recalled, "#6");
    }
};

/// Carries the oldest posts of one sequence that have not been acknowledged, without gaps.
struct PostDelivery {
    GrainId sender;
    PostNumber clock = {}; ///< The sender's clock.
    List<DeliveredPost> posts = {};
    Reply<PostReceipt> reply = {};
    bool is_sender_stalled = false;   ///< The receiver must not pause; see OutboxBackpressure.
    std::uint64_t lossy_timeline = 0; ///< The sender's `GrainHost::lossy_timeline`.

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("sender", sender, "#1");
        archive& stored_field("clock", clock, "#2");
        archive& stored_field("posts", posts, "#3");
        archive& stored_field("reply", reply, "#4");
        archive& stored_field("is_sender_stalled", is_sender_stalled, "#5");
        archive& stored_field("lossy_timeline", lossy_timeline, "#6");
    }
};

struct OutboxReport {
    PostNumber oldest = {}; ///< The sender will never again deliver a post below this number.
    PostNumber clock = {};  ///< The sender's clock.

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("oldest", oldest, "#1");
        archive& stored_field("clock", clock, "#2");
    }
};

/// Asks a sender what it may still deliver, so that the receiver can forget its mark. It fails with
/// `ActorDead` instead of activating the sender.
struct OutboxQuery {
    GrainId receiver;
    Reply<OutboxReport> reply = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("receiver", receiver, "#1");
        archive& stored_field("reply", reply, "#2");
    }
};

} // namespace janus::detail

template <> struct janus::type_info<janus::detail::PostDelivery> {
    static constexpr std::string_view name = "@PostDelivery";
    static constexpr bool is_for_runtime = true;
    static WireMessage const wire;
};

template <> struct janus::type_info<janus::detail::OutboxQuery> {
    static constexpr std::string_view name = "@OutboxQuery";
    static constexpr bool is_for_runtime = true;
    static WireMessage const wire;
};
