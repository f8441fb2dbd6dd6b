// This file follows a turn: it begins, runs and waits, and ends. Its changes then become a Commit,
// which commit_queue.cpp takes to the store, and `collect` learns of the result.

#include "commit/committer.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include <janus/detail/grain/grain_traits.hpp>
#include <janus/values/panic.hpp>

#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "codec/encoded_fields.hpp"
#include "commit/deferred_claim.hpp"
#include "commit/grain_bugs.hpp"
#include "commit/grain_session.hpp"
#include "commit/outgoing_check.hpp"
#include "message/effect_buffer.hpp"
#include "message/observation/log.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "spans/span.hpp"
#include "store/purging.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

// Verifies that an undone state encodes as it did before the turn. It covers the stored fields, the
// session fields and the hidden fields that are not bookkeeping.
class UndoCheck {
public:
    static bool is_wanted([[maybe_unused]] GrainContext const& grain)
    {
#ifdef NDEBUG
        return grain.storage().state_observer != nullptr;
#else
        return true;
#endif
    }

    UndoCheck(GrainContext const& grain, GrainState& state) : grain_(grain), state_(state) {}

    void before_turn()
    {
        // A workflow's segment may share the commit of a step's outcome, and applies that outcome
        // again after an undo.
        bool const extends_commit = state_.hidden.any(
            [](HiddenField const& field) { return !field.is_bookkeeping() && field.is_changed(); });
        budget_bytes_ += budget_bytes_per_turn;
        if (budget_bytes_ > 0 && !extends_commit) {
            before_ = encode();
            budget_bytes_ -= std::ssize(*before_);
        }
    }

    // Reports a difference to the StateObserver, and aborts the process if there is no observer.
    void after_undo() const
    {
        bool const is_undo_exact =
            !before_ || without_archives(*before_) == without_archives(encode());
        StateObserver* const observer = grain_.storage().state_observer;
        JANUS_ASSERT(is_undo_exact || observer != nullptr);
        if (!is_undo_exact) {
            observer->on_inexact_undo(grain_);
        }
    }

    void after_turn() { before_.reset(); }

private:
    // Encoding a growing state before every turn would take quadratic time. A small state is always
    // checked, and a large one for as long as its budget lasts.
    static constexpr std::int64_t initial_budget_bytes = 4 << 20;
    static constexpr std::int64_t budget_bytes_per_turn = 1'024;

    static std::string without_archives(std::string_view record)
    {
        std::string rest;
        for (FieldCursor from(record); auto const field = from.next();) {
            if (!may_hold_archive(field->bytes)) {
                rest += field->bytes;
            }
        }
        return rest;
    }

    std::string encode() const
    {
        StateWriter writer;
        state_.object->encode(writer);
        state_.object->encode_session(writer);
        for (auto const& field : state_.hidden) {
            if (!field->is_bookkeeping()) {
                field->write(writer);
            }
        }
        return writer.take();
    }

    GrainContext const& grain_;
    GrainState& state_;
    std::optional<std::string> before_; // nothing if the present turn is not checked
    std::int64_t budget_bytes_ = initial_budget_bytes;
};

