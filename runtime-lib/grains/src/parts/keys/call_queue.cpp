// CallQueue is independent of a call's protocol, which a PendingCall supplies. The file ends with
// the PendingCall and the PartKind for an `ask` with a key.

#include "parts/keys/call_queue.hpp"

#include <algorithm>
#include <list>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/wire/wire_message.hpp>

#include "activation/admission.hpp"
#include "activation/grain_activation.hpp"
#include "activation/grain_route.hpp"
#include "activation/incarnation.hpp"
#include "actor/cold_state.hpp"
#include "commit/deferred_claim.hpp"
#include "commit/grain_bugs.hpp"
#include "message/call_chain.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "parts/keys/keyed_ask.hpp"
#include "parts/keys/plain_calls.hpp"
#include "parts/keys/request_record.hpp"
#include "turn/turn_runner.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// Calls wait in the mailbox, where admission control sees them. They must leave it early only while
// a handler has a `receive` of its own, and this limit then takes the place of the mailbox's.
constexpr std::size_t max_waiting_calls = 10'000;
// Looking for expired replies before every commit would be wasted work.
constexpr Duration key_expiry_interval = seconds(1);

struct QueuedCall : CallTerms {
    std::unique_ptr<PendingCall> pending;
    Bytes record = {}; // of the request, once it is known to have a new key
    Attempt attempt = {};
    std::unique_ptr<TurnRepetition> repetition = {};
    std::function<void()> take_back_reply = {};
    std::optional<TurnOutcome> outcome = {}; // of a provisional turn
};

// Examines the first call before each commit, and offers a turn once that call is ready to run.
class CallQueue final : public GrainPart {
public:
    static constexpr int rank = part_rank::calls;

    explicit CallQueue(GrainActivation& grain) : grain_(grain) {}

    bool accept(Envelope& request, bool may_stay) override
    {
        if (!std::exchange(wants_call_, false) && may_stay) {
            return false;
        }
        add(static_cast<CallKind const*>(kind_for_request(request))->take_call(grain_, request));
        return true;
    }

    void add(std::unique_ptr<PendingCall> call)
    {
        // Calls that have timed out must not keep others out. The first call may be running.
        while (calls_.size() + parked_.size() >= max_waiting_calls && calls_.size() > 1 &&
               std::next(calls_.begin())->request->is_abandoned()) {
            calls_.erase(std::next(calls_.begin()));
        }
        CallTerms terms = call->terms();
        if (calls_.size() + parked_.size() >= max_waiting_calls && !terms.is_send) {
            call->fail(AskError{AskError::MailboxFull{}});
        } else if (terms.request != nullptr) {
            calls_.push_back({std::move(terms), std::move(call)});
        }
    }

    // A send cannot be refused, so it stays in the mailbox. The pauses of the calls wake the cell.
    bool hold_messages() override
    {
        Cell& cell = grain_.cell();
        return parked_.size() >= max_waiting_calls && cell.queue != nullptr && !is_ask(*cell.queue);
    }

    // Replies to calls until it finds one that the grain must handle. A call that was ready before
    // is examined again, because another turn may have come first.
    void before_commit() override
    {
        if (first_ == Progress::running && calls_.front().outcome && grain_.owns_row()) {
            reply_to_first(*std::move(calls_.front().outcome));
        }
        if (first_ == Progress::running) {
            return;
        }
        first_ = Progress::unexamined;
        if (grain_.phase() != Phase::running ||
            !grain_.incarnation().scheduler().is_between_handlers()) {
            return;
        }
        for (auto next = parked_.begin(), later = calls_.begin(); next != parked_.end();) {
            if (auto const call = next++; !call->attempt.is_waiting() &&
                                          !continue_pause(grain_, call->repetition) &&
                                          !follows_repeated_call(*call)) {
                calls_.splice(later, parked_, call);
            }
        }
        if (grain_.is_provisional()) {
            take_plain_call(grain_);
        }
        take_from_mailbox();
        // The purge wakes the cell of an idle grain whose replies have expired.
        if (grain_.now() >= next_expiry_) {
            expire_replies();
        }
        while (first_ != Progress::ready && !calls_.empty()) {
            if (Progress const progress = examine(calls_.front()); progress == Progress::ready) {
                first_ = progress;
            } else if (progress == Progress::parked) {
                parked_.splice(parked_.end(), calls_, calls_.begin());
            } else {
                calls_.pop_front();
            }
        }
    }

