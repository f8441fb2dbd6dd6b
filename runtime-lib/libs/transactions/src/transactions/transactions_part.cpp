// The part of a grain that takes part in transactions. HeldTurn decides one turn whose handler has
// returned, and TransactionsPart queues the requests of other grains and judges their conflicts.
// The numbered steps are those of docs/internals/transactions.md.

#include <algorithm>
#include <list>
#include <optional>

#include <fmt/format.h>

#include <janus/mailbox.hpp>

#include "activation/admission.hpp"
#include "activation/grain_host.hpp"
#include "activation/incarnation.hpp"
#include "activation/part_kind.hpp"
#include "commit/deferred_claim.hpp"
#include "delivery/grain_ids.hpp"
#include "delivery/stored_message.hpp"
#include "message/call_chain.hpp"
#include "message/effect_buffer.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/observation/request_trace.hpp"
#include "node/component.hpp"
#include "parts/keys/plain_calls.hpp"
#include "seams/backoff.hpp"
#include "store/hashes.hpp"
#include "store/view/columns.hpp"
#include "task/until.hpp"
#include "transactions/handover.hpp"
#include "transactions/request_shedding.hpp"
#include "transactions/transaction_bugs.hpp"
#include "transactions/unique_values.hpp"
#include "turn/turn_runner.hpp"
#include "wire/value_codec.hpp"

namespace janus::detail {

namespace {

// Each further grain is held for longer, and every grain checks the others for duplicates.
constexpr std::size_t max_transaction_grains = 64;
// The rest of a message between nodes is left for the names and numbers around the bytes.
constexpr std::size_t max_transaction_bytes = max_message_bytes - (std::size_t{1} << 20);
// A conflict of a guest looks like a state that the store refuses, but does not recur this often.
constexpr std::uint32_t max_refused_writes = 3;
// No conflict outlasts this many short pauses, so a participant is away and the pauses grow.
constexpr std::uint32_t max_short_pauses = 50;
// After a participant has refused a request, the hold limit lets it wait about as long as an ask.
constexpr std::uint32_t timeouts_after_overload = 3;
// The pauses have reached their full length after this many conflicts.
constexpr std::uint32_t min_repetitions_of_overload = 8;

bool has_unique_index(GrainType const& type)
{
    return type.exposed != nullptr && type.exposed->view.has_unique_index();
}

ColumnValues exposed_values(GrainActivation const& grain)
{
    ColumnValues values;
    grain.incarnation().state().object->expose(values);
    return values;
}

// The footprint of a whole list would only be estimated from its first elements.
bool is_too_large(TransactionRequest const& request)
{
    std::size_t bytes = footprint(request.initiator);
    for (HandedWrite const& write : request.writes.rows) {
        bytes += footprint(write);
    }
    for (EnlistedMessage const& message : request.messages) {
        bytes += footprint(message);
    }
    return bytes > max_transaction_bytes;
}

// This is what `time_left` returns for a send.
constexpr Duration no_deadline_left = days(1);

Duration time_of_caller(GrainContext const& grain, GrainTurn const& turn)
{
    ReplySlot const* const caller = std::get<TurnMessage>(turn.code).caller;
    return caller != nullptr ? time_left(*caller, grain.now()) : no_deadline_left;
}

// -- one turn, from the start of its handler to its verdict

class HeldTurn {
    using enum TransactionVerdict::Kind;

public:
    HeldTurn(GrainActivation& grain, TransactionRequest request, bool is_initiator)
        : grain_(grain), request_(std::move(request)), is_initiator_(is_initiator)
    {
        if (ReplySlot const* const slot = request_.writes.reply.reply_slot()) {
            hold_deadline_ = milliseconds(slot->deadline) - default_ask_timeout; // see `forward`
        }
    }

    TransactionRequest& request() { return request_; }
    bool is_initiator() const { return is_initiator_; }
    bool has_enlisted() const { return !enlisted_.is_empty(); }

    // One message beyond the limit is enough for the error, also in an endless loop.
    void enlist(GrainId const& receiver, Envelope& message)
    {
        if (std::cmp_less(enlisted_.len(), max_transaction_grains)) {
            enlisted_.push({receiver, store_post(message, nullptr, SIZE_MAX)});
        }
    }

