#pragma once
// Runs the effects of `step.run`, and bounds how many of them run at a time.

#include <atomic>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "commit/grain_context.hpp"
#include "message/effect_buffer.hpp"
#include "message/timer.hpp"
#include "quarantine/quarantine.hpp"
#include "seams/lock.hpp"
#include "spans/span.hpp"
#include "workflows/stored_workflow.hpp"

namespace janus::detail {

// EffectGate bounds the effects that the workflows of each type run at a time on one node. The
// others wait in the order of their arrival, before their attempts are counted. A running effect
// may be waiting for one of them, so the bound is raised while a queue does not move. Any thread
// may use the gate.
class EffectGate {
    struct Lane;

public:
    /// A place in the queue, and then the permission to run one effect until it is destroyed.
    class Permit {
    public:
        /// Wakes the grain if the permit is granted later.
        explicit Permit(GrainContext const& grain);
        Permit(Permit const&) = delete;
        Permit& operator=(Permit const&) = delete;
        ~Permit();

        bool is_granted() const { return is_granted_.load(); }
        /// Grants the permit beyond the bound, unless the gate is closed.
        void skip_queue();

    private:
        friend EffectGate;

        EffectGate& gate_;
        Cell& cell_;
        Lane* lane_ = nullptr;
        std::list<Permit*>::iterator place_; // valid until the permit is granted
        std::atomic<bool> is_granted_{false};
    };

    /// Grants no further permit, because the node is about to stop.
    void close();
    /// Returns the number of effects of all types that have a permit.
    std::size_t running_count();
    std::size_t waiting_count(GrainType const& type);

private:
    class Watch;

    // The effects of one type.
    struct Lane {
        std::list<Permit*> waiting;
        std::size_t running = 0;
        std::size_t extra_permits = 0; // raises the bound until the queue is empty
        bool has_moved = false;        // an effect has left the queue since the last inspection
        bool is_watched = false;
        Cell* watch = nullptr; // is set when the Watch first pauses
    };

    // The caller of these two holds the lock. It wakes the returned cells after releasing the lock.
    static void grant(Permit& permit);
    std::vector<Cell*> grant_free_permits(Lane& lane) const;

    Lock lock_; // guards the rest, and the lanes
    std::map<GrainType const*, Lane> lanes_;
    bool is_closed_ = false;
};

struct EffectProgress;

// An EffectAttempt is one attempt at `step.run`. It waits for a permit, then for the commit that
// counts it, and then runs the effect in a cell of its own. That cell is not a task of the grain,
// so it survives the crash of a handler, and its messages wait for no commit. Destroying the
// attempt kills the effect. Only the turns of the grain's cell use it.
class EffectAttempt : public Pooled {
public:
    /// Prepares the next attempt at the workflow's step. `permission` has the verdict `run`.
    EffectAttempt(GrainContext const& grain, StoredWorkflow const& workflow,
                  std::unique_ptr<StepEffect> effect, Attempt permission);
    ~EffectAttempt();

    /// Returns false once the workflow has no more use for this attempt.
    bool belongs_to(StoredWorkflow const& workflow) const;
    bool has_permit() const { return permit_.is_granted(); }
    /// Takes a permit beyond the bound of the gate.
    void skip_queue() { permit_.skip_queue(); }
    /// Reports that the commit which releases `effects` counts the attempt.
    void count_with(EffectBuffer& effects);
    bool is_counted() const { return progress_ != nullptr; }
    /// Reports that the row has been read, and counts the attempt.
    void confirm();
    /// Cancels the effect's token after the commit which releases `effects`. The attempt must be
    /// counted. Further calls do nothing.
    void announce_cancellation(EffectBuffer& effects);
    /// Starts the effect once that commit is stored, and returns its outcome once it has one.
    std::optional<StepOutcome> poll(StoredWorkflow const& workflow);

private:
    void start(StoredWorkflow const& workflow);

    GrainContext const& grain_;
    std::uint64_t const run_;
    std::int64_t const counter_;
    std::int64_t const number_;
    Attempt permission_; // is empty unless the last attempt was lost
    EffectGate::Permit permit_;
    std::unique_ptr<StepEffect> effect_; // until it starts
    std::shared_ptr<EffectProgress> progress_;
    Address runner_;
    std::optional<Countdown> timeout_;
    Span span_;
    bool is_cancellation_announced_ = false;
};

/// Reports that a request waits for the result of a workflow. If an effect has made the request,
/// the quarantine lets other effects run beside that effect. Any thread may call it.
void note_wait_for_workflow(ReplySlot const& request);

/// Returns the span of the workflow's `Start`, or nothing if there is none or tracing is off.
std::optional<SpanContext> trace_of_workflow(GrainContext const& grain,
                                             StoredWorkflow const& workflow);
/// Sets the name and the attributes of a span for the present step.
void describe_step(Span& span, GrainContext const& grain, StoredStep const& step);

} // namespace janus::detail