    // The call is admitted once more, so that `on_authorize` has seen exactly the state that the
    // handler finds. The first admission keeps a denial from postponing the idle timeout.
    Behaviour begin_turn() override
    {
        JANUS_ASSERT(first_ == Progress::ready);
        QueuedCall& call = calls_.front();
        if (!call.pending->try_admit()) {
            first_ = Progress::unexamined;
            calls_.pop_front();
            return no_turn();
        }
        first_ = Progress::running;
        JANUS_ASSERT(call.key.is_none() || stores_each_turn());
        return start_turn(
            grain_,
            {.cause = stores_each_turn() && call.is_atomic ? TurnCause::call : TurnCause::message,
             .code = TurnMessage{call.pending->take_message(), call.request},
             .record = [this](TurnResult end) { record(std::move(end)); },
             .attempt = &call.attempt,
             .is_from_client = call.is_exposed,
             .stage = [this](TurnOutcome const* outcome) { stage(outcome); },
             .repetition = std::move(call.repetition)});
    }

    // Setting the time costs the store a statement, which can only lower it. The purge does not
    // raise the time while the grain is active.
    void add_to_commit(Commit& commit) override
    {
        if (!commit.row) {
            return;
        }
        auto const* const field = state().hidden.find<ReplyState>();
        RowTime const time(field != nullptr ? field->next_expiry() : 0);
        if (!written_purge_at_.is_set() || time < written_purge_at_) {
            commit.row->purge_at = commit.row->purge_at.or_earlier(time);
            if (!commit.is_preview) {
                written_purge_at_ = time; // is not set without replies, as the row may be erased
            }
        }
    }

    void before_last_commit() override { expire_replies(); }

    // `Restarting` tells the callers whose handlers have not begun to repeat their calls.
    std::optional<Duration> on_end(IncarnationEnd const& end) override
    {
        bool const is_provisional = grain_.is_provisional();
        if (first_ == Progress::running && calls_.front().outcome &&
            (is_provisional ? holds<ExitReason::idle>(end.reason) : grain_.owns_row())) {
            reply_to_first(*std::move(calls_.front().outcome));
        } else if (is_provisional && !calls_.empty() && calls_.front().key.is_some()) {
            calls_.front().request->maybe_executed = false;
        }
        calls_.splice(calls_.end(), parked_);
        for (QueuedCall& call : std::exchange(calls_, {})) {
            bool const has_begun = std::exchange(first_, Progress::unexamined) == Progress::running;
            call.pending->fail(has_begun ? end.error : AskError{AskError::Restarting{}});
        }
        written_purge_at_ = {};
        return std::nullopt;
    }

    bool needs(PartNeed what) const override
    {
        switch (what) {
        case PartNeed::turn:
            return first_ == Progress::ready;
        case PartNeed::to_reply:
            return !calls_.empty();
        case PartNeed::to_stay_active:
            return !parked_.empty();
        case PartNeed::to_finish:
            // A client's call would not migrate with the mailbox, and might lose its order.
            return first_ == Progress::ready && calls_.front().is_exposed;
        case PartNeed::cell:
            return !calls_.empty() || !parked_.empty();
        default:
            return false;
        }
    }

private:
    enum class Progress : std::uint8_t { unexamined, parked, ready, running, ended };

    GrainState& state() const { return grain_.incarnation().state(); }
    ReplyState& replies() const { return state().ensure_field<ReplyState>(); }
    bool stores_each_turn() const { return grain_.type().persist == Persist::turn; }
    Timestamp wall_now() const
    {
        return Timestamp::from_milliseconds(wall_milliseconds(grain_.cell()));
    }
    static Behaviour no_turn() { co_return; }

    void expire_replies()
    {
        if (auto* const field = state().hidden.find<ReplyState>()) {
            std::int64_t const first = field->next_expiry();
            field->expire(wall_now());
            if (SimulationObserver* const sim_observer = grain_.runtime().sim_observer();
                sim_observer != nullptr && field->next_expiry() != first) {
                sim_observer->expires(grain_.cell(), "a call's key",
                                      Timestamp::from_milliseconds(first));
            }
        }
        next_expiry_ = grain_.now() + key_expiry_interval;
    }

    // Looking for a message passes the request at the front of the mailbox to `accept`.
    void take_from_mailbox()
    {
        Cell& cell = grain_.cell();
        // A migration can begin only while no exposed call is ready.
        if (std::exchange(has_just_run_, false) && grain_.route() != nullptr &&
            !grain_.route()->is_settled()) {
            return;
        }
        if (has_message(cell) && cell.cold_state->full_target.cell == nullptr &&
            !grain_.parts.need(PartNeed::to_reply)) {
            refuse_late_writes(grain_, grain_.has_unstored_turns());
            wants_call_ = true;
            has_message(cell);
            wants_call_ = false;
        }
    }