    // Returns false if the turn can be kept and committed like any other.
    bool needs_hold(std::optional<ColumnValues> const& before)
    {
        if (before) {
            unique_values_ =
                new_unique_values(grain_.type().exposed->view, *before, exposed_values(grain_));
        }
        return has_enlisted() || !is_initiator_ || !unique_values_.empty();
    }

    // Steps 2 to 5. After `done`, `stored` is the write that is in the store, or else the turn's
    // own commit stores all rows.
    PolledTask<TransactionVerdict> run(GrainTurn& turn, TurnOutcome const& outcome)
    {
        if (Option<AskError> const error = add_enlisted()) {
            co_return {failed, *error};
        }
        // A request that may wait for long must leave its caller the time for the commit.
        std::int64_t const left_ms = time_of_caller(grain_, turn).millis();
        caller_deadline_ =
            grain_.now() + milliseconds(request_.timeouts == 0 ? left_ms : left_ms / 4 * 3);
        if (!unique_values_.empty()) {
            if (request_.writes.unique_field.is_empty()) {
                request_.writes.unique_field = String(
                    field_list(grain_.type().exposed->view.indexes[unique_values_[0].index]));
            }
            PolledTask<TransactionVerdict> checking = check_unique_values(grain_, unique_values_);
            TransactionVerdict verdict = co_await checking;
            if (verdict.kind != done) {
                co_return verdict;
            }
        }
        if (turn.attempt != nullptr && !request_.messages.is_empty()) {
            turn.attempt->admit_others(); // the other grains may need attempts on this node
        }
        // The part of a workflow changes its state while it prepares a write, so it has no preview.
        bool const is_workflow = grain_.incarnation().state().is_workflow;
        if (is_initiator_ && !request_.messages.is_empty() && (is_busy() || is_workflow)) {
            PolledTask<TransactionVerdict> collecting = collect_writes();
            TransactionVerdict verdict = co_await collecting;
            if (verdict.kind != done) {
                co_return verdict;
            }
        }
        // Another node may claim a guest's row first, which must not fail the turns that would
        // share this commit. A busy grain would be held too long, so that guest claims and repeats.
        bool const may_conflict =
            is_last() && grain_.owns_row() && !grain_.runtime().should_inject(bugs::merges_claim) &&
            std::ranges::any_of(std::as_const(request_.writes.rows), &HandedWrite::claims);
        if (may_conflict && is_busy()) {
            co_return {again};
        }
        if (is_last() && !may_conflict &&
            (request_.writes.unique_field.is_empty() || is_workflow)) {
            if (is_late()) {
                co_return {again, {AskError::Timeout{}}};
            }
            committer().add_guests(to_guests(request_.writes.rows));
            co_return {done};
        }
        PolledTask<TransactionVerdict> handing = hand_over(turn, outcome);
        TransactionVerdict verdict = co_await handing;
        co_return verdict;
    }

    std::optional<StoreWrite> stored;
    std::optional<SpanContext> span; // the parent of the next grain's span

private:
    Committer& committer() const { return grain_.incarnation().committer(); }
    bool is_last() const { return request_.messages.is_empty() && !request_.to_initiator; }
    bool is_busy() const { return grain_.has_unstored_turns() || grain_.cell().queue != nullptr; }
    Duration time_left() const { return *hold_deadline_ - grain_.now(); }
    // See `useful_time_of`.
    bool is_late() const
    {
        ReplySlot const* const slot = request_.writes.reply.reply_slot();
        return (slot != nullptr && slot->is_abandoned()) ||
               (hold_deadline_ && time_left() * 2 < hold_limit_of(request_));
    }

    // The grain's own messages precede those that it has received with the request.
    Option<AskError> add_enlisted()
    {
        if (!has_enlisted()) {
            return none;
        }
        std::vector<GrainId> chain{request_.initiator};
        for (HandedWrite const& write : std::as_const(request_.writes.rows)) {
            if (write.grain != request_.initiator) {
                chain.push_back(write.grain);
            }
        }
        if (!is_initiator_) {
            chain.push_back(id_of(grain_));
        }
        request_.messages = std::move(enlisted_) + request_.messages;
        for (EnlistedMessage const& next : std::as_const(request_.messages)) {
            if (std::ranges::count(chain, next.receiver) != 0) {
                std::string text;
                for (GrainId const& earlier : chain) {
                    text += text_of_id(grain_.host(), earlier) + " -> ";
                }
                text += text_of_id(grain_.host(), next.receiver);
                return AskError{AskError::Deadlock{String(text), {true}}};
            }
            chain.push_back(next.receiver);
        }
        if (chain.size() > max_transaction_grains) {
            return AskError{AskError::TransactionTooLarge{}};
        }
        return none;
    }