namespace {

[[noreturn]] void panic_at_partial_turn()
{
    panic("P004", "the handler of a post or of a call with a key cannot `ask`, `save()`, or "
                  "wait for an actor or a task after a `send`, once it has changed the state or "
                  "posted, because a retry would repeat that change; do the waiting first. The "
                  "same holds for an `@atomic` or enlisted arm");
}

// A state that cannot be encoded differs from every write.
template <class Test> bool differs_from_last_write(Test has_changed)
try {
    return has_changed();
} catch (EscapedError const&) {
    return true;
}

void complete_row_write(GrainContext const& grain, GrainState const& state, StoreWrite& write)
{
    write.key = row_of(grain);
    write.epoch = state.row.epoch;
    write.write_id = grain.runtime().random().next();
    write.stored_at = RowTime(wall_time(grain));
    // A machine with an old date must not make the grain expire.
    if (grain.type().expiry != Duration() && state.row.stored_at) {
        write.stored_at = std::max(write.stored_at, RowTime(*state.row.stored_at));
    }
    write.revision = state.stores_only_bookkeeping()
                         ? no_fields_revision
                         : std::max(grain.type().revision, state.newer_revision);
}

// Makes the first write of a provisional incarnation claim the row. That write must hold the turn,
// because the incarnation would otherwise become an ordinary one in the middle of its message.
void add_claim(GrainContext const& grain, GrainState const& state, StoreWrite& write)
{
    DeferredClaim* const claim = grain.deferred_claim;
    if (claim == nullptr || claim->stage != DeferredClaim::Stage::pending) [[likely]] {
        return;
    }
    if (state.turns_begun == 0 || grain.now() > claim->deadline) {
        claim->give_up();
    }
    write.claim = claim->row;
    claim->stage = DeferredClaim::Stage::sent;
}

// Setting the time costs the store a statement. The purge postpones only a row without obsolete
// data, so only the write that follows such a row needs to set the time.
void schedule_cleanup(GrainContext const& grain, GrainState& state, StoreWrite& write)
{
    StoredState const& contents = state.row.contents;
    if (!write.appends && !contents.is_small()) {
        state.row.snapshot_at = grain.now();
    }
    bool const needs_cleanup = !write.erase && (write.appends || contents.has_written_change() ||
                                                state.hidden.any(&HiddenField::needs_cleanup));
    if (!std::exchange(state.row.needs_cleanup, needs_cleanup) && needs_cleanup) {
        PurgePeriod const& period = grain.runtime().get<PurgePeriod>();
        write.purge_at =
            write.purge_at.or_earlier(RowTime(period.now() + period.cleanup_interval()));
    }
}

// The span lasts until the commit has reached all its destinations, so it includes the wait for an
// earlier commit and all retries.
void begin_commit_span(GrainContext const& grain, Commit& commit)
{
    std::optional<SpanContext> context = latest_span();
    if (!context || !context->is_sampled()) {
        return;
    }
    Span span = grain.runtime().spans->begin(*context, SpanKind::internal);
    span.set_name("commit " + std::string(shown_name(grain.type().name)));
    span.set("janus.grain", grain.text());
    if (commit.row) {
        span.set("janus.commit.size", std::ssize(commit.row->bytes));
    }
    commit.spans.push_back(std::move(span));
}

} // namespace

Committer::Committer(GrainContext const& grain, GrainState& state, GrainParts const& parts)
    : grain_(grain), state_(state), parts_(parts), session_(parts.find<GrainSession>())
{
    state.storage = &grain.storage();
    state.is_workflow = grain.type().part_code != nullptr;
    if (session_ != nullptr) {
        session_->attach(state);
    }
}

Committer::~Committer()
{
    if (atomic_effects_) {
        atomic_effects_->at_end.release(); // the tasks and timers have ended with the incarnation
    }
    if (tasks_) {
        tasks_->close(AskError{AskError::ActorCrashed{}});
    }
}

// Timers and tasks recognise an atomic turn by `effects_.atomic`, because they know no grains.
void Committer::assert_invariants() const
{
    JANUS_DEBUG_ASSERT(is_atomic() == (effects_.atomic != nullptr));
    JANUS_DEBUG_ASSERT(is_committing() == (queue_ != nullptr));
    JANUS_DEBUG_ASSERT(commit_state_ != CommitState::awaited_with_tasks || tasks_ != nullptr);
    JANUS_DEBUG_ASSERT(!is_save_requested_ || grain_.type().persist != Persist::never);
}

// -- A turn begins

void Committer::begin_turn(TurnCause cause, bool is_send)
{
    JANUS_DEBUG_ASSERT(!is_atomic() && rules_of(cause).commit != TurnCommit::read_only);
    turn_ = turn_state::Staged{cause, is_send};
}

void Committer::begin_atomic_turn()
{
    JANUS_ASSERT(std::holds_alternative<turn_state::Staged>(turn_));
    if (!atomic_effects_) {
        atomic_effects_ = std::make_unique<AtomicEffects>();
        if (UndoCheck::is_wanted(grain_)) {
            undo_check_ = std::make_unique<UndoCheck>(grain_, state_);
        }
    }
    state_.row.contents.prepare_roll_back(state_);
    if (undo_check_) {
        undo_check_->before_turn();
    }
    turn_ = turn_state::Atomic{cause()};
    effects_.atomic = atomic_effects_.get();
    if (tasks_) {
        tasks_->begin_atomic_turn();
    }
}

