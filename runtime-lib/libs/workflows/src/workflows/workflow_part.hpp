#pragma once
// WorkflowPart decides when the segments and the effects of a workflow run, and when its grain may
// leave memory. Only the turns of the grain's cell use it.

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "activation/due_work.hpp"
#include "posts/durable_caller.hpp"
#include "quarantine/quarantine.hpp"
#include "workflows/effects.hpp"
#include "workflows/segment.hpp"
#include "workflows/workflow_instance.hpp"
#include "workflows/workflows.hpp"

namespace janus::detail {

class GrainActivation;

// EarlierMessages makes the timeout of a condition take its place in the mailbox, so that it
// neither overtakes a signal nor waits for later messages. Only the grain's turns use it.
class EarlierMessages {
public:
    /// Notes the messages that are waiting now.
    explicit EarlierMessages(GrainActivation& grain);

    /// Returns true once those messages, and the posts and calls in them, have had their turns.
    /// Call it between two turns, after the parts have been polled. It may take requests from the
    /// mailbox, in which case the cell is woken.
    bool try_finish();
    /// Returns true if they have left the mailbox. No further request may then be taken from it.
    bool are_taken() const;

private:
    GrainActivation& grain_;
    std::uint32_t const first_; // the value of `taken_messages` at the beginning
    std::uint32_t count_ = 0;
};

// ResultWaiters holds the requests for the result of a workflow that has not ended. Only the turns
// of the grain's cell use it.
class ResultWaiters {
public:
    explicit ResultWaiters(GrainContext const& grain) : grain_(grain) {}

    void add(ReplySlot& request);
    /// Returns true if any caller still wants its reply.
    bool has_callers() const;
    /// Replies to all requests. The workflow must have ended.
    void reply(WorkflowInstance const& workflow);
    /// Puts the requests back into the mailbox, from which they follow the grain to its next host.
    void ask_again();
    void fail(AskError const& error);

private:
    struct Drop {
        void operator()(ReplySlot* slot) const { drop_sender(*slot); }
    };
    using Request = std::unique_ptr<ReplySlot, Drop>;

    bool is_wanted(Request const& request) const;
    void remove_unwanted();

    GrainContext const& grain_;
    std::vector<Request> requests_;
};

/// What the part knows from the restoring of the state until the end of the incarnation.
struct ActiveWorkflow {
    explicit ActiveWorkflow(GrainActivation& grain) : instance(grain) {}

    WorkflowInstance instance;
    std::unique_ptr<Segment> segment;   ///< While the program's code runs.
    std::function<void()> assign_input; ///< From `Start` until the next commit.
    Attempt permission;                 ///< For a segment that may have ended a process.
    Attempt effect_permission;          ///< For such an effect, until its EffectAttempt exists.
    std::optional<Countdown> timer;
    std::int64_t timer_due_at = 0;
    StartupWait startup;
    bool is_awaited = false;   ///< A caller or a parent has asked for the result during the start.
    bool repeats_join = false; ///< The child may not know yet that it is awaited.
    std::optional<Countdown> quiet_time;           ///< Until the grain leaves memory.
    std::optional<EarlierMessages> before_timeout; ///< While a condition is past its deadline.
    bool times_out = false; ///< The probe that is about to run fails the step, or ends it.
    /// The workflow's code has been the last to run, and the commit has yet to follow.
    bool has_just_run = false;
    bool has_probed = false;         ///< This version of the condition has been tested.
    bool yields_to_messages = false; ///< No message has had its chance since the last segment.
    int segments_in_a_row = 0; ///< So many segments have run although `yields_to_messages` was set.
    /// The last incarnation may have ended because it could not store the next segment.
    bool is_recovering = false;
    bool has_progressed = false; ///< A segment or an attempt has begun in this incarnation.
};

class WorkflowPart final : public DurableCaller, public Pooled {
public:
    explicit WorkflowPart(GrainActivation& grain) : grain_(grain), waiters_(grain) {}

    ActiveWorkflow& active() { return *active_; }
    ResultWaiters& waiters() { return waiters_; }
    /// Lets an attempt that waits for a permit start. A caller of `Result` is the reason, because
    /// that caller may be an effect with a permit.
    void skip_queue_of_effects();
    /// Lets the workflow run on a starting node, because `main` may be waiting for it.
    void note_awaited();

    void on_restore(StoreRow const&) override;
    std::optional<Duration> on_end(IncarnationEnd const& end) override;
    void on_leave() override { attempt_.reset(); }

    void before_commit() override;
    bool extends_commit() override;
    Step next_step(bool is_committing) override;
    Behaviour begin_turn() override;
    void on_message_end() override;
    void add_to_commit(Commit& commit) override;
    bool accept(Envelope& request, bool) override;

    bool needs(PartNeed what) const override;

    bool accept_reply(PostNumber call, TurnOutcome const& outcome) override;
    bool accept_notice(StoredMessage const& notice) override;
    void on_receipt(PostNumber post, TurnOutcome const& outcome) override;
    bool has_ended() const override { return active_ && stored().has_ended(); }

private:
    StoredWorkflow const& stored() const { return active_->instance.stored(); }
    bool is_between_turns() const;
    bool waits_for_main() const { return active_->startup.is_waiting(); }
    bool may_progress() const;
    bool awaits_condition() const { return stored().awaits_condition(); }
    bool awaits_attempt() const;
    bool precedes_messages() const;
    bool has_only_own_changes() const;
    bool has_waiting_message() const;
    bool try_prepare_segment();
    bool try_get_permission();
    bool try_prepare_attempt();
    bool accept_verdict(Attempt& permission, std::string_view culprit);
    bool try_time_out();
    void collect_outcome();
    void set_timer();
    void leave_memory_if_quiet();
    void finish_segment(std::exception_ptr const& failure);

    GrainActivation& grain_;
    std::optional<ActiveWorkflow> active_;
    std::unique_ptr<EffectAttempt> attempt_;
    ResultWaiters waiters_;
    std::vector<WorkflowCommand> commands_;
};

} // namespace janus::detail