    // Sends the request to the next grain, or the writes back to the initiator. The deadline
    // outlasts the hold, so that a handler's own ask cannot time out while the verdict is wanted.
    AwaitedReply<TransactionVerdict> forward()
    {
        WithoutCommit const at_once;
        Duration const half = half_hold_of(request_);
        hold_deadline_ =
            hold_deadline_.value_or(std::min(grain_.now() + half, caller_deadline_) + half);
        TransactionRequest next = std::exchange(request_, {TurnHistory(request_)});
        request_.writes.reply = std::move(next.writes.reply);
        AwaitedReply<TransactionVerdict> reply(grain_.cell(), next.writes.reply,
                                               time_left() + default_ask_timeout);
        if (is_too_large(next)) {
            next.writes.reply.send(TransactionVerdict{failed, {AskError::TransactionTooLarge{}}});
            return reply;
        }
        if (next.messages.is_empty()) {
            reply.slot().maybe_executed = true;
            next.to_initiator.send(std::move(next.writes));
            return reply;
        }
        Address const receiver = find_by_id(grain_.host(), next.messages[0].receiver);
        if (receiver.cell == nullptr) {
            next.writes.reply.fail(AskError{AskError::Unhandled{}});
            return reply;
        }
        Envelope* const envelope = make_envelope<TransactionRequest>(std::move(next));
        envelope->slot = reinterpret_cast<std::uintptr_t>(share(reply.slot()).release());
        if (span) {
            set_sender_span(*envelope, *span);
        }
        post(receiver, envelope);
        return reply;
    }

    // Step 5. Only this coroutine can take the writes, so the initiator may undo at any time.
    PolledTask<TransactionVerdict> collect_writes()
    {
        grain_.runtime().get<TransactionMetrics>().events.increment("write_kept");
        AwaitedReply<HandedWrites> writes(grain_.cell(), request_.to_initiator, max_timer_delay);
        writes.let_finish();
        AwaitedReply<TransactionVerdict> reply = forward();
        Countdown const limit(grain_.cell(), time_left());
        auto const has_writes = [&] { return writes.result() && writes.result()->is_ok(); };
        co_await until(
            [&] { return has_writes() || reply.result() != nullptr || is_contended(grain_); },
            limit);
        if (!has_writes()) {
            co_return verdict_in(reply.result());
        }
        reply.let_finish();
        request_.writes = std::move(**writes.result());
        co_return {done};
    }

    // Steps 3 and 4. The last grain hands its write to the store itself if a unique index may
    // refuse it, because a merged commit could not be undone.
    PolledTask<TransactionVerdict> hand_over(GrainTurn& turn, TurnOutcome const& outcome)
    {
        Runtime& runtime = grain_.runtime();
        auto const is_settled = [&] { return !committer().is_committing(); };
        if (!runtime.should_inject(bugs::hands_over_early)) {
            co_await until(is_settled);
        }
        if (is_late()) {
            co_return {again, {AskError::Timeout{}}};
        }
        bool const stages = turn.stage && !runtime.should_inject(bugs::stores_key_after_commit);
        if (stages) {
            turn.stage(&outcome);
        }
        auto const handover = std::make_shared<Handover>();
        StoreWrite& write = handover->write = committer().preview_write();
        write.expect_etag += committer().is_committing() ? 1U : 0U; // only with a planted bug
        if (runtime.should_inject(bugs::omits_unchanged_write) && !is_last() &&
            !grain_.incarnation().state().has_changed(Moment::mid_turn)) {
            --write.expect_etag;
        } else if (!is_last()) {
            request_.writes.rows.push(to_handed_write(grain_, write));
        }
        PolledTask<CommitResult> attempt = start_attempt(handover);
        co_await until(is_settled);
        committer().await_write(std::move(attempt));
        co_await until(is_settled);
        if (handover->verdict.kind == done) {
            stored = std::move(write);
        } else if (stages) {
            turn.stage(nullptr);
        }
        co_return handover->verdict;
    }