// The end of the inner message must commit, whatever the outer one waits for.
void Committer::begin_interleaved()
{
    if (commit_state_ == CommitState::awaited_with_tasks) {
        commit_state_ = CommitState::in_flight;
    }
}

// -- The turn runs

std::shared_ptr<TaskEffectQueue> const& Committer::task_effect_queue()
{
    if (!tasks_) {
        tasks_ = std::make_shared<TaskEffectQueue>(grain_.cell(), effects_);
        show_queue_to_tasks();
    }
    return tasks_;
}

void Committer::show_queue_to_tasks()
{
    if (tasks_ && queue_) {
        // A queue that has failed lives until the tasks have been ended.
        tasks_->follow_commits([known = std::weak_ptr(queue_)](EffectBuffer& effects) {
            if (auto const queue = known.lock()) {
                queue->add(effects);
            } else {
                effects.release();
            }
        });
    }
}

bool Committer::take_task_effects()
{
    return tasks_ && tasks_->move_to(effects_);
}

void Committer::note_values_seen()
{
    if (state_.unstored_values == UnstoredValues::unseen && !expiry_.is_due()) {
        state_.unstored_values = UnstoredValues::seen;
    }
}

bool Committer::is_commit_forbidden(Moment moment)
{
    return is_atomic() && (state_.is_erased() || state_.has_changed(moment));
}

void Committer::erase()
{
    state_.erase(grain_.type().persist != Persist::never);
    if (session_ != nullptr) {
        session_->on_erase();
    }
}

void Committer::request_save()
{
    is_save_requested_ = grain_.type().persist != Persist::never;
}

void Committer::save_now()
{
    if (grain_.cell().cold_state->has_crashed) {
        panic("P004", "`on_crash` cannot `save()`, because that would store half of the turn that "
                      "has crashed");
    }
    note_values_seen();
    request_save();
    if (!is_save_requested_) {
        return;
    }
    if (!is_atomic()) { // an undo must not drop what older tasks have sent
        take_task_effects();
    }
    if (outgoing_check_) [[unlikely]] {
        outgoing_check_->verify(is_handling_message());
    }
    if (try_commit(Moment::mid_turn, Save::all_changes)) {
        has_committed_mid_turn_ = true;
    }
}

// -- The turn waits in the middle of its handler

// Nothing happens while commits are in flight, because their end wakes the cell for another call.
void Committer::settle_wait(bool is_independent)
{
    assert_invariants();
    if (is_atomic()) {
        atomic_effects_->at_wait.release();
    }
    if (is_handling_message() || !effects_.empty()) {
        note_values_seen();
    }
    for (collect(); !is_committing(); collect()) {
        WaitAction const action = prepare_wait(is_independent);
        if (action == WaitAction::hold) {
            return;
        }
        if (outgoing_check_) [[unlikely]] {
            outgoing_check_->verify(action != WaitAction::release && is_handling_message());
        }
        Save const save = action == WaitAction::commit_all ? Save::all_changes : Save::erasure_only;
        bool const has_begun = action != WaitAction::release && try_commit(Moment::mid_turn, save);
        is_save_requested_ = false;
        if (!has_begun) {
            effects_.release();
            return;
        }
        has_committed_mid_turn_ = true;
    }
}

