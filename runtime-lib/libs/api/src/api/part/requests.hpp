#pragma once
// The requests that a front end sends to a grain. The grain's own code never sees them. Their
// messages lack the callers, which the grain's part fills in.

#include <janus/detail/api/api_table.hpp>
#include <janus/detail/wire/wire_message.hpp>

#include "delivery/stored_posts.hpp"

namespace janus::detail {

class ExposedMessage;

/// Says how the grain has dealt with a call or a poll. The values travel between nodes.
enum class ApiOutcome : std::uint8_t {
    replied, ///< The arm has replied with a value or an error, now or in an earlier attempt.
    denied,
    key_reused,
    stale_sequence,
    over_quota,
    key_not_supported,
    panicked,
    view_too_large,
    unknown_case, ///< The host runs a version that cannot read the message or does not expose it.
    reply_not_stored,
    forgotten,     ///< The grain can no longer tell whether an earlier attempt has run.
    bad_arguments, ///< The host runs a version that refuses them, such as one without a field.
};

/// The grain's reply to an ApiCall. `reply` is set only for the outcome `replied`.
struct ApiReply {
    ApiOutcome outcome = ApiOutcome::replied;
    TurnOutcome reply = {};
    String problem = {}; ///< Explains `bad_arguments` to the client.
    ApiValue value = {}; ///< Replaces `reply` for a poll that `is_local`.

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("outcome", outcome, "#1");
        archive& stored_field("reply", reply, "#2");
        archive& stored_field("problem", problem, "#3");
    }
};

/// Keeps a request counted in WaitingRequests. It stays with the envelope that was counted, so a
/// copy is empty.
struct WaitingMark {
    WaitingMark() = default;
    WaitingMark(WaitingMark const&) noexcept {}
    WaitingMark& operator=(WaitingMark const&) noexcept { return *this; }

    std::shared_ptr<void const> count;
};

/// Asks a grain to authorise and run one message.
struct ApiCall {
    Caller caller;
    StoredMessage message;
    String key = {};            ///< The idempotency key or the client's id, or empty for neither.
    std::uint64_t sequence = 0; ///< 0 unless `key` is a client's id.
    bool is_repeated = false;   ///< An earlier attempt may have ended the process of the grain.
    Reply<ApiReply> reply = {};
    WaitingMark waiting = {};
    Bytes client_digest = {}; ///< See `StoredReply`. It is empty for a call without a key.
    /// The time from the client's first attempt to this one.
    Duration age = {};
    String arguments = {}; ///< The client's JSON. It is empty if an older front end has sent this.

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("caller", caller, "#1");
        archive& stored_field("message", message, "#2");
        archive& stored_field("key", key, "#3");
        archive& stored_field("sequence", sequence, "#4");
        archive& stored_field("is_repeated", is_repeated, "#5");
        archive& stored_field("reply", reply, "#6");
        archive& stored_field("client_digest", client_digest, "#7");
        archive& stored_field("age", age, "#8");
        archive& stored_field("arguments", arguments, "#9");
    }
};

/// Identifies a state of one activation. The activation 0 stands for no version.
struct ViewVersion {
    std::uint64_t activation = 0;
    std::uint64_t changes = 0;

    friend bool operator==(ViewVersion const&, ViewVersion const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("activation", activation, "#1");
        archive& stored_field("changes", changes, "#2");
    }
};

/// The grain's reply to an ApiPoll: the value of the view, and the version that it shows.
struct PollReply {
    ApiReply result = {}; ///< Its outcome is `denied` only if all callers are denied.
    ViewVersion version = {};
    List<std::int64_t> denied = {}; ///< Positions in `ApiPoll::callers`, in ascending order.
    List<std::int64_t> failed = {}; ///< Those of `denied` whose `on_join` has panicked.
    /// Replaces the value in `result` if a feed polls for a message with a `Caller`. It has an
    /// element for each of the first callers, and leaves out the others to limit its size.
    List<ApiReply> own_values = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("result", result, "#1");
        archive& stored_field("version", version, "#2");
        archive& stored_field("denied", denied, "#3");
        archive& stored_field("failed", failed, "#4");
        archive& stored_field("own_values", own_values, "#5");
    }
};

/// Asks for the value of a view. The grain keeps the poll while `version` is current.
struct ApiPoll {
    /// A grain replies after this time even if nothing has changed.
    static constexpr Duration max_wait = seconds(20);

    List<Caller> callers;
    StoredMessage message;
    ViewVersion version = {};
    bool is_subscription = false; ///< The poll is repeated even if it ends a process.
    Reply<PollReply> reply = {};
    bool is_local = false; ///< It is not encoded, so it is true only on the node of the sender.
    WaitingMark waiting = {};
    String arguments = {};  ///< As in `ApiCall`.
    std::uint64_t feed = 0; ///< A random number that identifies the feed, or 0 for a single read.
    /// The first callers need a value now. If `version` is current, the others get none.
    std::int64_t fresh_callers = 0;
    List<String> unsubscribed = {}; ///< The ids of the callers that have left the feed for good.

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("callers", callers, "#1");
        archive& stored_field("message", message, "#2");
        archive& stored_field("version", version, "#3");
        archive& stored_field("is_subscription", is_subscription, "#4");
        archive& stored_field("reply", reply, "#5");
        archive& stored_field("arguments", arguments, "#6");
        archive& stored_field("feed", feed, "#7");
        archive& stored_field("fresh_callers", fresh_callers, "#8");
        archive& stored_field("unsubscribed", unsubscribed, "#9");
    }
};

/// An input of a viewer. Only a grain on another node than the front end decodes `frame` again.
struct ApiInput {
    Caller caller;
    String frame;
    std::shared_ptr<ExposedMessage> message = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("caller", caller, "#1");
        archive& stored_field("frame", frame, "#2");
    }
};

/// The inputs that a feed has collected. The reply says only that the grain has taken them all.
struct ApiInputs {
    List<ApiInput> inputs;
    Reply<Unit> reply = {};
    WaitingMark waiting = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("inputs", inputs, "#1");
        archive& stored_field("reply", reply, "#2");
    }
};

/// The hidden field of a room.
struct StoredViewers {
    static constexpr std::uint32_t tag = field_tag("@viewers");

    HashMap<String, Caller> callers; ///< By id.

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("callers", callers, "#1");
    }
};

} // namespace janus::detail

template <> struct janus::reply_field<janus::detail::ApiCall> {
    static constexpr auto pointer = &janus::detail::ApiCall::reply;
};
template <> struct janus::reply_field<janus::detail::ApiPoll> {
    static constexpr auto pointer = &janus::detail::ApiPoll::reply;
};
template <> struct janus::reply_field<janus::detail::ApiInputs> {
    static constexpr auto pointer = &janus::detail::ApiInputs::reply;
};

template <> struct janus::type_info<janus::detail::ApiInputs> {
    static constexpr std::string_view name = "@ClientInputs";
    static constexpr bool is_for_runtime = true;
    static WireMessage const wire;
};
template <> struct janus::type_info<janus::detail::ApiCall> {
    static constexpr std::string_view name = "@ClientCall";
    static constexpr bool is_for_runtime = true;
    static WireMessage const wire;
};
template <> struct janus::type_info<janus::detail::ApiPoll> {
    static constexpr std::string_view name = "@ClientPoll";
    static constexpr bool is_for_runtime = true;
    static WireMessage const wire;
};