    // The calls of one client keep their order, because a later number would make an earlier stale.
    bool follows_repeated_call(QueuedCall const& call) const
    {
        return call.sequence != 0 && std::ranges::any_of(parked_, [&](QueuedCall const& other) {
                   return other.repetition && other.sequence < call.sequence &&
                          other.key == call.key;
               });
    }

    // A stored reply precedes the admission, so that a repeated "leave" does not become a denial.
    Progress examine(QueuedCall& call)
    {
        auto const refuse = [&](CallRefusal reason) {
            call.pending->refuse(reason);
            return Progress::ended;
        };
        if (follows_repeated_call(call)) {
            return Progress::parked;
        }
        if (call.only_reads) {
            call.key = none;
        }
        if (call.key.is_some() && !stores_each_turn()) {
            return refuse(CallRefusal::key_not_supported);
        }
        Envelope* const message = call.pending->load();
        if (std::optional<RecalledOutcome> outcome =
                call.key.is_some() ? recall_outcome(grain_, replies(), call, message)
                                   : std::nullopt) {
            call.pending->end_with(*std::move(outcome));
            return Progress::ended;
        }
        if (message == nullptr) {
            return refuse(CallRefusal::unreadable);
        }
        if (!call.pending->try_admit()) {
            return Progress::ended;
        }
        if (call.key.is_some() && call.record.is_empty()) {
            // `load` removes what the admission has filled in.
            call.record =
                Bytes(std::string_view(record_request(*call.pending->load(), *call.message)));
        }
        if (Option<AskError> const error = find_overload(call, *message)) {
            call.pending->fail(*error);
            return Progress::ended;
        }
        // A grain without space refuses new keys, because forgetting an old one could repeat its
        // call.
        if (call.key.is_some() && !replies().has_space_for(*call.key, wall_now())) {
            return refuse(CallRefusal::no_space);
        }
        AttemptVerdict const verdict = request_attempt(call);
        if (verdict > AttemptVerdict::run) {
            return refuse(CallRefusal::quarantined);
        }
        return verdict == AttemptVerdict::run ? Progress::ready : Progress::parked;
    }

    Option<AskError> find_overload(QueuedCall const& call, Envelope& message) const
    {
        if (call.request->is_abandoned()) {
            return AskError{AskError::Timeout{}};
        }
        if (!call.is_send && grain_.parts.any([&](GrainPart& part) {
                return part.refuses(message, *call.request);
            })) {
            return AskError{AskError::MailboxFull{}};
        }
        return none;
    }

    // A client may repeat a call whose first caller has ended together with the grain's process.
    AttemptVerdict request_attempt(QueuedCall& call)
    {
        if (call.key.is_none()) {
            return AttemptVerdict::run;
        }
        TurnWork work{TurnCause::call, call.key->text.view(), call.repeated_since};
        work.is_covered = post_served_by(call.request) != nullptr;
        std::string name;
        if (Option<String> const& caller = call.key->caller; caller.is_some()) {
            name = fmt::format("{}:{}{}/{}", caller->view().size(), caller->view(), work.name,
                               call.sequence);
            work.name = name;
        }
        return ask_quarantine(grain_, call.attempt, work, [&] {
            return fmt::format("the {} call {} to", call.is_exposed ? "exposed" : "keyed",
                               text_of_message(*call.message));
        });
    }

    StoredReply entry_for(QueuedCall const& call, TurnOutcome const& outcome) const
    {
        auto const expiry =
            Timestamp::from_milliseconds((wall_time(grain_) + call.retention).millis());
        return {call.record, call.sequence, expiry, outcome, call.client_digest};
    }

    // The eviction comes first, because a tombstone of the new reply could not be taken back.
    void stage(TurnOutcome const* outcome)
    {
        QueuedCall& call = calls_.front();
        if (call.key.is_some() && outcome != nullptr) {
            replies().evict_overflow(wall_now());
            call.take_back_reply = replies().set_tentatively(*call.key, entry_for(call, *outcome));
            warn_if_half_full();
        } else if (call.key.is_some()) {
            call.take_back_reply();
        }
    }