// Takes the effects of the tasks, and decides what must happen to all held effects.
Committer::WaitAction Committer::prepare_wait(bool is_independent)
{
    Persist const persist = grain_.type().persist;
    bool const has_task_effects = tasks_ && take_task_effects_at_wait();
    bool const must_save = is_save_requested_ || (persist == Persist::turn &&
                                                  (has_task_effects || effects_.holds_message()));
    if (persist == Persist::turn && !must_save) {
        return WaitAction::hold; // replies stay held until the message ends
    }
    // A commit for the held messages would also store this part of the turn.
    auto const has_changes = [&] {
        return (persist == Persist::turn &&
                (state_.is_erased() || state_.has_changed(Moment::mid_turn))) ||
               (session_ != nullptr && session_->has_unwritten_changes());
    };
    if (is_independent && !is_save_requested_ && !has_task_effects && !effects_.empty() &&
        differs_from_last_write(has_changes)) {
        return WaitAction::hold;
    }
    if (must_save) {
        return WaitAction::commit_all;
    }
    // The last wait of an incarnation must at least write an `erase`. A replica is written before
    // any effect leaves, whatever `@persist` says.
    bool const is_last_wait = grain_.phase() == Phase::stopping;
    bool const must_commit = session_ != nullptr ? is_last_wait || !effects_.empty()
                                                 : is_last_wait && persist != Persist::never;
    return must_commit ? WaitAction::commit_required : WaitAction::release;
}

// Returns whether the effects need a commit now. An atomic turn that has changed the state allows
// none, and may be waiting for an older task. That task cannot see the state, so it needs only the
// earlier commits, which are complete.
bool Committer::take_task_effects_at_wait()
{
    JANUS_ASSERT(!is_committing());
    if (tasks_->empty()) {
        return false;
    }
    if (!is_commit_forbidden(Moment::mid_turn)) {
        note_values_seen();
        return take_task_effects();
    }
    EffectBuffer of_older_tasks;
    of_older_tasks.receivers = effects_.receivers;
    tasks_->split(effects_, of_older_tasks);
    of_older_tasks.release();
    return false;
}

// -- The atomic turn is stored together with other rows

void Committer::add_guests(std::shared_ptr<std::vector<GuestWrite>> guests)
{
    JANUS_ASSERT(is_atomic() && !guests_);
    guests_ = std::move(guests);
}

// This follows `build_commit`, but leaves no trace.
StoreWrite Committer::preview_write()
{
    JANUS_ASSERT(std::holds_alternative<turn_state::Atomic>(turn_) && session_ == nullptr);
    note_values_seen();
    Commit commit{.row = state_.preview_write(grain_.type().revision), .is_preview = true};
    std::uint32_t const revision = commit.row->revision;
    complete_row_write(grain_, state_, *commit.row);
    commit.row->revision = revision;
    commit.row->expect_etag = state_.row.etag;
    if (expiry_.is_enabled()) {
        expiry_.add_to_commit(commit);
    }
    for (auto const& part : parts_) {
        part->add_to_commit(commit);
    }
    auto const before = std::pair(state_.row.snapshot_at, state_.row.needs_cleanup);
    schedule_cleanup(grain_, state_, *commit.row);
    std::tie(state_.row.snapshot_at, state_.row.needs_cleanup) = before;
    add_claim(grain_, state_, *commit.row);
    return *std::move(commit.row);
}

void Committer::await_write(PolledTask<CommitResult> write)
{
    open_queue(&grain_.storage().store());
    queue_->await(std::move(write));
}

// Building the same write again brings the state and the parts up to date. If its bytes differ, as
// after the purge has asked for a snapshot, no later change could be appended to the row.
void Committer::confirm_write(StoreWrite const& stored, Moment moment)
{
    JANUS_ASSERT(std::holds_alternative<turn_state::Atomic>(turn_) && !is_committing());
    if (stored.claim) {
        grain_.deferred_claim->stage = DeferredClaim::Stage::stored;
    }
    if (build_commit(moment, Save::all_changes, &stored).row->checksum != stored.checksum) {
        state_.row.contents.require_snapshot();
        state_.require_write();
    }
}

// -- The turn ends

void Committer::undo_turn(AskError const& reason)
{
    JANUS_ASSERT(std::holds_alternative<turn_state::Atomic>(turn_));
    // Only a grain that is written in C++ can keep a nursery open between its handlers.
    if (grain_.cell().cold_state->scopes != nullptr) {
        panic("P004", "a turn cannot be undone while the grain has an open nursery, whose tasks "
                      "may use the state; close each nursery before the next message");
    }
    atomic_effects_->at_end.drop(reason); // ends the turn's tasks
    atomic_effects_->at_wait.drop(reason);
    atomic_effects_->at_commit.drop(reason);
    if (differs_from_last_write([this] { return is_commit_forbidden(Moment::mid_turn); })) {
        state_.roll_back();
    }
    if (session_ != nullptr &&
        differs_from_last_write([this] { return session_->has_unwritten_changes(); })) {
        session_->roll_back();
    }
    if (undo_check_) {
        undo_check_->after_undo();
    }
    effects_.drop(reason);
    if (outgoing_check_) {
        outgoing_check_->clear();
    }
    if (tasks_) {
        tasks_->undo_atomic_turn(reason);
    }
    turn_ = turn_state::Undone{cause()};
}