    PolledTask<CommitResult> start_attempt(std::shared_ptr<Handover> const& handover)
    {
        if (is_last()) {
            handover->write.guests = to_guests(request_.writes.rows);
            return commit_group(grain_, handover, request_.writes.unique_field);
        }
        AwaitedReply<TransactionVerdict> reply = forward();
        return await_verdict(grain_, handover, std::move(reply), time_left());
    }

    GrainActivation& grain_;
    TransactionRequest request_; // without the message of this turn
    bool const is_initiator_;
    std::optional<Duration> hold_deadline_; // of all grains, from the first request on
    Duration caller_deadline_;
    List<EnlistedMessage> enlisted_;
    std::vector<UniqueValue> unique_values_;
};

// -- the part

// A cell with messages in its queue is not woken by new ones, so it must look for requests.
struct Hold {
    RetryBackoff backoff{milliseconds(1), milliseconds(50)};
    std::optional<Countdown> poll = {};
};

class TransactionsPart final : public TurnHolder, public Pooled {
    using enum TransactionVerdict::Kind;

public:
    explicit TransactionsPart(GrainActivation& grain) : grain_(grain) {}

    void enlist(GrainId const& receiver, Envelope& message) { turn_->enlist(receiver, message); }
    bool may_enlist() const { return turn_ && grain_.cell().cold_state->interrupted.empty(); }

    // -- the requests of other grains

    bool accept(Envelope& request, bool may_stay) override
    {
        if (may_stay && grain_.parts.need(PartNeed::to_reply)) {
            return false; // it keeps its place among the other messages
        }
        waiting_.push_back({std::move(*request_in(request))});
        return true;
    }

    void before_commit() override
    {
        if (!unique_columns_) { // the grain has hibernated
            note_unique_columns();
        }
        if (!grain_.incarnation().scheduler().is_between_handlers()) {
            return;
        }
        shedding_.poll(/*has_requests=*/!waiting_.empty());
        if (grain_.phase() == Phase::running && grain_.is_in_use()) {
            take_plain_call(grain_); // also passes a request at the front to `accept`
        }
        waiting_.remove_if([this](Waiting& next) {
            std::optional<TransactionVerdict> verdict = examine(next);
            if (verdict) {
                next.request.writes.reply.send(*std::move(verdict));
            }
            return verdict.has_value();
        });
    }

    // Step 1.
    Behaviour begin_turn() override
    {
        auto const next = std::ranges::find_if(waiting_, &Waiting::is_ready);
        Waiting chosen = std::move(*next);
        waiting_.erase(next);
        chosen.request.messages.remove(0);
        attempt_ = std::move(chosen.attempt);
        ReplySlot* const caller = chosen.request.writes.reply.reply_slot();
        turn_.emplace(grain_, std::move(chosen.request), false);
        return start_turn(grain_, {.cause = TurnCause::call,
                                   .code = TurnMessage{std::move(chosen.message), caller},
                                   .record = [](TurnResult) {},
                                   .attempt = &attempt_,
                                   .is_from_client = true, // it may be a client's or a post's
                                   .is_enlisted = true});
    }

    // -- the turns of `@atomic` and enlisted messages

    void begin_handler(GrainTurn const& turn) override
    {
        if (!turn.is_enlisted) {
            turn_.emplace(grain_, TransactionRequest{}, true);
        }
    }