    // An error of the handler is stored too, because a late duplicate could otherwise succeed after
    // the caller was refused.
    void record(TurnResult result)
    {
        QueuedCall& call = calls_.front();
        first_ = Progress::unexamined;
        if (result.ending == TurnResult::Ending::repeated) {
            call.repetition = std::move(result.repetition);
            return parked_.splice(parked_.end(), calls_, calls_.begin());
        }
        if (call.key.is_some() && result.ending == TurnResult::Ending::decided) {
            // A key commits one turn, and its reply is a part of that commit.
            JANUS_ASSERT(grain_.incarnation().committer().is_atomic());
            JANUS_DEBUG_ASSERT(!replies().replies().contains(*call.key) ||
                               replies().replies().at(*call.key).sequence < call.sequence ||
                               grain_.runtime().has_planted_bug());
            call.pending->store(replies(), *call.key, entry_for(call, result.outcome));
            replies().evict_overflow(wall_now());
            warn_if_half_full();
        }
        if (grain_.owns_row() || grain_.runtime().should_inject(bugs::replies_before_claim)) {
            return reply_to_first(std::move(result.outcome));
        }
        // The reply waits here instead of among the effects, so that the message can still run
        // again.
        first_ = Progress::running;
        call.outcome = std::move(result.outcome);
        if (call.is_send && !call.is_atomic && call.outcome->refusal() != nullptr) {
            grain_.deferred_claim->give_up(); // the error of a `send` has other consequences
        }
    }

    void reply_to_first(TurnOutcome outcome)
    {
        first_ = Progress::unexamined;
        calls_.front().pending->reply(std::move(outcome));
        has_just_run_ = calls_.front().is_exposed;
        calls_.pop_front();
    }

    void warn_if_half_full()
    {
        if (replies().is_half_full() && !std::exchange(has_warned_, true)) {
            grain_.runtime().log().write(
                LogLevel::warning,
                fmt::format(
                    "{} has used half of its {} MiB for keys and their replies, and refuses new "
                    "keys once they are full. It keeps each key for {} s; shorten that with "
                    "`@idempotency(keep: …)` before the grain",
                    grain_.text(), max_program_reply_bytes >> 20,
                    grain_.type().key_retention.seconds()));
        }
    }

    GrainActivation& grain_;
    std::list<QueuedCall> calls_;
    std::list<QueuedCall> parked_; // these wait for their Attempt or pause, and hold up no others
    Duration next_expiry_;         // a time of `GrainContext::now`
    RowTime written_purge_at_;
    Progress first_ = Progress::unexamined; // of the first call
    bool wants_call_ = false;
    bool has_just_run_ = false;
    bool has_warned_ = false; // that half of the space for keys is used
};

} // namespace

void PendingCall::end_with(RecalledOutcome outcome)
{
    if (CallRefusal const* const refusal = std::get_if<CallRefusal>(&outcome)) {
        refuse(*refusal);
    } else {
        reply(std::get<TurnOutcome>(std::move(outcome)));
    }
}

// A key's reply is always more recent than its tombstone.
std::optional<RecalledOutcome> recall_outcome(GrainContext const& grain, ReplyState const& stored,
                                              CallTerms const& call, Envelope* message)
{
    Option<StoredReply> const known = stored.replies().get(*call.key);
    if (known.is_none()) {
        auto const now = Timestamp::from_milliseconds(wall_milliseconds(grain.cell()));
        CallHistory const history = stored.history_of(*call.key, call.sequence, call.age, now);
        if (history == CallHistory::is_new || grain.runtime().should_inject(call.ignores_key)) {
            return std::nullopt;
        }
        return history == CallHistory::has_run         ? CallRefusal::reply_not_stored
               : history == CallHistory::is_superseded ? CallRefusal::stale_sequence
                                                       : CallRefusal::forgotten;
    }
    if (known->sequence < call.sequence || grain.runtime().should_inject(call.ignores_key)) {
        return std::nullopt;
    }
    if (known->sequence > call.sequence) {
        return CallRefusal::stale_sequence;
    }
    bool const is_repetition =
        (!call.client_digest.is_empty() && call.client_digest == known->client_digest) ||
        is_same_request(known->request.view(), message, *call.message);
    auto const describe = [&] {
        return fmt::format("{} the key \"{}\"",
                           is_repetition ? "repeats its stored reply for"
                                         : "refuses with KeyReused",
                           call.key->text.view());
    };
    add_to_history(grain.cell(), describe, message);
    if (!is_repetition) {
        return CallRefusal::key_reused;
    }
    return known->outcome.is_some() ? RecalledOutcome(*known->outcome)
                                    : RecalledOutcome(CallRefusal::reply_not_stored);
}

