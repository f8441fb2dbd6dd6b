#pragma once
// The requests that the runtime makes for posts, and the tools with which a grain sends them. The
// requests travel like any `ask` to a grain, but the grain's own code never sees them. Each request
// and each reply leaves only after the commit of the state that it describes.

#include <algorithm>
#include <cstdint>
#include <utility>

#include <janus/actor_ref.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/reply.hpp>

#include "commit/grain_context.hpp"
#include "delivery/grain_ids.hpp"
#include "delivery/stored_posts.hpp"
#include "message/runtime.hpp"
#include "seams/backoff.hpp"
#include "task/until.hpp"

namespace janus::detail {

/// The receiver's reply to a PostDelivery.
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

/// The part of a StoredPost that travels to the receiver.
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

/// The sender's reply to an OutboxQuery.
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

/// Lets an operator repair a dead letter while its sender may be running.
struct DeadLetterCommand {
    PostNumber number = {};
    bool retries = false;   ///< Posts the message again. Otherwise the dead letter is only deleted.
    Reply<bool> reply = {}; ///< Is false if the grain has no such dead letter.

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("number", number, "#1");
        archive& stored_field("retries", retries, "#2");
        archive& stored_field("reply", reply, "#3");
    }
};

// -- tools for the sender and the receiver

/// Returns when a post may be tried again after its given number of crashes. The delay doubles from
/// one second, so the default of ten attempts covers almost nine minutes.
inline Timestamp retry_time_after(GrainContext const& grain, std::uint32_t crashes)
{
    Duration const delay = exponential_delay(seconds(1), minutes(10), crashes - 1);
    return Timestamp::from_milliseconds((wall_time(grain) + delay).millis());
}

/// Returns the time that is left until `time`. The result is at most the longest delay after a
/// crash, because the clock of the node that chose the time may have been wrong.
inline Duration time_until(GrainContext const& grain, Timestamp time)
{
    if (time == Timestamp()) {
        return {};
    }
    return std::min(milliseconds(time.millis() - wall_time(grain).millis()), minutes(10));
}

// EarlyEffects implements the planted bugs in which a message of the post protocol leaves before
// its commit. Unless the given bug is planted, it does nothing.
class EarlyEffects {
public:
    EarlyEffects(Runtime& runtime, PlantedBug bug)
    {
        if (runtime.should_inject(bug)) {
            current().effects = nullptr;
        }
    }
    EarlyEffects(EarlyEffects const&) = delete;
    EarlyEffects& operator=(EarlyEffects const&) = delete;
    ~EarlyEffects() { current().effects = effects_; }

private:
    EffectBuffer* const effects_ = current().effects;
};

// RuntimeAsk is a request that the runtime makes on behalf of a grain, while the grain continues to
// handle messages. Like any effect of the grain, the request leaves after the next commit. The
// owner keeps the time, and destroys the request to give it up. Only the grain's turns may use it.
template <class T> class RuntimeAsk {
public:
    /// `request` must have a field `reply` of the type `Reply<T>`. The reply notifies `listener`,
    /// or else wakes the grain's cell.
    template <class Request>
    RuntimeAsk(GrainContext const& grain, GrainId const& receiver, Request request,
               Duration timeout, ReplyListener* listener = nullptr)
        : slot_(*open_slot<T>(grain.cell(), timeout))
    {
        // The owners are this object, the `Reply` and the envelope.
        begin_sending(slot_, 3);
        slot_.is_asked = true;
        slot_.listener = listener;
        request.reply = Reply<T>::adopt(&slot_);
        Envelope* const envelope = make_envelope<Request>(std::move(request));
        envelope->slot = reinterpret_cast<std::uintptr_t>(&slot_);
        // Unlike `post_request`, this lets a grain ask itself, which is safe since it does not
        // wait.
        post(find_by_id(grain.host(), receiver), envelope);
    }
    RuntimeAsk(RuntimeAsk const&) = delete;
    RuntimeAsk& operator=(RuntimeAsk const&) = delete;
    ~RuntimeAsk()
    {
        if (!slot_.has_reply()) {
            abandon(slot_);
        }
        drop_owner(slot_);
    }

    bool has_reply() const { return slot_.has_reply(); }
    /// Returns the reply, or `Timeout` if there is none yet.
    Result<T> result() const
    {
        return slot_.has_reply() ? *slot_.result : Result<T>(AskError{AskError::Timeout{}});
    }

private:
    ReplySlotOf<T>& slot_;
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

template <> struct janus::reply_field<janus::detail::DeadLetterCommand> {
    static constexpr auto pointer = &janus::detail::DeadLetterCommand::reply;
};

template <> struct janus::type_info<janus::detail::DeadLetterCommand> {
    static constexpr std::string_view name = "@DeadLetterCommand";
    static constexpr bool is_for_runtime = true;
    static WireMessage const wire;
};
