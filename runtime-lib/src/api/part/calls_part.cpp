// The part of a grain that authorises exposed calls, runs them and stores their replies. The
// replies share a hidden field with those of `ask` with a key, whose part also lets them expire.

#include <list>

#include <fmt/format.h>

#include "activation/admission.hpp"
#include "activation/grain_route.hpp"
#include "activation/incarnation.hpp"
#include "actor/cold_state.hpp"
#include "api/api_bugs.hpp"
#include "api/part/exposed_message.hpp"
#include "api/part/reply_quota.hpp"
#include "delivery/injected_ask.hpp"
#include "delivery/post_state.hpp"
#include "delivery/stored_message.hpp"
#include "parts/keys/keyed_calls.hpp"
#include "parts/keys/request_record.hpp"
#include "quarantine/quarantine_part.hpp"

namespace janus::detail {

namespace {

// Calls leave the mailbox early only while a handler has a `receive` of its own.
constexpr std::size_t max_waiting_api_calls = 10'000;
// Our clients stop repeating a call after this time.
constexpr Duration max_repetition_time = minutes(10);
constexpr Duration sequence_retention = max_repetition_time + minutes(5);
// Other clients do not say that a call is a repetition, so their calls count as recovered work for
// this long after a process has been lost.
constexpr Duration usual_repetition_time = seconds(10);

struct AcceptedApiCall : ApiCall {
    String stored_key = {}; // empty for a call without a key
    std::optional<ExposedMessage> loaded = {};
    std::string fingerprint = {};
    Attempt attempt = {};
};

class CallsPart final : public GrainPart {
public:
    static constexpr int rank = 45;

    explicit CallsPart(GrainActivation& grain) : grain_(grain) {}

    bool accept(Envelope& request, bool may_stay) override;
    void before_commit(Moment) override;
    bool has_turn() const override { return is_first_ready_; }
    Behaviour begin_turn() override;
    void end_turn() override;
    // A supervisor must not count a crash that any client can cause.
    bool repeats_turn() const override { return turn_.has_value(); }
    std::optional<Duration> on_end(IncarnationEnd const& end) override;
    bool has_requests() const override { return !calls_.empty(); }
    bool keeps_active() const override { return !parked_.empty(); }
    // A call that has left the mailbox would not migrate with it, and might lose its order.
    bool prevents_leaving() const override { return is_first_ready_; }
    bool needs_cell() const override { return !calls_.empty() || !parked_.empty(); }

private:
    PostState& state() const { return grain_.incarnation().state().ensure_field<PostState>(); }
    Committer& committer() const { return grain_.incarnation().committer(); }
    bool is_atomic() const { return grain_.type().persist == Persist::turn; }
    bool is_authorized(AcceptedApiCall& call) const
    {
        return call.loaded->authorize(grain_, call.caller) ||
               grain_.runtime().should_inject(bugs::runs_denied_call);
    }
    static Behaviour empty_turn() { co_return; }
    void take_from_mailbox();
    void examine_first();
    std::optional<ApiReply> find_reply(AcceptedApiCall& call);
    Option<AskError> find_overload(AcceptedApiCall& call) const;
    AttemptVerdict request_attempt(AcceptedApiCall& call);
    void store_reply_of(AcceptedApiCall const& call, KeyedReply reply);