void add_call(GrainActivation& grain, std::unique_ptr<PendingCall> call)
{
    grain.parts.ensure<CallQueue>(grain).add(std::move(call));
}

GrainPart& CallKind::ensure(GrainActivation& grain) const
{
    return grain.parts.ensure<CallQueue>(grain);
}

// -- The calls of `ask` with a key

namespace {

// Keys often come from clients, and a few huge ones must not fill a grain's space for replies.
constexpr std::size_t max_call_key_bytes = 256;

KeyedCall& keyed_call_in(Envelope& request)
{
    return *static_cast<KeyedCall*>(request.payload());
}

std::optional<Timestamp> repetition_start(KeyedCall const& call)
{
    return call.has_lost_node ? std::optional(Timestamp()) : std::nullopt;
}

class PendingKeyedCall final : public PendingCall {
public:
    PendingKeyedCall(GrainContext const& grain, KeyedCall call)
        : grain_(grain), call_(std::move(call))
    {}

    CallTerms terms() const override
    {
        return {.request = call_.reply.reply_slot(),
                .message = &call_.message,
                .key = CallKey{call_.key},
                .retention = grain_.type().key_retention,
                .repeated_since = repetition_start(call_),
                .ignores_key = bugs::ignores_call_key};
    }
    Envelope* load() override
    {
        if (loaded_.envelope == nullptr) {
            loaded_ =
                load_message(grain_.runtime(), call_.message, protocols_of(*grain_.type().kind));
        }
        return loaded_.envelope.get();
    }
    bool try_admit() override
    {
        if (call_.key.view().size() > max_call_key_bytes) {
            reject("KeyTooLong");
            return false;
        }
        return true;
    }
    OwnedEnvelope take_message() override { return std::move(loaded_.envelope); }
    void store(ReplyState& replies, CallKey const& key, StoredReply entry) override
    {
        if (AskError const* const error = entry.outcome->refusal();
            !error || !error->is_refusal()) {
            replies.set(key, std::move(entry));
        }
    }
    void reply(TurnOutcome outcome) override { call_.reply.send(std::move(outcome)); }
    void refuse(CallRefusal reason) override
    {
        if (reason == CallRefusal::unreadable) {
            grain_.runtime().warn(
                fmt::format("dead letter: a call with a key to {} fails, because {}", grain_.text(),
                            loaded_.reason));
            fail(AskError{AskError::Unhandled{}});
        } else if (reason == CallRefusal::no_space) {
            fail(AskError{AskError::Overloaded{}});
        } else if (reason == CallRefusal::quarantined) {
            fail(AskError{AskError::ActorCrashed{}});
        } else {
            reject(reason == CallRefusal::key_not_supported ? "KeyNotSupported" : "KeyReused");
        }
    }
    void fail(AskError const& error) override { call_.reply.fail(error); }

private:
    void reject(std::string_view name)
    {
        reply(TurnOutcome::refused(AskError{AskError::Failed{String(name)}}));
    }

    GrainContext const& grain_;
    KeyedCall call_;
    LoadedMessage loaded_;
};

class KeysKind final : public CallKind {
public:
    std::unique_ptr<PendingCall> take_call(GrainActivation& grain, Envelope& request) const override
    {
        return std::make_unique<PendingKeyedCall>(grain, std::move(keyed_call_in(request)));
    }
    void before_activation(GrainActivation& grain) const override
    {
        if (grain.deferred_claim != nullptr) {
            ensure(grain);
        }
    }
    void read_fields(StateReader& reader, GrainState& state) const override
    {
        Option<StoredReplies> stored;
        reader.read_hidden_field(StoredReplies::tag, stored);
        if (stored.is_some()) {
            state.ensure_field<ReplyState>() = ReplyState(*std::move(stored));
        }
    }
    bool is_needed_for(GrainState const& state, StoreRow const&) const override
    {
        auto const* const field = state.hidden.find<ReplyState>();
        return field != nullptr && field->has_calls();
    }
    RequestRole role_of(Envelope const& request) const override
    {
        return request.operations == &payload_operations<KeyedCall> ? RequestRole::call
                                                                    : RequestRole::none;
    }
    LateClaim late_claim_for(Envelope& request) const override
    {
        return keyed_call_in(request).has_lost_node ? LateClaim::refused : LateClaim::allowed;
    }
    std::optional<Timestamp> repeated_since(Envelope& request) const override
    {
        return repetition_start(keyed_call_in(request));
    }
    std::string name_of_call(Envelope& request) const override
    {
        return text_of_message(keyed_call_in(request).message);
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