    PolledTask<> decide(GrainTurn& turn, TurnResult& result) override
    {
        verdict_ = {done};
        bool const is_transaction = turn_->is_initiator() && turn_->has_enlisted();
        if (AskError const* const error = result.outcome.refusal()) {
            verdict_ = {refused, *error};
        } else if (turn_->needs_hold(unique_columns_)) {
            if (turn_->is_initiator()) {
                begin_request(turn);
            }
            Span span = begin_hold();
            PolledTask<TransactionVerdict> running = turn_->run(turn, result.outcome);
            co_await until([&] { return poll_hold(running); });
            verdict_ = final_verdict(running.take(), turn);
            // The verdict may rest on a state that another node has changed since it was read.
            if (verdict_.kind != done && !grain_.owns_row()) {
                grain_.deferred_claim->stage = DeferredClaim::Stage::pending;
                if (!grain_.runtime().should_inject(bugs::trusts_provisional_refusal)) {
                    grain_.deferred_claim->give_up();
                }
            }
            end_hold(result);
            if (verdict_.kind != done) {
                span.fail(verdict_.error.name().view());
            }
        }
        if (is_transaction) {
            constexpr std::array outcomes{"committed", "refused", "failed", "repeated"};
            metrics().attempts.increment(outcomes[verdict_.kind]);
        }
    }

    // The reply follows this turn's commit, or the earlier commits that its verdict relies on.
    void end_turn() override
    {
        turn_->request().writes.reply.send(std::move(verdict_));
        turn_.reset();
    }

    // -- the life of an incarnation

    void on_restore(StoreRow const&) override { note_unique_columns(); }

    void add_to_commit(Commit& commit) override
    {
        if (unique_columns_ && commit.row && !commit.is_preview) {
            GrainView const& view = grain_.type().exposed->view;
            ColumnValues const before = std::exchange(*unique_columns_, exposed_values(grain_));
            for (UniqueValue const& value : new_unique_values(view, before, *unique_columns_)) {
                panic("P004",
                      fmt::format("only an `@atomic` arm may give `{}` a new value, because "
                                  "that is `@unique` and the turn may have to be undone",
                                  field_list(view.indexes[value.index])));
            }
        }
    }

    // A write that was handed over stays in the CommitQueue, which the next incarnation waits for.
    std::optional<Duration> on_end(IncarnationEnd const& end) override
    {
        if (CommitQueue* const commits = grain_.commits();
            commits && hold_ && grain_.runtime().should_inject(bugs::ends_while_held)) {
            commits->stop_retrying(end.error);
        }
        if (turn_ && grain_.is_provisional()) {
            turn_->request().writes.reply.send(TransactionVerdict{});
        } else if (turn_) { // the transaction is not to blame if the node ends or gives the grain
                            // away
            bool const is_leaving =
                grain_.host().is_stopping() || holds<ExitReason::migrated>(end.reason);
            turn_->request().writes.reply.fail(is_leaving ? AskError{AskError::NoReply{}}
                                                          : end.error);
        }
        for (Waiting& next : std::exchange(waiting_, {})) {
            next.request.writes.reply.send(TransactionVerdict{});
        }
        leave_hold();
        turn_.reset();
        attempt_ = {};
        shedding_.reset();
        unique_columns_.reset();
        return std::nullopt;
    }

    bool needs(PartNeed what) const override
    {
        switch (what) {
        case PartNeed::turn:
            return std::ranges::any_of(waiting_, &Waiting::is_ready);
        case PartNeed::to_reply:
            return turn_ || std::ranges::any_of(waiting_, [](Waiting const& next) {
                       return !next.attempt.is_waiting();
                   });
        case PartNeed::to_stay_active:
        case PartNeed::cell:
            return !waiting_.empty();
        default:
            return false;
        }
    }

private:
    struct Waiting {
        TransactionRequest request;
        OwnedEnvelope message = {}; // the first of the request's, once it has been examined
        Attempt attempt = {};

        bool is_ready() const { return message != nullptr && !attempt.is_waiting(); }
    };

    TransactionMetrics& metrics() const { return grain_.runtime().get<TransactionMetrics>(); }

    void note_unique_columns()
    {
        if (has_unique_index(grain_.type())) {
            unique_columns_ = exposed_values(grain_);
        }
    }