    GrainActivation& grain_;
    std::list<AcceptedApiCall> calls_;
    std::list<AcceptedApiCall> parked_; // these wait for their Attempt, and hold up no others
    std::optional<InjectedAsk> turn_;
    ReplyQuota quota_;
    bool is_first_ready_ = false;
    bool wants_call_ = false;
    bool has_just_run_ = false;
};

bool CallsPart::accept(Envelope& request, bool may_stay)
{
    if (!std::exchange(wants_call_, false) && may_stay) {
        return false;
    }
    AcceptedApiCall call{std::move(*static_cast<ApiCall*>(request.payload()))};
    if (calls_.size() + parked_.size() >= max_waiting_api_calls) {
        call.reply.fail(AskError{AskError::MailboxFull{}});
    } else if (call.reply) {
        call.stored_key = call.key.is_empty() ? String() : stored_key_of(call);
        calls_.push_back(std::move(call));
    }
    return true;
}

// Looking for a message passes the request at the front of the mailbox to `accept`.
void CallsPart::take_from_mailbox()
{
    Cell& cell = grain_.cell();
    // A migration can begin only while no call is ready.
    if (std::exchange(has_just_run_, false) && grain_.route() != nullptr &&
        !grain_.route()->is_settled()) {
        return;
    }
    if (has_message(cell) && cell.cold_state->full_target.cell == nullptr &&
        !grain_.parts.any(&GrainPart::has_requests)) {
        refuse_late_writes(grain_, committer().has_unstored_turns());
        wants_call_ = true;
        has_message(cell);
        wants_call_ = false;
    }
}

// A call that was ready before is examined again, because another turn may have come first.
void CallsPart::before_commit(Moment)
{
    is_first_ready_ = false;
    if (!grain_.incarnation().scheduler().is_between_handlers()) {
        return;
    }
    if (turn_) {
        end_turn(); // the scheduler does this only for an atomic turn
    }
    if (grain_.phase() != Phase::running) {
        return;
    }
    for (auto next = parked_.begin(); next != parked_.end();) {
        if (auto const call = next++; !call->attempt.is_waiting()) {
            calls_.splice(calls_.end(), parked_, call);
        }
    }
    take_from_mailbox();
    while (!is_first_ready_ && !calls_.empty()) {
        examine_first();
    }
}

// Replies to the first call, parks it, or makes it ready.
void CallsPart::examine_first()
{
    AcceptedApiCall& call = calls_.front();
    if (std::optional<ApiReply> reply = find_reply(call)) {
        call.reply.send(*std::move(reply));
    } else if (Option<AskError> const error = find_overload(call)) {
        call.reply.fail(*error);
    } else if (AttemptVerdict const verdict = request_attempt(call);
               verdict < AttemptVerdict::run) {
        return parked_.splice(parked_.end(), calls_, calls_.begin());
    } else if (verdict != AttemptVerdict::run) {
        call.reply.send(ApiReply{ApiOutcome::panicked});
    } else {
        is_first_ready_ = true;
        return;
    }
    calls_.pop_front();
}

// Returns nothing if the handler must run. A stored reply precedes the hook, so that a repeated
// "leave" does not become a denial.
std::optional<ApiReply> CallsPart::find_reply(AcceptedApiCall& call)
{
    Runtime& runtime = grain_.runtime();
    bool const has_key = !call.stored_key.is_empty();
    if (has_key && !is_atomic()) {
        return ApiReply{ApiOutcome::key_not_supported};
    }
    if (!call.loaded) {
        call.loaded = ExposedMessage::load(runtime, grain_.type(), call.message, false);
        if (!call.loaded) {
            return ApiReply{ApiOutcome::unknown_case};
        }
        call.fingerprint = has_key ? record_request(call.loaded->envelope(), call.message) : "";
    }
    Envelope& message = call.loaded->envelope();
    // In these entries, the place of the message's hash holds the sequence number.
    if (Option<StoredReply> const known =
            has_key ? state().stored().replies.get(call.stored_key) : none;
        known && known->message_hash >= call.sequence &&
        !runtime.should_inject(bugs::repeats_sequence)) {
        if (known->message_hash > call.sequence) {
            return ApiReply{ApiOutcome::stale_sequence};
        }
        call.loaded->api_case().set_caller(message.payload(), {});
        return is_same_request(known->fingerprint(), &message, call.message)
                   ? ApiReply{lacks_reply(*known) ? ApiOutcome::reply_not_stored
                                                  : ApiOutcome::replied,
                              known->reply()}
                   : ApiReply{ApiOutcome::key_reused};
    }
    if (!is_authorized(call)) {
        return ApiReply{ApiOutcome::denied};
    }
    if (has_key && !quota_.admits(state().stored().replies, call.stored_key, grain_.now())) {
        return ApiReply{ApiOutcome::over_quota};
    }
    return std::nullopt;
}

Option<AskError> CallsPart::find_overload(AcceptedApiCall& call) const
{
    ReplySlot const& request = *call.reply.reply_slot();
    if (request.is_abandoned()) {
        return AskError{AskError::Timeout{}};
    }
    Envelope& message = call.loaded->envelope();
    if (grain_.parts.any([&](GrainPart const& part) { return part.refuses(message, request); })) {
        return AskError{AskError::MailboxFull{}};
    }
    // A client that has a small entry keeps working, even if others have filled the space.
    constexpr std::size_t max_small_reply = 1'024;
    if (!call.stored_key.is_empty() && !state().has_space_for_replies()) {
        Option<StoredReply> const own = state().stored().replies.get(call.stored_key);
        if (!own || own->packed.value.view().size() > max_small_reply ||
            state().min_bytes() > 2 * max_stored_message_bytes) {
            return AskError{AskError::Overloaded{}};
        }
    }
    return none;
}

// The front end may have ended together with the grain, so only the client knows of the repetition.
AttemptVerdict CallsPart::request_attempt(AcceptedApiCall& call)
{
    if (call.stored_key.is_empty() || !call.attempt.is_empty()) {
        return call.attempt.verdict();
    }
    std::string const name = call.stored_key.to_std() + '/' + std::to_string(call.sequence);
    auto const listed = listed_state(grain_, WorkKind::keyed_call, name);
    if (listed == LedgerEntry::quarantined) {
        return AttemptVerdict::quarantined;
    }
    if (listed ||
        ((call.is_repeated || call.sequence == 0) &&
         is_recovered(grain_, wall_time(grain_) - (call.is_repeated ? max_repetition_time
                                                                    : usual_repetition_time)))) {
        call.attempt =
            Attempt(grain_, {WorkKind::keyed_call, name,
                             fmt::format("the exposed call {} to", text_of_message(call.message))});
    }
    return call.attempt.verdict();
}

// The hook runs once more, because `before_commit` is skipped while the state seems to expire. The
// first run keeps a denial from becoming a turn, which would count as a use of the grain.
Behaviour CallsPart::begin_turn()
{
    AcceptedApiCall& call = calls_.front();
    is_first_ready_ = false;
    if (!is_authorized(call)) {
        call.reply.send(ApiReply{ApiOutcome::denied});
        calls_.pop_front();
        return empty_turn();
    }
    call.attempt.begin();
    if (is_atomic()) {
        committer().begin_atomic_turn();
    }
    turn_.emplace(grain_.cell(), TurnMessage{call.loaded->release(), call.reply.reply_slot()});
    return {};
}

// Every outcome is stored, unlike with a keyed `ask`. An arm that passes on an error such as
// `Overloaded` may have had outside effects, which the client's own repetition would have again.
void CallsPart::end_turn()
{
    KeyedReply reply = turn_->stored_reply();
    AcceptedApiCall& call = calls_.front();
    if (is_atomic() && reply.error.is_some() && holds<AskError::Unhandled>(*reply.error)) {
        committer().undo_turn(*reply.error);
    }
    if (!call.stored_key.is_empty()) {
        store_reply_of(call, reply);
    }
    call.reply.send(ApiReply{ApiOutcome::replied, std::move(reply)});
    end_with_turn(grain_, call.attempt);
    calls_.pop_front();
    turn_.reset();
    has_just_run_ = true;
}

void CallsPart::store_reply_of(AcceptedApiCall const& call, KeyedReply reply)
{
    Duration const retention = grain_.type().key_retention;
    Duration const expiry =
        wall_time(grain_) +
        (call.sequence != 0 ? std::min(retention, sequence_retention) : retention);
    // A client gets only the name of an error, whose fields may be large.
    if (reply.error.is_some() && holds<AskError::Failed>(*reply.error)) {
        reply.error = AskError{AskError::Failed{reply.error->name()}};
    }
    quota_.store(state(), call.stored_key,
                 {call.sequence, Timestamp::from_milliseconds(expiry.millis()),
                  StoredReply::pack(std::move(reply), call.fingerprint)});
}

// `Restarting` tells the front ends of the calls that have not begun to repeat them.
std::optional<Duration> CallsPart::on_end(IncarnationEnd const& end)
{
    calls_.splice(calls_.end(), parked_);
    for (AcceptedApiCall& call : std::exchange(calls_, {})) {
        call.reply.fail(turn_ ? end.error : AskError{AskError::Restarting{}});
        turn_.reset();
    }
    is_first_ready_ = false;
    quota_ = {};
    return std::nullopt;
}

class CallsKind final : public PartKind {
public:
    GrainPart& ensure(GrainActivation& grain) const override
    {
        if (grain.type().persist == Persist::turn) {
            keys_kind().ensure(grain);
        }
        return grain.parts.ensure<CallsPart>(grain);
    }
    RequestRole role_of(Envelope const& request) const override
    {
        return request.operations == &payload_operations<ApiCall> ? RequestRole::call
                                                                  : RequestRole::none;
    }
    std::optional<Duration> repeated_since(Envelope& request) const override
    {
        bool const is_repeated = static_cast<ApiCall*>(request.payload())->is_repeated;
        return is_repeated ? std::optional(Duration()) : std::nullopt;
    }
    std::string name_of_call(Envelope& request) const override
    {
        return text_of_message(static_cast<ApiCall*>(request.payload())->message);
    }
};

} // namespace

PartKind const& calls_kind()
{
    static constexpr CallsKind kind{};
    return kind;
}

} // namespace janus::detail
