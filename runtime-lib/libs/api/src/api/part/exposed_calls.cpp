// What an exposed call adds to the grain's queue of calls, which is mainly its authorisation.

#include "activation/incarnation.hpp"
#include "api/api_bugs.hpp"
#include "api/arguments.hpp"
#include "api/part/exposed_message.hpp"
#include "parts/keys/call_queue.hpp"

namespace janus::detail {

namespace {

// Other clients do not say that a call is a repetition, so their calls count as recovered work for
// this long after a process has been lost.
constexpr Duration usual_repetition_time = seconds(10);

ApiCall& api_call_in(Envelope& request)
{
    return *static_cast<ApiCall*>(request.payload());
}

class PendingExposedCall final : public PendingCall {
public:
    PendingExposedCall(GrainActivation& grain, ApiCall call) : grain_(grain), call_(std::move(call))
    {}

    CallTerms terms() const override;
    Envelope* load() override;
    bool try_admit() override;
    OwnedEnvelope take_message() override { return loaded_->release(); }
    void store(ReplyState& replies, CallKey const& key, StoredReply entry) override;
    void reply(TurnOutcome outcome) override
    {
        call_.reply.send(ApiReply{ApiOutcome::replied, std::move(outcome)});
    }
    void refuse(CallRefusal reason) override;
    void fail(AskError const& error) override { call_.reply.fail(error); }

    /// Implements `PartKind::try_deny`.
    bool try_deny();

private:
    std::optional<RecalledOutcome> recall(Envelope* message) const;
    CallKey own_key() const
    {
        return with_bounded_caller({call_.key, call_.caller.id, call_.sequence != 0});
    }
    void reject(ApiOutcome outcome) { call_.reply.send(ApiReply{outcome}); }

    GrainActivation& grain_;
    ApiCall call_;
    std::optional<ExposedMessage> loaded_;
    Option<ApiReply> refusal_of_arguments_;
};

// The front end may have ended together with the grain, so only the client knows of a repetition.
CallTerms PendingExposedCall::terms() const
{
    std::optional<Timestamp> repeated_since;
    if (call_.is_repeated || call_.sequence == 0) {
        repeated_since =
            wall_time(grain_) - (call_.is_repeated ? max_repetition_time : usual_repetition_time);
    }
    Duration const retention = grain_.type().key_retention;
    return {.request = call_.reply.reply_slot(),
            .message = &call_.message,
            .key = call_.key.is_empty() ? Option<CallKey>() : own_key(),
            .sequence = call_.sequence,
            .client_digest = call_.client_digest,
            .age = call_.age,
            .retention = call_.sequence != 0 ? std::min(retention, sequence_retention) : retention,
            .repeated_since = repeated_since,
            .is_exposed = true,
            .ignores_key = bugs::repeats_sequence};
}

Envelope* PendingExposedCall::load()
{
    if (loaded_) {
        set_caller(loaded_->envelope(), {});
    } else {
        loaded_ = ExposedMessage::load(grain_.runtime(), grain_.type(), call_.message, false);
        refusal_of_arguments_ =
            loaded_ ? loaded_->find_refusal(grain_, call_.message, call_.arguments) : none;
        if (refusal_of_arguments_) {
            loaded_.reset();
        }
    }
    return loaded_ ? &loaded_->envelope() : nullptr;
}

// Only the queue removes the replies that have expired, so the row may still have them.
std::optional<RecalledOutcome> PendingExposedCall::recall(Envelope* message) const
{
    auto const* const stored = grain_.incarnation().state().hidden.find<ReplyState>();
    if (call_.key.is_empty() || stored == nullptr) {
        return std::nullopt;
    }
    Option<StoredReply> const known = stored->replies().get(own_key());
    bool const has_expired =
        known.is_some() && known->expires_at.millis() <= wall_milliseconds(grain_.cell());
    return has_expired ? std::nullopt : recall_outcome(grain_, *stored, terms(), message);
}

// A call that may have run is not denied, because a denial says that it has had no effect. It needs
// no hook either, and its caller may have lost its permission.
bool PendingExposedCall::try_deny()
{
    Envelope* const message = load();
    std::optional<RecalledOutcome> outcome = recall(message);
    if (!outcome && message != nullptr) {
        return !try_admit();
    }
    send_denial(grain_, [&] { end_with(std::move(outcome).value_or(CallRefusal::unreadable)); });
    return true;
}

bool PendingExposedCall::try_admit()
{
    bool const is_allowed = loaded_->authorize(grain_, call_.caller) ||
                            grain_.runtime().should_inject(bugs::runs_denied_call);
    if (!is_allowed) {
        send_denial(grain_, [this] { reject(ApiOutcome::denied); });
    }
    return is_allowed;
}

// After an error that is not stored, the client gets status 503 and repeats the call.
void PendingExposedCall::store(ReplyState& replies, CallKey const& key, StoredReply entry)
{
    if (AskError const* const error = entry.outcome->refusal();
        error == nullptr || error->maybe_executed() || holds<AskError::Unhandled>(*error)) {
        replies.set(key, std::move(entry));
    }
}

void PendingExposedCall::refuse(CallRefusal reason)
{
    switch (reason) {
    case CallRefusal::key_not_supported:
        return reject(ApiOutcome::key_not_supported);
    case CallRefusal::key_reused:
        return reject(ApiOutcome::key_reused);
    case CallRefusal::stale_sequence:
        return reject(ApiOutcome::stale_sequence);
    case CallRefusal::reply_not_stored:
        return reject(ApiOutcome::reply_not_stored);
    case CallRefusal::forgotten:
        return reject(ApiOutcome::forgotten);
    case CallRefusal::no_space:
        return reject(ApiOutcome::over_quota);
    case CallRefusal::unreadable:
        return call_.reply.send(
            refusal_of_arguments_.unwrap_or(ApiReply{ApiOutcome::unknown_case}));
    case CallRefusal::quarantined:
        return reject(ApiOutcome::panicked);
    }
}

class ExposedCallKind final : public CallKind {
public:
    std::unique_ptr<PendingCall> take_call(GrainActivation& grain, Envelope& request) const override
    {
        return std::make_unique<PendingExposedCall>(grain, std::move(api_call_in(request)));
    }
    RequestRole role_of(Envelope const& request) const override
    {
        return request.operations == &payload_operations<ApiCall> ? RequestRole::call
                                                                  : RequestRole::none;
    }
    std::optional<Timestamp> repeated_since(Envelope& request) const override
    {
        return api_call_in(request).is_repeated ? std::optional(Timestamp()) : std::nullopt;
    }
    std::string name_of_call(Envelope& request) const override
    {
        return text_of_message(api_call_in(request).message);
    }
    bool screens(GrainType const& type) const override { return authorizes_before_hooks(type); }
    // It examines a copy, because a call that passes stays in the mailbox.
    bool try_deny(GrainActivation& grain, Envelope& request) const override
    {
        return PendingExposedCall(grain, api_call_in(request)).try_deny();
    }
};

} // namespace

PartKind const& calls_kind()
{
    static constexpr ExposedCallKind kind{};
    return kind;
}

} // namespace janus::detail