    // Returns a verdict if the request's message must not run.
    std::optional<TransactionVerdict> examine(Waiting& next)
    {
        TransactionRequest const& request = next.request;
        GrainType const& type = grain_.type();
        ReplySlot const* const slot = request.writes.reply.reply_slot();
        if (type.persist != Persist::turn || type.has_session || type.part_code != nullptr ||
            request.messages.is_empty() || slot == nullptr) {
            return TransactionVerdict{failed, {AskError::TransactionNotSupported{}}};
        }
        // The writes of a request from before a lossy failover may rest on lost commits.
        if (slot->is_abandoned() || grain_.phase() != Phase::running ||
            (request.lossy_timeline != grain_.host().lossy_timeline() &&
             !grain_.runtime().should_inject(bugs::accepts_outdated_request))) {
            return TransactionVerdict{};
        }
        // A turn that ends late is undone, and would only make the next requests late too.
        bool const do_others_wait = grain_.cell().queue != nullptr || waiting_.size() > 1;
        if (useful_time_of(request, grain_.now()) <
            (do_others_wait ? shedding_.time_for_turn() : Duration())) {
            return TransactionVerdict{again, {AskError::Overloaded{}}};
        }
        StoredMessage const& message = request.messages[0].message;
        if (next.message == nullptr) {
            next.message =
                load_message(grain_.runtime(), message, protocols_of(*type.kind)).envelope;
        }
        if (next.message == nullptr) {
            return TransactionVerdict{again, {AskError::Unhandled{}}};
        }
        if (grain_.parts.any([&](GrainPart& part) { return part.refuses(*next.message, *slot); })) {
            return TransactionVerdict{failed, {AskError::MailboxFull{}}};
        }
        std::string const name = fmt::format("enlisted {:x}", checksum_of(message.bytes.view()));
        TurnWork const work{TurnCause::call, name,
                            request.has_lost_node ? std::optional(Timestamp()) : std::nullopt};
        auto const describe = [&] {
            return fmt::format("the enlisted message {} to", text_of_message(message));
        };
        if (ask_quarantine(grain_, next.attempt, work, describe) > AttemptVerdict::run) {
            return TransactionVerdict{failed, {AskError::ActorCrashed{}}};
        }
        return std::nullopt;
    }

    void begin_request(GrainTurn const& turn)
    {
        TurnHistory const history =
            turn.repetition ? turn.repetition->history
                            : TurnHistory{wall_time(grain_), grain_.runtime().random().next()};
        turn_->request() = {history, id_of(grain_), grain_.host().lossy_timeline()};
    }

    // Returns the span of the hold, which only the initiator has.
    Span begin_hold()
    {
        grain_.incarnation().state().withdraw_promise();
        absorb(grain_.cell());
        Span span;
        turn_->span = latest_span();
        if (turn_->span && turn_->is_initiator()) {
            span = grain_.runtime().spans->begin(*turn_->span, SpanKind::internal);
            span.set_name(fmt::format("transaction {}", shown_name(grain_.type().name)));
            span.set("janus.grain", grain_.text());
            span.set("janus.transaction.repetitions", std::int64_t{turn_->request().repetitions});
        }
        return span;
    }

    // Returns true once the turn has its verdict. The last grain usually has it at the first call.
    bool poll_hold(PolledTask<TransactionVerdict>& running)
    {
        Committer& committer = grain_.incarnation().committer();
        committer.collect();
        if (running.poll()) {
            return true;
        }
        if (!hold_) {
            hold_.emplace();
            metrics().held_grains.add(1);
        }
        if (grain_.runtime().should_inject(bugs::releases_effects_at_hold) ||
            grain_.runtime().should_inject(bugs::read_passes_held_grain)) {
            committer.effects().release();
        }
        turn_back_younger_requests();
        if (grain_.cell().queue != nullptr && (!hold_->poll || hold_->poll->has_ended())) {
            hold_->poll.emplace(grain_.cell(), hold_->backoff.next_without_jitter());
        }
        return false;
    }

    // This is wait-die (Rosenkrantz, Stearns and Lewis, 1978). A request waits only for a younger
    // transaction, so the waits form no cycle. It then passes the mailbox, because other grains are
    // held for it. That starves no message, because each further hold admits only older requests.
    void turn_back_younger_requests()
    {
        refuse_asks_if(grain_.cell(), TransactionVerdict{}.error, [this](Envelope& message) {
            bool const is_taken = request_in(message) != nullptr && accept(message, false);
            if (is_taken) { // only the empty envelope is refused
                end_probe_if_any(grain_.cell(), message);
                grain_.incarnation().scheduler().count_taken_message();
            }
            return is_taken;
        });
        WithoutCommit const at_once;
        waiting_.remove_if([this](Waiting& next) {
            if (next.request.is_older_than(turn_->request()) ||
                grain_.runtime().should_inject(bugs::every_request_waits)) {
                return false;
            }
            next.request.writes.reply.send(TransactionVerdict{});
            metrics().events.increment("conflict");
            return true;
        });
        waiting_.sort([](auto& a, auto& b) { return a.request.is_older_than(b.request); });
    }

