#include "parts/keys/keyed_calls.hpp"

#include <list>

#include <fmt/format.h>

#include <janus/detail/wire/wire_message.hpp>

#include "activation/admission.hpp"
#include "activation/incarnation.hpp"
#include "actor/cold_state.hpp"
#include "commit/grain_bugs.hpp"
#include "delivery/injected_ask.hpp"
#include "delivery/post_state.hpp"
#include "delivery/stored_message.hpp"
#include "message/call_chain.hpp"
#include "message/observation/history_event.hpp"
#include "parts/keys/keyed_call.hpp"
#include "parts/keys/request_record.hpp"
#include "quarantine/quarantine_part.hpp"
#include "store/checksum.hpp"

namespace janus::detail {

namespace {

// Keys often come from clients, and a few huge ones must not fill a grain's space for replies.
constexpr std::size_t max_call_key_bytes = 256;
// Calls wait in the mailbox, where admission control sees them. They must leave it early only while
// a handler has a `receive` of its own, and this limit then takes the place of the mailbox's.
constexpr std::size_t max_waiting_keyed_calls = 10'000;
constexpr Duration key_expiry_interval = seconds(1);

std::uint64_t hash_of_message(StoredMessage const& message)
{
    return checksum_of(message.bytes.view());
}

KeyedReply rejection(std::string_view name)
{
    return {AskError{AskError::Failed{String(name)}}};
}

struct AcceptedKeyedCall : KeyedCall {
    Attempt attempt = {};
};

class KeyedCalls final : public GrainPart {
public:
    // A call leaves the mailbox only when no other request is waiting, so its turn comes first.
    static constexpr int rank = 40;

    explicit KeyedCalls(GrainActivation& grain) : grain_(grain) {}

    bool accept(Envelope& request, bool may_stay) override;
    void before_commit(Moment) override;
    bool has_turn() const override { return message_ != nullptr; }
    Behaviour begin_turn() override;
    void end_turn() override;
    void add_to_commit(Commit& commit) override;
    void before_last_commit() override
    {
        if (!committer().is_atomic()) {
            expire_replies();
        }
    }
    std::optional<Duration> on_end(IncarnationEnd const& end) override;
    bool has_requests() const override { return !calls_.empty(); }
    bool keeps_active() const override { return !parked_.empty(); }
    bool needs_cell() const override { return !calls_.empty() || !parked_.empty(); }

private:
    PostState& state() const { return grain_.incarnation().state().ensure_field<PostState>(); }
    Committer& committer() const { return grain_.incarnation().committer(); }
    ReplySlot& request() const { return *calls_.front().reply.reply_slot(); }
    void expire_replies();
    void take_from_mailbox();
    void examine(AcceptedKeyedCall& call);
    AttemptVerdict request_attempt(AcceptedKeyedCall& call);
    Option<AskError> find_overload(Envelope& message) const;

