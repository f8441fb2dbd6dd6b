#pragma once
// TurnScheduler decides what an active grain does when it waits for a message. It consults the
// commits, the route, the parts, the mailbox and the idle timeout, in that order. Only the grain's
// turns use it.

#include <optional>

#include "activation/grain_activation.hpp"
#include "activation/idle_tracker.hpp"
#include "commit/committer.hpp"

namespace janus::detail {

/// Resumes a coroutine that will not wait again, and rethrows its exception.
void run_to_end(Behaviour coroutine);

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
