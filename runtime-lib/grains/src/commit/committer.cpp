#include "commit/committer.hpp"

#include <algorithm>
#include <utility>

#include <janus/detail/grain/grain_traits.hpp>
#include <janus/values/panic.hpp>

#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "codec/encoded_fields.hpp"
#include "commit/grain_bugs.hpp"
#include "commit/grain_session.hpp"
#include "message/observation/actor_name.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "message/task_effects.hpp"
#include "spans/span_recorder.hpp"
#include "store/purge_period.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

[[noreturn]] void panic_at_partial_turn()
{
    panic("P004", "the handler of a post or of a call with a key cannot `ask`, `save()`, or "
                  "wait for an actor or a task after a `send`, once it has changed the state or "
                  "posted, because a retry would repeat that change; do the waiting first");
}

// A state that cannot be encoded differs from every write.
template <class Test> bool differs_from_last_write(Test has_changed)
try {
    return has_changed();
} catch (EscapedError const&) {
    return true;
}

} // namespace

Committer::Committer(GrainContext const& grain, GrainState& state, GrainParts const& parts)
    : grain_(grain), state_(state), parts_(parts), session_(parts.find<GrainSession>())
{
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
            auto const queue = known.lock();
            queue ? queue->add(effects) : effects.release();
        });
    }
}

bool Committer::take_task_effects()
{
    return tasks_ && tasks_->move_to(effects_);
}