void Committer::end_atomic_turn()
{
    JANUS_ASSERT(is_atomic());
    turn_ = turn_state::Decided{cause()};
    AtomicEffects& atomic = *std::exchange(effects_.atomic, nullptr);
    if (undo_check_) {
        undo_check_->after_turn();
    }
    atomic.at_wait.release();
    atomic.at_end.release();
    // These effects go first, because `merge` expects the effects without a number at the front.
    atomic.at_commit.append(effects_);
    effects_.append(atomic.at_commit);
}

void Committer::note_read(TurnCause cause)
{
    if (expiry_.is_enabled() && rules_of(cause).is_use && !expiry_.is_due()) {
        expiry_.note_use(session_);
    }
}

void Committer::begin_upkeep(Moment moment)
{
    if (!rules_of(cause()).is_use) {
        expiry_.begin_upkeep(moment);
    }
}

void Committer::end_message(Moment moment)
{
    assert_invariants();
    // A task in a nursery that keeps changing the state must not keep a message out of the
    // handler's own `receive` with one commit after another.
    if (commit_state_ == CommitState::awaited_with_tasks && moment == Moment::mid_turn &&
        effects_.empty()) [[unlikely]] {
        return;
    }
    finish_message();
    if (outgoing_check_) [[unlikely]] {
        outgoing_check_->end_message(moment);
    }
    if (grain_.type().persist != Persist::never || session_ != nullptr) {
        try_commit(moment, take_due_save(moment));
    }
    reset_turn(moment);
    // Without an owner, nothing would keep the messages of two turns in order.
    if (grain_.deferred_claim != nullptr && !grain_.owns_row() && !is_committing() &&
        effects_.holds_message() && !grain_.runtime().should_inject(bugs::sends_without_claim)) {
        grain_.deferred_claim->give_up();
    }
    // A new commit has taken the effects along. Otherwise they follow the earlier commits.
    if (is_committing() && !grain_.runtime().should_inject(bugs::sends_before_commit)) {
        queue_->add(effects_);
    } else {
        effects_.release();
    }
}

// Adds the effects of the tasks to the message, and lets the expiry and the parts see its end.
void Committer::finish_message()
{
    // During a commit, the effects of tasks stay in their bounded queue, unless the grain's own
    // effects would overtake them.
    if (tasks_ && (!has_unstored_turns() || !effects_.empty())) [[unlikely]] {
        take_task_effects();
    }
    if (is_handling_message() || !effects_.empty() || tasks_) {
        note_values_seen(); // a task may have got copies of them
    }
    if (is_atomic()) [[unlikely]] { // the message was interleaved with the atomic turn
        atomic_effects_->at_wait.release();
        if (session_ != nullptr && session_->has_unwritten_changes()) {
            panic_at_partial_turn(); // another message would see changes that may be undone
        }
    } else if (is_handling_message()) {
        if (expiry_.is_enabled() && rules_of(cause()).is_use) {
            expiry_.note_use(session_);
        }
        for (auto const& part : parts_) {
            part->on_message_end();
        }
    }
}

