#pragma once
// What an active grain does when it waits for a message: it commits, runs the turn of a part, takes
// the message, or is idle. Only the grain's turns use these classes.

#include <optional>

#include <janus/detail/message/timer.hpp>

#include "activation/grain_activation.hpp"
#include "actor/activation.hpp"
#include "commit/committer.hpp"
#include "commit/grain_context.hpp"

namespace janus::detail {

// IdleTracker decides what an active grain does when its mailbox is empty. The grain either waits,
// hibernates or is deactivated. Times are those of `GrainContext::now`. Only the grain's turns use
// it.
class IdleTracker {
public:
    /// Keeps the beginning of the idle time in `idle_since`, where other threads can read it.
    IdleTracker(GrainContext const& grain, std::atomic<Duration>& idle_since)
        : grain_(grain), idle_since_(idle_since)
    {}

    /// Starts the idle timeout when the grain has been activated.
    void start() { idle_since_.store(grain_.now(), std::memory_order_relaxed); }
    /// Continues the idle timeout of a grain that has hibernated.
    void resume(Duration timeout_at);
    /// Returns when the idle timeout expires, unless a message arrives before then.
    Duration timeout_at() const { return idle_since() + grain_.type().idle_timeout; }

    /// Reports that the grain is about to take a message.
    void begin_message() { has_taken_message_ = true; }
    /// Restarts the idle timeout if the grain has taken a message since the last call.
    void end_message();

    /// Returns true if the gaps between the last messages suggest that another will follow soon.
    bool is_in_regular_use() const { return grain_.now() < hibernates_at_; }

    /// Makes the grain deactivate once its mailbox is empty.
    void request_deactivation(DeactivationReason reason);
    bool is_deactivation_requested() const { return is_deactivation_requested_; }
    /// Returns true if the program or a supervisor is ending the grain, and cannot wait for a
    /// message.
    bool is_shutting_down() const { return is_shutting_down_; }
    /// Makes the grain deactivate before its next message, which then waits in the mailbox.
    void interrupt() { is_interrupted_ = true; }
    bool is_interrupted() const { return is_interrupted_; }
    /// Sets the reason for a deactivation that begins now, or that is in progress.
    void set_reason(DeactivationReason reason) { reason_ = reason; }
    DeactivationReason reason() const { return reason_; }

    /// Returns `sleep` if the grain, whose mailbox is empty, must be deactivated now.
    Activation::Step step_for_deactivation();
    /// Returns `hibernate` if the time for that has come. Otherwise it arms the timer that wakes
    /// the grain for the next decision.
    Activation::Step wait(bool may_hibernate);
    /// Returns true if the grain has been idle for this time. Otherwise it arms the timer for that.
    bool try_wait_out(Duration idle_time);
    /// Wakes a supervised grain after an idle timeout, to check that it is still supervised.
    void wait_supervised();
    /// Delays the next step `hibernate` by a second, because the grain cannot hibernate yet.
    void postpone_hibernation();

    /// MemoryGuard sets this. The grain's next idle moment resets it, and may deactivate the grain.
    bool is_memory_wanted = false;
    /// Is set once the grain has begun that deactivation.
    bool frees_memory = false;

private:
    Duration idle_since() const { return idle_since_.load(std::memory_order_relaxed); }
    bool has_reached(Duration time) const;
    void wake_by(Duration due);

    GrainContext const& grain_;
    std::atomic<Duration>& idle_since_;
    Timer timer_;
    Duration hibernates_at_; // applies only under memory pressure
    bool has_taken_message_ = false;
    bool is_deactivation_requested_ = false;
    bool is_shutting_down_ = false;
    bool is_interrupted_ = false;
    DeactivationReason reason_ = DeactivationReason::requested;
};

/// Resumes a coroutine that will not wait again, and rethrows its exception.
void run_to_end(Behaviour coroutine);

// TurnScheduler decides what an active grain does when it waits for a message. It consults the
// commits, the route, the parts, the mailbox and the idle timeout, in that order. Only the grain's
// turns use it.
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
    /// Does the same for an incarnation that runs none of the grain's code. It ends when the parts
    /// have nothing left to do, or as soon as that code is needed, which `is_wanted` may demand.
    Step step_for_maintenance(bool is_wanted);
    /// Implements `Activation::begin_turn`.
    Behaviour begin_turn() { return turn_owner_->begin_turn(); }
    /// Runs the rest of a turn once the handler of the next message has returned.
    void finish_after_handler(Behaviour turn);

    /// Counts the messages and requests that have been taken from the mailbox. It wraps around.
    std::uint32_t taken_messages() const { return taken_messages_; }
    void count_taken_message() { ++taken_messages_; }

    bool is_in_nursery() const;
    bool is_between_handlers() const;
    bool may_leave() const;
    /// Returns true if there is work that runs the grain's code, and so needs its hooks first.
    bool needs_hooks() const;

    bool is_crash_uncounted = false; ///< In the present turn; see OnTurnPanic.
    /// True from the start of a part's turn until the state is next known to be stored. The runtime
    /// or a client repeats such a turn if its result cannot be stored.
    bool has_unstored_part_turn = false;

private:
    void poll_parts(Moment moment);
    Step commit_and_consult(Moment moment);
    Step step_for_parts(Moment moment, bool is_committing);
    Step step_during_commit(Moment moment);
    Step step_to_request();
    bool has_drained();
    Step step_for_deactivation();
    Step step_to_next_message(bool may_hibernate);
    bool try_trim_state();
    bool awaits_only_messages() const;

    GrainActivation& grain_;
    GrainState& state_;
    Committer& committer_;
    IdleTracker& idle_;
    GrainPart* turn_owner_ = nullptr; // the part for which the step `begin_turn` was last returned
    Behaviour unfinished_turn_;
    std::uint32_t messages_ = 0;
    std::uint32_t taken_messages_ = 0;
    std::optional<std::uint32_t> taken_at_stop_; // `taken_messages_` at which a stopped grain ends
    bool has_had_turn_ = false;
};

} // namespace janus::detail
