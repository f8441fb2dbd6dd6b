#pragma once
// ActivationTrials finds out whether a failed activation is the fault of this node or of the grain.
// The grain migrates to another member, which reports if it could activate it. That is a *trial*,
// and a grain that has passed one has *recovered*. docs/internals/reach.md gives the rules.
// A member has one object in its runtime's slots. It is thread-safe.

#include <deque>
#include <map>

#include "placement/placement.hpp"

namespace janus::detail {

class ActivationTrials {
public:
    /// The shortest time after which an activation that waits counts as failed. It is less than the
    /// default timeout of an ask, so that a probe which hangs fails no call.
    static constexpr Duration min_timeout = seconds(2);

    /// An activation that has failed on this node, or has been waiting for long.
    struct Failure {
        GrainContext const& grain;
        bool is_stored;
        StateVersion version;          ///< Of the grain's row.
        List<NodeId> const& failed_on; ///< The earlier members of the same trial.
        /// For how long the activation has been waiting, or nothing if it has ended.
        std::optional<Duration> waited;
    };

    /// Returns the member that should try the grain next, or 0 if its callers should get the error
    /// or the activation should keep waiting.
    NodeId on_failure(Placement& placement, Failure const& failure);
    /// Notes that this node has activated the grain.
    void on_success(GrainContext const& grain, bool is_stored);
    /// Notes that another member has activated a grain that this node has sent on a trial.
    void on_success_elsewhere(GrainContext const& grain);
    /// Forgets what is outdated, and asks for recovered grains. Call it with each heartbeat.
    void advance(Placement& placement);

    /// Returns a sentence without a subject that says what this node cannot do, or an empty string.
    std::string problem();
    /// Returns `problem` if another member is fit to do that work, and else an empty string.
    std::string readiness_problem(Placement& placement);

private:
    struct Trial {
        Duration failed_at;
        bool is_stored;
        std::optional<Duration> waited;
    };
    struct RecoveredGrain {
        std::string key;
        bool is_stored;
    };
    struct TypeRecord {
        GrainType const* type = nullptr;
        std::map<std::string, Trial> trials;  // by key; the recent ones that have not passed
        std::deque<RecoveredGrain> recovered; // since this node's last success, the oldest first
        // When the allowances for new and for stored grains will be full again.
        Duration refilled_at[2] = {};
        Duration first_proof_at, last_proof_at, next_probe_at;
        Duration time_elsewhere;       // of the last activation that had timed out on this node
        bool has_failed_again = false; // after `first_proof_at`, so the cause had not passed
        bool is_logged = false;

        bool is_failing() const;
        Duration timeout_for(Failure const& failure) const;
        bool try_begin_trial(Failure const& failure, bool is_target_fit, Duration now);
    };

    std::vector<GrainType const*> failing_types();

    Lock lock_;
    std::map<std::string_view, TypeRecord> records_; // by the name of the type
    std::atomic<bool> has_recovered_{false};         // spares the usual activation the lock
};

} // namespace janus::detail