// Returns whether the effects need a commit now. An atomic turn that has changed the state allows
// none, and may be waiting for an older task. That task cannot see the state, so it needs only the
// earlier commits, which are complete.
bool Committer::take_task_effects_at_wait()
{
    JANUS_ASSERT(!queue_);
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

void Committer::undo_turn(AskError const& reason)
{
    JANUS_ASSERT(is_atomic());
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
    if (tasks_) {
        tasks_->undo_atomic_turn(reason);
    }
}

void Committer::erase()
{
    state_.erase(grain_.type().persist != Persist::never);
    if (session_ != nullptr) {
        session_->on_erase();
    }
}

void Committer::close(AskError const& reason)
{
    effects_.drop(reason);
    if (tasks_) {
        tasks_->close(reason);
    }
}

void Committer::begin_atomic_turn()
{
    JANUS_ASSERT(!is_atomic());
    if (!atomic_effects_) {
        atomic_effects_ = std::make_unique<AtomicEffects>();
        undo_check_ = UndoCheck::make_if_wanted(grain_, state_);
    }
    state_.row.contents.prepare_roll_back(state_);
    if (undo_check_) {
        undo_check_->before_turn();
    }
    effects_.atomic = atomic_effects_.get();
    if (tasks_) {
        tasks_->begin_atomic_turn();
    }
}

void Committer::end_atomic_turn()
{
    AtomicEffects& atomic = *std::exchange(effects_.atomic, nullptr);
    if (undo_check_) {
        undo_check_->after_turn();
    }
    atomic.at_wait.release();
    atomic.at_end.release();
    // They go first, because `merge` expects the effects without a number at the front.
    atomic.at_commit.append(effects_);
    effects_.append(atomic.at_commit);
}

bool Committer::is_commit_forbidden(Moment moment)
{
    return is_atomic() && (state_.is_erased() || state_.has_changed(moment));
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
    if (is_save_requested_ && !is_atomic()) { // an undo must not drop what older tasks have sent
        take_task_effects();
    }
    if (is_save_requested_ && commit(Moment::mid_turn, true)) {
        has_committed_mid_turn_ = true;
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
    queue_ = std::make_shared<CommitQueue>(grain_, &grain_.storage().store(), state_.row.etag);
    show_queue_to_tasks();
    queue_->add(std::move(commit), no_effects);
}

void Committer::begin_turn(TurnCause cause, bool is_send)
{
    turn_ = {cause, is_send};
}

void Committer::note_read(TurnCause cause)
{
    if (expiry_.is_enabled() && rules_of(cause).is_use && !expiry_.is_due()) {
        expiry_.note_use(session_);
    }
}

void Committer::begin_upkeep(Moment moment)
{
    if (!rules_of(turn_.cause).is_use) {
        expiry_.begin_upkeep(moment);
    }
}

void Committer::end_message(Moment moment)
{
    // A task in a nursery that keeps changing the state must not keep a message out of the
    // handler's own `receive` with one commit after another.
    if (is_waiting_with_tasks_ && moment == Moment::mid_turn && effects_.empty()) [[unlikely]] {
        return;
    }
    // During a commit, the effects of tasks stay in their bounded queue, unless the grain's own
    // effects would overtake them.
    if (tasks_ && (!has_unstored_turns() || !effects_.empty())) [[unlikely]] {
        take_task_effects();
    }
    if (is_handling_message() || !effects_.empty() || tasks_) {
        note_values_seen(); // a task may have got copies of them
    }
    if (is_atomic()) [[unlikely]] {
        atomic_effects_->at_wait.release();
        if (session_ != nullptr && session_->has_unwritten_changes()) {
            panic_at_partial_turn(); // another message would see changes that may be undone
        }
    } else if (is_handling_message()) {
        if (expiry_.is_enabled() && rules_of(turn_.cause).is_use) {
            expiry_.note_use(session_);
        }
        for (auto const& part : parts_) {
            part->on_message_end();
        }
    }
    if (grain_.type().persist != Persist::never || session_ != nullptr) {
        commit(moment, take_due_save(moment));
    }
    is_waiting_with_tasks_ = tasks_ && has_unstored_turns() && moment == Moment::mid_turn;
    effects_.ended_turn.reset();
    state_.withdraw_promise();
    is_save_requested_ = false;
    turn_ = {};
    has_committed_mid_turn_ = has_committed_mid_turn_ && moment == Moment::mid_turn;
    if (queue_ && !grain_.runtime().should_inject(bugs::sends_before_commit)) {
        queue_->add(effects_);
    } else {
        effects_.release();
    }
}

// Returns whether a commit for the held messages would also store a part of the turn.
bool Committer::has_uncommitted_changes()
{
    return differs_from_last_write([this] {
        return (grain_.type().persist == Persist::turn &&
                (state_.is_erased() || state_.has_changed(Moment::mid_turn))) ||
               (session_ != nullptr && session_->has_unwritten_changes());
    });
}

void Committer::settle_wait(bool is_independent)
{
    if (is_atomic()) {
        atomic_effects_->at_wait.release();
    }
    if (is_handling_message() || !effects_.empty()) {
        note_values_seen();
    }
    Persist const persist = grain_.type().persist;
    for (collect(); !queue_; collect()) {
        bool const has_task_effects = tasks_ && take_task_effects_at_wait();
        bool const must_save =
            is_save_requested_ ||
            (persist == Persist::turn && (has_task_effects || effects_.holds_message()));
        if (persist == Persist::turn && !must_save) {
            return; // replies stay held until the message ends
        }
        if (is_independent && !is_save_requested_ && !has_task_effects && !effects_.empty() &&
            has_uncommitted_changes()) {
            return;
        }
        // The last wait of an incarnation must at least write an `erase`.
        bool const is_due = must_save || grain_.phase() == Phase::stopping;
        // A replica is written before any effect leaves, whatever `@persist` says.
        bool const may_commit =
            session_ != nullptr ? is_due || !effects_.empty() : is_due && persist != Persist::never;
        if (!may_commit || !commit(Moment::mid_turn, must_save)) {
            is_save_requested_ = false;
            effects_.release();
            return;
        }
        has_committed_mid_turn_ = true;
        is_save_requested_ = false;
    }
}

void Committer::end_activation()
{
    take_task_effects();
    if (effects_.empty()) {
        return;
    }
    note_values_seen();
    bool const must_write = grain_.type().persist == Persist::turn &&
                            (state_.unstored_values == UnstoredValues::seen || state_.is_erased() ||
                             state_.has_changed(Moment::mid_turn));
    if (!must_write && !queue_ && session_ == nullptr) {
        effects_.release();
    }
}

void Committer::note_values_seen()
{
    if (state_.unstored_values == UnstoredValues::unseen && !expiry_.is_due()) {
        state_.unstored_values = UnstoredValues::seen;
    }
}

void Committer::collect()
{
    if (!queue_) {
        return;
    }
    switch (queue_->state()) {
    case CommitQueue::State::open:
        return;
    case CommitQueue::State::stored:
        state_.row.etag = std::exchange(queue_, nullptr)->etag();
        if (std::exchange(is_waiting_with_tasks_, false)) {
            wake(grain_.cell()); // to commit what the tasks have done meanwhile
        }
        return;
    case CommitQueue::State::failed:
        // A cause with a text is already in the log, so the crash needs no report of its own.
        CommitQueue::Failure const& failure = queue_->failure();
        if (failure.cause.text.empty()) {
            throw EscapedError(failure.error);
        }
        throw ReportedError(failure.error);
    }
}

bool Committer::has_unstored_turns() const noexcept
{
    return queue_ && queue_->state() != CommitQueue::State::stored;
}

// Returns whether the changes so far must be stored at the end of this message.
bool Committer::take_due_save(Moment moment)
{
    Persist const persist = grain_.type().persist;
    if (persist == Persist::turn || state_.must_write()) {
        return true;
    }
    if (persist == Persist::interval &&
        grain_.storage().commits_every_turn.load(std::memory_order_relaxed)) {
        commits_every_turn_ = true;
        return true;
    }
    if (interval_ && interval_->fired.load(std::memory_order_acquire)) {
        interval_.reset();
        return true;
    }
    // Any code of the grain may have changed the state. After a message that is likely, and the
    // comparison is left to the end of the interval.
    if (persist == Persist::interval && !interval_ &&
        (is_handling_message() || state_.unstored_values == UnstoredValues::seen ||
         state_.has_changed(moment))) {
        interval_ = std::make_unique<PooledTimer>();
        arm(*interval_, grain_.cell(), (grain_.now() + grain_.type().persist_interval).millis());
    }
    return is_save_requested_;
}

// Returns whether a commit was started. The changes for replicas are always included.
bool Committer::commit(Moment moment, bool includes_changes)
{
    if (is_commit_forbidden(moment)) {
        panic_at_partial_turn();
    }
    bool const is_durable = grain_.type().persist != Persist::never;
    StateObserver* const observer = grain_.storage().state_observer;
    if (observer != nullptr && state_.is_erased()) [[unlikely]] {
        observer->on_erase(grain_, state_.erased_fields());
    }
    Commit commit{is_durable ? state_.take_write(moment, includes_changes) : std::nullopt};
    if (commit.row) {
        complete_row_write(*commit.row);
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
        schedule_cleanup(*commit.row);
        state_.row.stored_at =
            commit.stores_fields() ? commit.row->stored_at.timestamp() : Option<Timestamp>();
    }
    if (observer != nullptr) [[unlikely]] {
        observer->on_commit(grain_, state_, commit,
                            {.saves_fields = includes_changes, .has_effects = !effects_.empty()});
    }
    if (!commit.row && commit.replicas.empty()) {
        return false;
    }
    if (grain_.runtime().spans != nullptr) {
        begin_span(commit);
    }
    commit.continues_turn = has_committed_mid_turn_;
    if (turn_.is_send) {
        commit.send = message_number(grain_.cell());
    }
    if (!queue_) {
        Store* const store = is_durable ? &grain_.storage().store() : nullptr;
        queue_ = std::make_shared<CommitQueue>(grain_, store, state_.row.etag);
        show_queue_to_tasks();
    }
    if (SimulationObserver* const sim_observer = grain_.runtime().sim_observer();
        sim_observer != nullptr && commit.row) {
        sim_observer->writes(grain_.cell().cold_state->grain->grain_activation(),
                             commit.row->write_id);
    }
    queue_->add(std::move(commit), effects_);
    return true;
}

// The span lasts until the commit has reached all its destinations, so it includes the wait for an
// earlier commit and all retries.
void Committer::begin_span(Commit& commit) const
{
    std::optional<SpanContext> context = latest_span();
    if (!context || !context->is_sampled()) {
        return;
    }
    Span span = grain_.runtime().spans->begin(*context, SpanKind::internal);
    span.set_name("commit " + std::string(shown_name(grain_.type().name)));
    span.set("janus.grain", grain_.text());
    if (commit.row) {
        span.set("janus.commit.size", std::ssize(commit.row->bytes));
    }
    commit.spans.push_back(std::move(span));
}

void Committer::complete_row_write(StoreWrite& write)
{
    write.key = row_of(grain_);
    write.epoch = state_.row.epoch;
    write.write_id = grain_.runtime().random().next();
    write.stored_at = RowTime(wall_time(grain_));
    write.revision = state_.stores_only_bookkeeping()
                         ? no_fields_revision
                         : std::max(grain_.type().revision, state_.newer_revision);
}

// Setting the time costs the store a statement. The purge postpones only a row without obsolete
// data, so only the write that follows such a row needs to set the time.
void Committer::schedule_cleanup(StoreWrite& write)
{
    StoredState const& contents = state_.row.contents;
    if (!write.appends && !contents.is_small()) {
        state_.row.snapshot_at = grain_.now();
    }
    bool const needs_cleanup = !write.erase && (contents.has_written_change() ||
                                                state_.hidden.any(&HiddenField::needs_cleanup));
    if (!std::exchange(state_.row.needs_cleanup, needs_cleanup) && needs_cleanup) {
        PurgePeriod const& period = grain_.runtime().get<PurgePeriod>();
        write.purge_at =
            write.purge_at.or_earlier(RowTime(period.now() + period.cleanup_interval()));
    }
}

namespace {

std::string without_archives(std::string_view record)
{
    std::string rest;
    for (FieldCursor from(record); auto const field = from.next();) {
        if (!may_hold_archive(field->bytes)) {
            rest += field->bytes;
        }
    }
    return rest;
}

} // namespace

std::unique_ptr<UndoCheck> UndoCheck::make_if_wanted(GrainContext const& grain, GrainState& state)
{
#ifdef NDEBUG
    if (grain.storage().state_observer == nullptr) {
        return nullptr;
    }
#endif
    return std::make_unique<UndoCheck>(grain, state);
}

std::string UndoCheck::encode() const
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

void UndoCheck::before_turn()
{
    // A workflow's segment may share the commit of a step's outcome, and applies that outcome again
    // after an undo.
    bool const extends_commit = state_.hidden.any(
        [](HiddenField const& field) { return !field.is_bookkeeping() && field.is_changed(); });
    budget_bytes_ += budget_bytes_per_turn;
    if (budget_bytes_ > 0 && !extends_commit) {
        before_ = encode();
        budget_bytes_ -= std::ssize(*before_);
    }
}

void UndoCheck::after_undo() const
{
    bool const is_undo_exact = !before_ || without_archives(*before_) == without_archives(encode());
    StateObserver* const observer = grain_.storage().state_observer;
    JANUS_ASSERT(is_undo_exact || observer != nullptr);
    if (!is_undo_exact) {
        observer->on_inexact_undo(grain_);
    }
}

} // namespace janus::detail