    GrainActivation& grain_;
    std::list<AcceptedKeyedCall> calls_;
    std::list<AcceptedKeyedCall> parked_; // these wait for their Attempt, and hold up no others
    OwnedEnvelope message_;               // of the first call, until its handler begins
    std::string fingerprint_;             // of that message
    std::optional<InjectedAsk> turn_;
    Duration next_expiry_; // a time of `GrainContext::now`
    std::int64_t written_purge_at_ = 0;
    bool wants_call_ = false;
};

bool KeyedCalls::accept(Envelope& request, bool may_stay)
{
    if (!std::exchange(wants_call_, false) && may_stay) {
        return false;
    }
    KeyedCall call = std::move(*static_cast<KeyedCall*>(request.payload()));
    if (calls_.size() + parked_.size() >= max_waiting_keyed_calls) {
        call.reply.fail(AskError{AskError::MailboxFull{}});
    } else if (call.reply) {
        calls_.push_back({std::move(call)});
    }
    return true;
}

// The row keeps its time, and setting the time costs the store a statement.
void KeyedCalls::add_to_commit(Commit& commit)
{
    if (!commit.row) {
        return;
    }
    auto const* const field = grain_.incarnation().state().hidden.find<PostState>();
    std::int64_t const time = field != nullptr ? field->stored().next_reply_expiry() : 0;
    if (std::exchange(written_purge_at_, time) != time) {
        commit.row->purge_at = earliest_due_time(commit.row->purge_at, time);
    }
}

void KeyedCalls::expire_replies()
{
    state().expire_replies(Timestamp::from_milliseconds(wall_time(grain_).millis()));
    next_expiry_ = grain_.now() + key_expiry_interval;
}

// Looking for a message passes the request at the front of the mailbox to `accept`.
void KeyedCalls::take_from_mailbox()
{
    Cell& cell = grain_.cell();
    if (has_message(cell) && cell.cold_state->full_target.cell == nullptr &&
        !grain_.parts.any(&GrainPart::has_requests)) {
        refuse_late_writes(grain_, committer().has_unstored_turns());
        wants_call_ = true;
        has_message(cell);
        wants_call_ = false;
    }
}

// Replies to calls until it finds one that the grain must handle.
void KeyedCalls::before_commit(Moment)
{
    if (has_turn() || grain_.phase() != Phase::running ||
        !grain_.incarnation().scheduler().is_between_handlers()) {
        return;
    }
    for (auto next = parked_.begin(); next != parked_.end();) {
        if (auto const call = next++; !call->attempt.is_waiting()) {
            calls_.splice(calls_.end(), parked_, call);
        }
    }
    take_from_mailbox();
    // The purge wakes the cell of an idle grain whose replies have expired.
    if (grain_.now() >= next_expiry_) {
        expire_replies();
    }
    while (!has_turn() && !calls_.empty()) {
        std::size_t const parked_before = parked_.size();
        examine(calls_.front());
        if (!has_turn() && parked_.size() == parked_before) {
            calls_.pop_front();
        }
    }
}

// Replies to the first call, parks it, or chooses it for the next turn.
void KeyedCalls::examine(AcceptedKeyedCall& call)
{
    if (grain_.type().persist != Persist::turn) {
        return call.reply.send(rejection("KeyNotSupported"));
    }
    if (call.key.view().size() > max_call_key_bytes) {
        return call.reply.send(rejection("KeyTooLong"));
    }
    if (call.key.view().starts_with(reserved_key_prefix)) {
        return call.reply.send(rejection("KeyReused"));
    }
    LoadedMessage loaded =
        load_message(grain_.runtime(), call.message, protocols_of(*grain_.type().kind));
    if (Option<StoredReply> const known = state().stored().replies.get(call.key);
        known.is_some() && !grain_.runtime().should_inject(bugs::ignores_call_key)) {
        bool const is_repetition =
            is_same_request(known->fingerprint(), loaded.envelope.get(), call.message);
        auto const describe = [&] {
            return fmt::format("{} the key \"{}\"",
                               is_repetition ? "repeats its stored reply for"
                                             : "refuses with KeyReused",
                               call.key.view());
        };
        add_to_history(grain_.cell(), describe, loaded.envelope.get());
        return call.reply.send(is_repetition ? known->reply() : rejection("KeyReused"));
    }
    if (loaded.envelope == nullptr) {
        grain_.runtime().warn(fmt::format("dead letter: a call with a key to {} fails, because {}",
                                          grain_.text(), loaded.reason));
        return call.reply.fail(AskError{AskError::Unhandled{}});
    }
    if (Option<AskError> const error = find_overload(*loaded.envelope)) {
        return call.reply.fail(*error);
    }
    if (AttemptVerdict const verdict = request_attempt(call); verdict < AttemptVerdict::run) {
        return parked_.splice(parked_.end(), calls_, calls_.begin());
    } else if (verdict != AttemptVerdict::run) {
        return call.reply.fail(AskError{AskError::ActorCrashed{}});
    }
    fingerprint_ = record_request(*loaded.envelope, call.message);
    message_ = std::move(loaded.envelope);
}

// A client may repeat a call whose first caller has ended together with the grain's process. The
// calls of a post's handler are covered by the attempt of that post.
AttemptVerdict KeyedCalls::request_attempt(AcceptedKeyedCall& call)
{
    auto const listed = listed_state(grain_, WorkKind::keyed_call, call.key.view());
    if (listed == LedgerEntry::quarantined) {
        return AttemptVerdict::quarantined;
    }
    if (call.attempt.is_empty() &&
        (call.has_lost_node || (listed && post_served_by(&request()) == nullptr))) {
        call.attempt =
            Attempt(grain_, {WorkKind::keyed_call, call.key.to_std(),
                             fmt::format("the keyed call {} to", text_of_message(call.message))});
    }
    return call.attempt.verdict();
}

// A grain without space refuses new keys, because forgetting an old one could repeat its call.
Option<AskError> KeyedCalls::find_overload(Envelope& message) const
{
    if (request().is_abandoned()) {
        return AskError{AskError::Timeout{}};
    }
    if (grain_.parts.any([&](GrainPart const& part) { return part.refuses(message, request()); })) {
        return AskError{AskError::MailboxFull{}};
    }
    if (!state().has_space_for_replies()) {
        return AskError{AskError::Overloaded{}};
    }
    return none;
}

Behaviour KeyedCalls::begin_turn()
{
    calls_.front().attempt.begin();
    committer().begin_atomic_turn();
    turn_.emplace(grain_.cell(), TurnMessage{std::move(message_), &request()});
    return {};
}

// An error of the handler is stored too, because a late duplicate could otherwise succeed after the
// caller was refused. An error that promises "no effect" invites a retry, so the turn is undone.
void KeyedCalls::end_turn()
{
    KeyedReply reply = turn_->stored_reply();
    KeyedCall& call = calls_.front();
    if (reply.error.is_some() && reply.error->is_refusal()) {
        committer().undo_turn(*reply.error);
    } else {
        Duration const expiry = wall_time(grain_) + grain_.type().key_retention;
        state().add_reply(call.key, {hash_of_message(call.message),
                                     Timestamp::from_milliseconds(expiry.millis()),
                                     StoredReply::pack(reply, fingerprint_)});
    }
    call.reply.send(std::move(reply));
    end_with_turn(grain_, calls_.front().attempt);
    calls_.pop_front();
    turn_.reset();
}

// `Restarting` tells the callers whose handlers have not begun to repeat their calls.
std::optional<Duration> KeyedCalls::on_end(IncarnationEnd const& end)
{
    calls_.splice(calls_.end(), parked_);
    for (KeyedCall& call : std::exchange(calls_, {})) {
        call.reply.fail(turn_ ? end.error : AskError{AskError::Restarting{}});
        turn_.reset();
    }
    message_.reset();
    written_purge_at_ = 0;
    return std::nullopt;
}

class KeysKind final : public PartKind {
public:
    GrainPart& ensure(GrainActivation& grain) const override
    {
        return grain.parts.ensure<KeyedCalls>(grain);
    }
    bool is_needed_for(GrainState const& state, StoreRow const&) const override
    {
        auto const* const field = state.hidden.find<PostState>();
        return field != nullptr && !field->stored().replies.is_empty();
    }
    RequestRole role_of(Envelope const& request) const override
    {
        return request.operations == &payload_operations<KeyedCall> ? RequestRole::call
                                                                    : RequestRole::none;
    }
    std::optional<Duration> repeated_since(Envelope& request) const override
    {
        bool const is_repeated = static_cast<KeyedCall*>(request.payload())->has_lost_node;
        return is_repeated ? std::optional(Duration()) : std::nullopt;
    }
    std::string name_of_call(Envelope& request) const override
    {
        return text_of_message(static_cast<KeyedCall*>(request.payload())->message);
    }
};

} // namespace

PartKind const& keys_kind()
{
    static constexpr KeysKind kind{};
    return kind;
}

} // namespace janus::detail

janus::WireMessage const janus::type_info<janus::detail::KeyedCall>::wire =
    janus::wire_message<janus::detail::KeyedCall>();