    // Turns `again` into an error if repeating cannot help. A post waits for a version that can
    // read the enlisted message, as it would for one that can read the post itself.
    TransactionVerdict final_verdict(TransactionVerdict verdict, GrainTurn const& turn)
    {
        if (!turn_->is_initiator()) {
            return verdict;
        }
        Duration const time_left = time_of_caller(grain_, turn);
        bool const is_post = turn.cause == TurnCause::post;
        if (verdict.kind == failed && holds<AskError::MailboxFull>(verdict.error) && !is_post &&
            time_left == no_deadline_left) {
            return {again}; // a send waits until the participant's outbox has room
        }
        if (verdict.kind != again) {
            return verdict;
        }
        if (time_left != no_deadline_left && is_hopeless(verdict.error, time_left)) {
            // To call again is the same as to repeat the turn.
            std::get<TurnMessage>(turn.code).caller->maybe_executed = false;
            return {failed, {AskError::Overloaded{}}};
        }
        if (verdict.is_unstorable && ++turn_->request().refused_writes == max_refused_writes) {
            // After a race, the repetition finds the value that is taken. It has not, so two
            // grains of the transaction have set the same value.
            if (holds<AskError::UniqueViolation>(verdict.error)) {
                return {refused, verdict.error};
            }
            return {failed, is_post ? AskError{AskError::ActorCrashed{}}
                                    : AskError{AskError::StorageFailed{.is_permanent = {true}}}};
        }
        if (holds<AskError::Unhandled>(verdict.error) && !is_post) {
            return TransactionVerdict{failed, {AskError::TransactionNotSupported{}}};
        }
        return verdict;
    }

    // Returns whether the participants are so busy that no further attempt would end in time.
    bool is_hopeless(AskError const& cause, Duration time_left)
    {
        if (holds<AskError::Overloaded>(cause)) {
            return hold_limit_of(turn_->request()) >= time_left;
        }
        TurnHistory const& history = turn_->request();
        return holds<AskError::Restarting>(cause) &&
               history.repetitions >= min_repetitions_of_overload &&
               wall_time(grain_) - history.first_run > time_left;
    }

    void leave_hold()
    {
        if (hold_) {
            hold_.reset();
            metrics().held_grains.add(-1);
        }
    }

    void end_hold(TurnResult& result)
    {
        using Ending = TurnResult::Ending;
        leave_hold();
        if (verdict_.kind != done) {
            result.outcome = TurnOutcome::refused(verdict_.error);
            result.ending = verdict_.kind == refused ? Ending::decided : Ending::failed;
            if (verdict_.kind == again && turn_->is_initiator()) {
                result.ending = Ending::repeated;
                result.repetition = std::make_unique<TurnRepetition>();
                pause_before(*result.repetition);
                grain_.incarnation().scheduler().has_progressed = false;
            }
            return;
        }
        note_unique_columns();
        if (turn_->stored) {
            Incarnation& incarnation = grain_.incarnation();
            bool const is_in_nursery = incarnation.scheduler().is_in_nursery();
            incarnation.committer().confirm_write(*turn_->stored, is_in_nursery ? Moment::mid_turn
                                                                                : Moment::at_rest);
            if (!grain_.runtime().should_inject(bugs::stores_key_after_commit)) {
                result.ending = Ending::stored;
            }
        }
    }