// Applies `@persist` at the end of a message.
Committer::Save Committer::take_due_save(Moment moment)
{
    Persist const persist = grain_.type().persist;
    if (persist == Persist::turn || state_.must_write()) {
        return Save::all_changes;
    }
    if (persist == Persist::interval &&
        grain_.storage().commits_every_turn.load(std::memory_order_relaxed)) {
        commits_every_turn_ = true;
        state_.withdraw_promise(); // it does not cover the changes of earlier turns
        return Save::all_changes;
    }
    if (interval_ && interval_->fired.load(std::memory_order_acquire)) {
        interval_.reset();
        state_.withdraw_promise();
        return Save::all_changes;
    }
    // Any code of the grain may have changed the state. After a message that is likely, and the
    // comparison is left to the end of the interval.
    if (persist == Persist::interval && !interval_ &&
        (is_handling_message() || state_.unstored_values == UnstoredValues::seen ||
         state_.has_changed(moment))) {
        interval_ = std::make_unique<PooledTimer>();
        arm(*interval_, grain_.cell(), (grain_.now() + grain_.type().persist_interval).millis());
    }
    return is_save_requested_ ? Save::all_changes : Save::erasure_only;
}

// Enters the states for the time after a message.
void Committer::reset_turn(Moment moment)
{
    if (is_committing()) {
        bool const is_awaited = tasks_ && has_unstored_turns() && moment == Moment::mid_turn;
        commit_state_ = is_awaited ? CommitState::awaited_with_tasks : CommitState::in_flight;
    }
    if (!is_atomic()) { // an atomic turn outlives an interleaved message, and keeps its cause
        turn_ = turn_state::None{};
    }
    if (moment == Moment::at_rest) {
        has_committed_mid_turn_ = false;
    }
    is_save_requested_ = false;
    effects_.ended_turn.reset();
    state_.withdraw_promise();
}

// -- The commit leaves, and its result returns

// Starts a commit, which takes the held effects along. Returns false if there is nothing to write.
bool Committer::try_commit(Moment moment, Save save)
{
    if (is_commit_forbidden(moment)) {
        panic_at_partial_turn();
    }
    Commit commit = build_commit(moment, save);
    if (!commit.row && commit.replicas.empty()) {
        return false;
    }
    if (commit.row) {
        add_claim(grain_, state_, *commit.row);
    }
    if (grain_.runtime().spans != nullptr) {
        begin_commit_span(grain_, commit);
    }
    commit.continues_turn = has_committed_mid_turn_;
    if (auto const* const turn = std::get_if<turn_state::Staged>(&turn_); turn && turn->is_send) {
        commit.send = message_number(grain_.cell());
    }
    if (!is_committing()) {
        open_queue(grain_.type().persist != Persist::never ? &grain_.storage().store() : nullptr);
    }
    if (SimulationObserver* const sim_observer = grain_.runtime().sim_observer();
        sim_observer != nullptr && commit.row) {
        sim_observer->writes(grain_.cell().cold_state->grain->grain_activation(),
                             commit.row->write_id);
    }
    queue_->add(std::move(commit), effects_);
    return true;
}

// Gathers the changes of the state, the expiry, the session and the parts. All of them assume from
// now on that the commit will succeed. `stored` is a preview of the write that has succeeded.
Commit Committer::build_commit(Moment moment, Save save, StoreWrite const* stored)
{
    bool const is_durable = grain_.type().persist != Persist::never;
    bool const includes_changes = save == Save::all_changes;
    StateObserver* const observer = grain_.storage().state_observer;
    if (observer != nullptr && state_.is_erased()) [[unlikely]] {
        observer->on_erase(grain_, state_.erased_fields());
    }
    bool const is_in_group = guests_ || stored != nullptr;
    Commit commit{is_in_group  ? state_.take_forced_write(moment)
                  : is_durable ? state_.take_write(moment, includes_changes)
                               : std::nullopt};
    if (commit.row) {
        complete_row_write(grain_, state_, *commit.row);
    }
    if (stored != nullptr) {
        commit.row->write_id = stored->write_id;
        commit.row->stored_at = stored->stored_at;
    } else if (guests_) {
        commit.row->guests = std::move(guests_);
    }
    if (expiry_.is_enabled()) {
        expiry_.add_to_commit(commit);
    }
    // The changes of an atomic turn wait for its end, because the turn may be undone or repeated.
    if (session_ != nullptr && !is_atomic()) {
        session_->add_changes(commit);
    }
    for (auto const& part : parts_) {
        part->add_to_commit(commit);
    }
    if (commit.row) {
        schedule_cleanup(grain_, state_, *commit.row);
        state_.row.stored_at =
            commit.stores_fields() ? commit.row->stored_at.timestamp() : Option<Timestamp>();
    }
    if (observer != nullptr) [[unlikely]] {
        observer->on_commit(grain_, state_, commit,
                            {.saves_fields = includes_changes, .has_effects = !effects_.empty()});
    }
    return commit;
}

