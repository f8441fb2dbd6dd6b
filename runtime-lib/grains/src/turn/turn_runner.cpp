// `follow_turn` is the centre of this file. It begins a turn, waits for its handler or hook, undoes
// it if the rules say so, and lets the part record the outcome.

#include "turn/turn_runner.hpp"

#include <fmt/format.h>

#include <janus/detail/message/timer.hpp>
#include <janus/detail/wire/wire_message.hpp>

#include "activation/incarnation.hpp"
#include "actor/cancellation.hpp"
#include "commit/grain_bugs.hpp"
#include "commit/outgoing_check.hpp"
#include "delivery/stored_message.hpp"
#include "message/call_chain.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "quarantine/quarantine.hpp"
#include "wire/required_fields.hpp"

namespace janus::detail {

namespace {

// InjectedAsk puts a message at the front of a grain's mailbox, as a request whose reply the
// runtime itself awaits. The grain then handles it like any other message.
class InjectedAsk {
public:
    // The grain must take the message before anything else looks at its mailbox.
    // The grain itself is the waiter, so that the reply is not held back for the commit. The
    // deadline of a post is never reached, so that the handler's own asks get their whole timeout.
    InjectedAsk(Cell& cell, TurnMessage message) : wants_reply_(message.wants_reply)
    {
        Envelope* const envelope = message.envelope.release();
        ReplySlot* const caller = message.caller;
        OwnedTrace trace =
            caller != nullptr ? continue_trace(*caller) : remove_trace_mark(*envelope);
        open_slot_for(*envelope);
        slot_->trace = std::move(trace);
        wait_with(*slot_, cell);
        if (caller != nullptr) {
            caller->owners.fetch_add(1, std::memory_order_relaxed);
            caller->maybe_executed.store(true, std::memory_order_relaxed);
            slot_->parent = caller;
            slot_->deadline = caller->deadline;
        } else {
            slot_->is_post = true;
            slot_->is_sender_stalled = message.is_sender_stalled;
            slot_->deadline = now_milliseconds(cell) + max_timer_delay.millis();
        }

        envelope->generation = cell.generation.load(std::memory_order_relaxed);
        envelope->ahead = nullptr;
        if (SimulationObserver* const sim_observer = cell.runtime->sim_observer()) {
            sim_observer->overtakes(*envelope);
        }
        put_first(cell, envelope);
    }

    InjectedAsk(InjectedAsk const&) = delete;
    InjectedAsk& operator=(InjectedAsk const&) = delete;
    ~InjectedAsk() { drop_owner(*slot_); }

    // Returns the outcome of a handler that has returned, which is the error `Unhandled` if no arm
    // has matched. Panics if a wanted reply is missing, or if that of a call cannot be stored.
    TurnOutcome outcome() const
    {
        AskError const* error = nullptr;
        void const* const value = slot_->has_reply() ? type_->inspect(*slot_, error) : nullptr;
        if (value == nullptr && error != nullptr) {
            return TurnOutcome::refused(*error);
        }
        if (!wants_reply_) {
            return {};
        }
        if (value == nullptr) {
            panic("P004",
                  fmt::format("the handler of {} must reply before it returns, because the "
                              "reply is stored with its changes; do not keep or forward the "
                              "`Reply`",
                              slot_->is_post ? "a `step.ask`"
                                             : "a call with a key or an `@atomic` arm"));
        }
        if (!slot_->is_post) {
            return TurnOutcome::replied(store_reply(value, *type_->content));
        }
        Option<Bytes> const reply = try_store_reply(value, *type_->content);
        return reply.is_some() ? TurnOutcome::replied(*reply)
                               : TurnOutcome::refused(message_too_large());
    }

private:
    // Does what `ActorRef::ask` does, for a message whose type is known only at run time.
    void open_slot_for(Envelope& message)
    {
        ReplyFieldFinder found;
        if (WireType const& type = message.operations->wire->type; wants_reply_ && type.show) {
            type.show(message.payload(), found);
        }
        bool const is_acknowledged = found.reply == nullptr;
        type_ = is_acknowledged ? type_ : found.reply_type;
        slot_ = type_->create();
        begin_sending(*slot_, is_acknowledged ? 2 : 3);
        slot_->is_asked = true;
        message.slot =
            reinterpret_cast<std::uintptr_t>(slot_) | (is_acknowledged ? acknowledgement_flag : 0);
        if (!is_acknowledged) {
            type_->put(found.reply, slot_);
        }
    }

