#pragma once
// What an active grain does when it waits for a message: it commits, runs the turn of a part, takes
// the message, or is idle. Only the grain's turns use these classes.

#include <optional>

#include <janus/detail/message/timer.hpp>

#include "activation/grain_activation.hpp"
#include "commit/committer.hpp"

namespace janus::detail {

/// Knows how long a grain has been idle, and whether it has been asked to deactivate. Times are
/// those of `GrainContext::now`.
class IdleTracker {
public:
    /// How far the MemoryGuard's request to deactivate the grain has come. The states are ordered.
    enum class Eviction : std::uint8_t {
        none,
        requested, ///< The grain accepts or declines when it is next idle.
        begun      ///< The guard counts the deactivation until the incarnation ends.
    };

    /// Keeps the beginning of the idle time in `idle_since`, where other threads can read it.
    IdleTracker(GrainContext const& grain, std::atomic<Duration>& idle_since)
        : grain_(grain), idle_since_(idle_since)
    {}

    /// Starts the idle timeout when the grain has been activated.
    void start() { idle_since_.store(grain_.now(), std::memory_order_relaxed); }
    /// Continues the idle timeout of a grain that has hibernated.
    void resume(Duration timeout_at);
    /// Reports that the grain is about to take a message.
    void begin_message() { has_taken_message_ = true; }
    /// Restarts the idle timeout if the grain has taken a message since the last call.
    void end_message();
    /// Returns when the idle timeout expires, unless a message arrives before then.
    Duration timeout_at() const { return idle_since() + grain_.type().idle_timeout; }
    bool has_timed_out() const { return has_reached(timeout_at()); }
    /// Returns true if the gaps between the last messages suggest that another will follow soon.
    bool is_in_regular_use() const { return grain_.now() < hibernates_at_; }

    /// Returns `hibernate` if the time for that has come. Otherwise it arms the timer that wakes
    /// the grain for the next decision.
    Activation::Step wait(bool may_hibernate);
    /// Returns true if the grain has been idle for this time. Otherwise it arms the timer for that.
    bool try_wait_out(Duration idle_time);
    /// Wakes a supervised grain after an idle timeout, to check that it is still supervised.
    void wait_supervised();
    /// Delays the next step `hibernate` by a second, because the grain cannot hibernate yet.
    void postpone_hibernation();

    /// Makes the grain deactivate once its mailbox is empty.
    void request_deactivation(DeactivationReason reason);
    bool is_deactivation_requested() const { return request_ != Request::none; }
    /// Makes the grain deactivate before its next message, which then waits in the mailbox.
    void interrupt() { request_ = Request::before_next_message; }
    bool is_interrupted() const { return request_ == Request::before_next_message; }
    /// Returns true if the program or a supervisor is ending the grain, and cannot wait for a
    /// message.
    bool is_shutting_down() const { return is_shutting_down_; }
    /// Sets the reason for a deactivation that begins now, or that is in progress.
    void set_reason(DeactivationReason reason) { reason_ = reason; }
    DeactivationReason reason() const { return reason_; }

    Eviction eviction = Eviction::none;

private:
    // When the grain has been asked to deactivate, from the weakest request to the strongest.
    enum class Request : std::uint8_t { none, when_idle, before_next_message };

    Duration idle_since() const { return idle_since_.load(std::memory_order_relaxed); }
    bool has_reached(Duration time) const;
    void wake_by(Duration due);

    GrainContext const& grain_;
    std::atomic<Duration>& idle_since_;
    Timer timer_;
    Duration hibernates_at_; // applies only under memory pressure
    bool has_taken_message_ = false;
    Request request_ = Request::none;
    bool is_shutting_down_ = false;
    DeactivationReason reason_ = DeactivationReason::requested;
};

/// Resumes a coroutine that will not wait again, and rethrows its exception.
void run_to_end(Behaviour coroutine);

/// Chooses the next step of a grain. `between_messages` lists what it consults, in order.
class TurnScheduler {
public:
    using Step = Activation::Step;

    /// All arguments must outlive the scheduler.
    TurnScheduler(GrainActivation& grain, GrainState& state, Committer& committer,
                  IdleTracker& idle)
        : grain_(grain), state_(state), committer_(committer), idle_(idle)
    {}

    /// Commits the last turn, and returns what the grain does next.
    Step between_messages();
    /// Works like `between_messages` for an incarnation that runs none of the grain's code. It ends
    /// when the parts have nothing left to do, or as soon as that code is needed, which `is_wanted`
    /// may demand.
    Step step_for_maintenance(bool is_wanted);
    /// Implements `Activation::begin_turn`.
    Behaviour begin_turn() { return turn_owner_->begin_turn(); }
    /// Runs the rest of a turn once the handler of the next message has returned. While that rest
    /// is suspended, the grain is *held*: it does nothing else, and resumes the turn when woken.
    void finish_after_handler(Behaviour turn);

    /// Returns true while the grain has an open nursery, whose tasks may use its state.
    bool is_in_nursery() const;
    /// Returns true if the grain waits in its main `receive`, and not inside a handler.
    bool is_between_handlers() const;
    /// Returns true if no handler or notification must finish before a migration or deactivation.
    bool may_leave() const;
    /// Returns true if there is work that runs the grain's code, and so needs its hooks first.
    bool needs_hooks() const;

    /// Returns false if the message must stay in the mailbox until the grain's row has an owner.
    bool may_take(Envelope const& message) const;

    /// Counts the messages and requests that have been taken from the mailbox. It wraps around.
    std::uint32_t taken_messages() const { return taken_messages_; }
    void count_taken_message() { ++taken_messages_; }

    bool is_crash_uncounted = false; ///< In the present turn; see OnTurnPanic.
    /// True from the start of a part's turn until the state is next known to be stored. The runtime
    /// or a client repeats such a turn if its result cannot be stored.
    bool has_unstored_part_turn = false;
    /// Each turn sets this. A turn that the next incarnation would only repeat clears it again.
    bool has_progressed = false;

private:
    // A stage that returns no step leaves the decision to the next stage.
    using Decision = std::optional<Step>;

    bool try_finish_turn();
    Step step_while_held();
    void poll_parts(Moment moment);
    void commit_turn(Moment moment);
    Step step_while_provisional();
    Decision decide_before_messages();
    bool try_confirm_row();
    Decision decide_for_parts(Moment moment, bool is_committing);
    Decision decide_during_commit(Moment moment);
    Step step_to_next_message(bool may_hibernate);
    bool is_for_part(Envelope& message) const;
    Step step_to_request();
    void note_stop();
    bool has_drained() const;
    Step step_when_idle(bool may_hibernate);
    bool try_begin_eviction();
    Decision decide_deactivation();
    bool try_trim_state();
    bool awaits_only_messages() const;
    Step start_turn_of(GrainPart& part);
    Step deactivate(DeactivationReason reason);
    Step pause(Step step);

    GrainActivation& grain_;
    GrainState& state_;
    Committer& committer_;
    IdleTracker& idle_;
    GrainPart* turn_owner_ = nullptr; // the part for which the step `begin_turn` was last returned
    Behaviour unfinished_turn_;       // the turn of a part whose message the handler is running
    std::unique_ptr<PolledTask<>> confirming_; // see `confirm_row`
    std::uint32_t messages_ = 0;               // counts towards `turn_budget`
    std::uint32_t taken_messages_ = 0;
    std::optional<std::uint32_t> taken_at_stop_; // `taken_messages_` at which a stopped grain ends
};

} // namespace janus::detail