void Committer::open_queue(Store* store)
{
    JANUS_DEBUG_ASSERT(!is_committing());
    queue_ = std::make_shared<CommitQueue>(grain_, store, state_.row.etag);
    commit_state_ = CommitState::in_flight;
    show_queue_to_tasks();
}

bool Committer::has_unstored_turns() const noexcept
{
    return is_committing() && queue_->state() != CommitQueue::State::stored;
}

void Committer::collect()
{
    if (!is_committing()) {
        return;
    }
    switch (queue_->state()) {
    case CommitQueue::State::open:
        return;
    case CommitQueue::State::stored: {
        CommitState const former = std::exchange(commit_state_, CommitState::settled);
        state_.row.etag = std::exchange(queue_, nullptr)->etag();
        if (grain_.deferred_claim != nullptr && !is_atomic()) { // see also `confirm_write`
            grain_.deferred_claim->stage = DeferredClaim::Stage::stored;
        }
        if (former == CommitState::awaited_with_tasks) {
            wake(grain_.cell()); // to commit what the tasks have done meanwhile
        }
        return;
    }
    case CommitQueue::State::failed:
        CommitQueue::Failure const& failure = queue_->failure();
        if (holds<AskError::Restarting>(failure.error)) {
            grain_.deferred_claim->give_up();
        }
        // A cause with a text is already in the log, so the crash needs no report of its own.
        if (failure.cause.text.empty()) {
            throw EscapedError(failure.error);
        }
        throw ReportedError(failure.error);
    }
}

// -- Outside of turns

void Committer::on_restore()
{
    if (state_.unknown.limits_changes() ||
        (session_ != nullptr && session_->unknown().limits_changes())) [[unlikely]] {
        ensure_outgoing_check();
    }
}

OutgoingCheck& Committer::ensure_outgoing_check()
{
    if (!outgoing_check_) {
        outgoing_check_ = std::make_unique<OutgoingCheck>(grain_, state_, session_, effects_);
    }
    return *outgoing_check_;
}

void Committer::end_activation()
{
    take_task_effects();
    if (effects_.empty()) {
        return;
    }
    if (outgoing_check_) [[unlikely]] {
        outgoing_check_->verify();
    }
    note_values_seen();
    bool const must_write = grain_.type().persist == Persist::turn &&
                            (state_.unstored_values == UnstoredValues::seen || state_.is_erased() ||
                             state_.has_changed(Moment::mid_turn));
    if (!must_write && !is_committing() && session_ == nullptr) {
        effects_.release();
    }
}

// The write keeps the row's write id, which tells whether a change of the session was committed.
void Committer::remove_change_log(StoreRow folded)
{
    Duration const max_age = grain_.runtime().get<PurgePeriod>().cleanup_interval();
    if (state_.row.snapshot_at && grain_.now() - *state_.row.snapshot_at < max_age) {
        return;
    }
    state_.row.contents.require_snapshot(); // folding renumbers the elements
    if (has_unstored_turns()) {
        return;
    }
    collect();
    if (folded.etag != state_.row.etag || folded.epoch != state_.row.epoch) {
        return;
    }
    Commit commit{StoreWrite{.key = row_of(grain_),
                             .epoch = folded.epoch,
                             .write_id = folded.write_id,
                             .stored_at = folded.stored_at,
                             .revision = folded.revision,
                             .next_reminder = folded.next_reminder,
                             .checksum = folded.checksum,
                             .bytes = std::move(folded.bytes),
                             .columns = std::move(folded.columns)}};
    EffectBuffer no_effects;
    open_queue(&grain_.storage().store());
    queue_->add(std::move(commit), no_effects);
}

void Committer::close(AskError const& reason)
{
    effects_.drop(reason);
    if (tasks_) {
        tasks_->close(reason);
    }
}

} // namespace janus::detail