    ReplyWireType const* type_ = &reply_wire_type<void>;
    ReplySlot* slot_ = nullptr;
    bool const wants_reply_;
};

// Notifies the attempt and the committer that the turn begins.
void enter_turn(GrainActivation& grain, GrainTurn const& turn)
{
    TurnRules const& rules = rules_of(turn.cause);
    Incarnation& incarnation = grain.incarnation();
    JANUS_ASSERT(grain.is_in_use() || !rules.needs_hooks);
    JANUS_ASSERT(!incarnation.committer().is_atomic());
    if (turn.attempt != nullptr) {
        JANUS_ASSERT(turn.attempt->verdict() != AttemptVerdict::quarantined);
        turn.attempt->begin();
    }
    if (rules.commit != TurnCommit::read_only) {
        incarnation.state().withdraw_promise();
        incarnation.committer().begin_turn(turn.cause);
        incarnation.scheduler().has_unstored_part_turn = true;
    }
    if (rules.commit == TurnCommit::atomic) {
        // Undoing the turn must not drop what another handler has done.
        JANUS_ASSERT(incarnation.scheduler().is_between_handlers());
        incarnation.committer().begin_atomic_turn();
    }
}

// Returns the error for the replies that the turn holds, if the turn must be undone.
Option<AskError> reason_to_undo(Runtime& runtime, TurnRules const& rules, TurnResult const& result)
{
    if (rules.commit != TurnCommit::atomic) {
        return none;
    }
    if (result.panic && !runtime.should_inject(bugs::keeps_panicked_segment)) {
        return AskError{AskError::ActorCrashed{}};
    }
    AskError const* const error = result.outcome.refusal();
    if (error == nullptr || rules.on_error == OnTurnError::keep) {
        return none;
    }
    bool const undoes = rules.on_error == OnTurnError::undo
                            ? !runtime.should_inject(bugs::keeps_refused_turn)
                            : error->is_refusal();
    return undoes ? Option<AskError>(*error) : none;
}

// Returns the part that decides the turn of this message, or null if the handler alone does.
TurnHolder* holder_of(GrainActivation& grain, GrainTurn const& turn, Envelope& message)
{
    GrainType const& type = grain.type();
    bool const is_held =
        turn.is_enlisted || (type.is_atomic != nullptr && type.is_atomic(type, message));
    return is_held ? grain.parts.find<TurnHolder>() : nullptr;
}

// An attempt includes the commit of its turn, and continues if it also covers the next post.
void end_attempt_of(GrainActivation& grain, GrainTurn const& turn)
{
    if (turn.attempt == nullptr || turn.attempt->covers(turn.number + 1)) {
        return;
    }
    if (rules_of(turn.cause).commit == TurnCommit::read_only) {
        *turn.attempt = {};
    } else {
        end_with_turn(grain, *turn.attempt);
    }
}

// Keeps or undoes the turn, and lets the part record the outcome.
void leave_turn(GrainActivation& grain, GrainTurn const& turn, TurnResult result,
                TurnHolder* holder)
{
    TurnRules const& rules = rules_of(turn.cause);
    Committer& committer = grain.incarnation().committer();
    JANUS_ASSERT(committer.is_atomic() == (rules.commit == TurnCommit::atomic));
    if (AskError const* const error = result.outcome.refusal(); holder && error) {
        if (!grain.runtime().should_inject(bugs::keeps_aborted_turn)) {
            committer.undo_turn(*error);
        }
    } else if (Option<AskError> const reason = reason_to_undo(grain.runtime(), rules, result)) {
        committer.undo_turn(*reason);
    }
    end_attempt_of(grain, turn);
    turn.record(std::move(result));
    if (holder != nullptr) {
        holder->end_turn();
    }
    if (rules.commit == TurnCommit::atomic) {
        committer.end_atomic_turn();
    } else if (rules.commit == TurnCommit::read_only) {
        committer.note_read(turn.cause);
    }
}

// The commit would be too late for this check, because a transaction may store the turn earlier.
// Without a caller, the reply is for the step of a workflow, which must wait instead of failing.
void verify_outgoing(GrainActivation& grain, TurnOutcome& outcome, bool has_caller,
                     bool is_for_browser)
{
    OutgoingCheck* const check = grain.incarnation().committer().outgoing_check();
    if (check == nullptr || outcome.refusal() != nullptr) [[likely]] {
        return;
    }
    Bytes const reply = outcome.reply() != nullptr ? *outcome.reply() : Bytes();
    check->add_reply(reply.view(), /*is_passed_on=*/!has_caller);
    check->verify();
    if (!is_for_browser && check->refuses_reply(reply.view())) {
        outcome = TurnOutcome::refused(unknown_field_error());
    }
}

// Suspends `follow_turn` until the grain resumes it.
struct NextPhase : std::suspend_always, OwnAwaiter {};

// The scheduler commits after this coroutine has returned, and then releases the turn's effects.
Behaviour follow_turn(GrainActivation& grain, GrainTurn turn)
{
    TurnRules const& rules = rules_of(turn.cause);
    // A reminder can fire inside another handler, while that waits in a `receive` of its own.
    bool& is_crash_uncounted = grain.incarnation().scheduler().is_crash_uncounted;
    bool const was_crash_uncounted = is_crash_uncounted;
    is_crash_uncounted |= rules.on_panic == OnTurnPanic::crash_uncounted || turn.is_from_client;
    enter_turn(grain, turn);

    TurnResult result;
    TurnHolder* holder = nullptr;
    if (TurnMessage* const message = std::get_if<TurnMessage>(&turn.code)) {
        JANUS_ASSERT(rules.on_panic != OnTurnPanic::contain); // a panic would end the `receive`
        bool const wants_reply = message->wants_reply;
        if ((holder = holder_of(grain, turn, *message->envelope)) != nullptr) {
            message->wants_reply = true; // an error in it undoes the turn
            holder->begin_handler(turn);
        }
        bool const has_caller = message->caller != nullptr;
        InjectedAsk const ask(grain.cell(), std::move(*message));
        co_await NextPhase{}; // until the handler has returned
        result.outcome = ask.outcome();
        if (!wants_reply && result.outcome.reply() != nullptr) {
            result.outcome = {};
        }
        verify_outgoing(grain, result.outcome, has_caller, turn.is_from_client);
    } else {
        co_await NextPhase{}; // until the grain runs this coroutine
        try {
            Task<> hook = std::get<Task<>>(std::move(turn.code));
            co_await hook;
        } catch (...) {
            result.panic = std::current_exception();
        }
    }
    if (result.panic && (rules.on_panic != OnTurnPanic::contain ||
                         was_cancelled_by_stop(grain.cell(), result.panic))) {
        std::rethrow_exception(result.panic);
    }

    if (holder != nullptr) {
        PolledTask<> deciding = holder->decide(turn, result);
        while (!deciding.poll()) {
            co_await NextPhase{}; // until the held grain is woken
        }
    }
    leave_turn(grain, turn, std::move(result), holder);
    is_crash_uncounted = was_crash_uncounted;
}

// `begin_turn` must not throw, so a turn that cannot begin fails in place of its hook.
Behaviour crash_in_turn(std::exception_ptr failure)
{
    std::rethrow_exception(failure);
    co_return;
}

WorkKind work_kind_of(TurnCause cause)
{
    switch (cause) {
    case TurnCause::post:
        return WorkKind::post;
    case TurnCause::returned:
        return WorkKind::returned_post;
    case TurnCause::reminder:
        return WorkKind::reminder;
    case TurnCause::segment:
        return WorkKind::segment;
    case TurnCause::view:
        return WorkKind::view;
    default:
        JANUS_ASSERT(cause == TurnCause::call);
        return WorkKind::keyed_call;
    }
}

} // namespace

Behaviour start_turn(GrainActivation& grain, GrainTurn turn)
{
    bool const is_message = std::holds_alternative<TurnMessage>(turn.code);
    Behaviour::Handle const running = follow_turn(grain, std::move(turn)).release();
    Behaviour owner(running);
    running.resume();
    if (running.done()) {
        return crash_in_turn(running.promise().failure);
    }
    if (!is_message) {
        return owner;
    }
    grain.incarnation().scheduler().finish_after_handler(std::move(owner));
    return {};
}

void run_read_only_turn(GrainActivation& grain, GrainTurn turn)
{
    JANUS_ASSERT(rules_of(turn.cause).commit == TurnCommit::read_only);
    run_to_end(start_turn(grain, std::move(turn)));
}

void begin_pause(GrainActivation& grain, TurnRepetition& repetition, Duration time)
{
    repetition.pause.emplace(grain.cell(), time);
    repetition.turns_begun = grain.incarnation().state().turns_begun;
    repetition.place = grain.incarnation().scheduler().taken_messages();
    absorb(grain.cell());
    for (Envelope const* next = grain.cell().queue; next != nullptr; next = next->next) {
        ++repetition.place;
    }
}

// A grain that has begun no turn during the pause may take no message until this one has run, for
// example because its outbox is full.
bool continue_pause(GrainContext const& grain, std::unique_ptr<TurnRepetition> const& repetition)
{
    if (!repetition || !repetition->pause->has_ended()) {
        return repetition != nullptr;
    }
    Incarnation& incarnation = activation_of(grain.cell()).incarnation();
    std::uint32_t const taken = incarnation.scheduler().taken_messages();
    std::uint32_t const begun = incarnation.state().turns_begun;
    if (grain.cell().queue == nullptr ||
        static_cast<std::int32_t>(taken - repetition->place) >= 0 ||
        std::exchange(repetition->turns_begun, begun) == begun) {
        return false;
    }
    repetition->pause.emplace(grain.cell(), milliseconds(1));
    return true;
}

AttemptVerdict ask_quarantine(GrainContext const& grain, Attempt& attempt, TurnWork const& work,
                              std::function<std::string()> const& describe)
{
    if (!attempt.is_empty()) {
        return attempt.verdict();
    }
    WorkKind const kind = work_kind_of(work.cause);
    std::optional<LedgerEntry::State> const listed = listed_state(grain, kind, work.name);
    // Callers may repeat a request at any rate, which must not cost a round of the ledger each
    // time.
    if ((kind == WorkKind::keyed_call || kind == WorkKind::view) &&
        listed == LedgerEntry::quarantined) {
        return AttemptVerdict::quarantined;
    }
    if ((work.due && is_recovered(grain, *work.due)) || (listed && !work.is_covered)) {
        attempt = Attempt(grain, {kind, std::string(work.name), describe(), work.first, work.last});
    }
    return attempt.verdict();
}

} // namespace janus::detail