    // The pause is random, so that two transactions do not meet again in the same way.
    void pause_before(TurnRepetition& repetition)
    {
        TurnHistory& next = repetition.history = turn_->request();
        next.timeouts += holds<AskError::Timeout>(verdict_.error) ? 1U : 0U;
        if (holds<AskError::Overloaded>(verdict_.error)) {
            next.timeouts = std::max(next.timeouts + 1, timeouts_after_overload);
        }
        next.has_lost_node |= holds<AskError::NodeLost>(verdict_.error);
        // Many old transactions would flood a busy grain with their repetitions.
        std::int64_t const age_ms = (wall_time(grain_) - next.first_run).millis();
        Duration const max =
            next.repetitions < max_short_pauses
                ? std::clamp(milliseconds(age_ms / 4), milliseconds(100), seconds(1))
                : seconds(1);
        auto const choices = static_cast<std::uint64_t>(
            exponential_delay(milliseconds(1), max, next.repetitions++).millis());
        auto const chosen = static_cast<std::int64_t>(grain_.runtime().random().next() % choices);
        begin_pause(grain_, repetition, milliseconds(1 + chosen));
    }

    GrainActivation& grain_;
    std::list<Waiting> waiting_;
    std::optional<HeldTurn> turn_;
    std::optional<Hold> hold_;
    TransactionVerdict verdict_; // of `turn_`, once `decide` has finished
    Attempt attempt_;            // of `turn_`, if another grain has enlisted it
    RequestShedding shedding_{grain_};
    // The exposed values as of the last write, if the type has a unique index.
    std::optional<ColumnValues> unique_columns_;
};

class TransactionsKind final : public PartKind {
public:
    GrainPart& ensure(GrainActivation& grain) const override
    {
        return grain.parts.ensure<TransactionsPart>(grain);
    }
    bool belongs_to(GrainType const& type) const override
    {
        return type.is_atomic != nullptr || has_unique_index(type);
    }
    void attach(Runtime& runtime) const override
    {
        runtime.slots.emplace<TransactionMetrics>(runtime.metrics.registry());
        runtime.slots.emplace<IndexWait>();
    }
    RequestRole role_of(Envelope const& request) const override
    {
        return request.operations == &payload_operations<TransactionRequest> ? RequestRole::call
                                                                             : RequestRole::none;
    }
    std::string name_of_call(Envelope& request) const override
    {
        auto const& messages = request_in(request)->messages;
        return messages.is_empty() ? std::string() : text_of_message(messages[0].message);
    }
    // An initiator that has kept its write would merge the claim into its commit.
    LateClaim late_claim_for(Envelope& message) const override
    {
        TransactionRequest const& request = *request_in(message);
        return request.to_initiator || request.has_lost_node ? LateClaim::refused
                                                             : LateClaim::needs_row;
    }
    std::optional<Timestamp> repeated_since(Envelope& request) const override
    {
        return request_in(request)->has_lost_node ? std::optional(Timestamp()) : std::nullopt;
    }
};

} // namespace

// -- the component and its entry points

// A grain type with `@atomic` arms refers to `is_atomic_message`, which makes the linker add this
// library to the programs that need it.
JANUS_COMPONENT(transactions)
{
    static constexpr TransactionsKind kind{};
    add_part_kind(kind);
}

bool is_atomic_message(GrainType const& type, Envelope& message)
{
    std::string_view const protocol = message.operations->type_name;
    std::string_view const name = message.operations->case_name(message.payload());
    return std::ranges::any_of(type.atomic_messages, [&](std::string_view listed) {
        return listed.size() == protocol.size() + (name.empty() ? 0 : name.size() + 1) &&
               listed.starts_with(protocol) && listed.ends_with(name);
    });
}

void add_to_transaction(GrainId const& receiver, Envelope* message)
{
    OwnedEnvelope const owned(message);
    ColdState const* const cold_state = current_cell().cold_state;
    auto* const part = cold_state != nullptr && cold_state->grain != nullptr
                           ? own_activation().parts.find<TransactionsPart>()
                           : nullptr;
    if (part == nullptr || !part->may_enlist()) {
        panic("P004", "only the handler of an `@atomic` or an enlisted message can `enlist`; from "
                      "a hook, a task or any other arm, `post` or `ask` to such an arm instead");
    }
    if (receiver.type.is_empty()) {
        panic("P004", "this `GrainRef` refers to no grain; assign a grain to it before `enlist`");
    }
    note_outgoing(*message);
    part->enlist(receiver, *message);
}

} // namespace janus::detail

janus::WireMessage const janus::type_info<janus::detail::TransactionRequest>::wire =
    janus::wire_message<janus::detail::TransactionRequest>();
