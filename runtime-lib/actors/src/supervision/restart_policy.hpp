#pragma once
// When a supervisor restarts a child, and when it gives up.

#include <cstdint>
#include <deque>
#include <string>

#include <janus/detail/supervision/child_spec.hpp>
#include <janus/detail/supervision/supervision_types.hpp>
#include <janus/seams.hpp>
#include <janus/values/errors/exit_reason.hpp>
#include <janus/values/time_values.hpp>

#include "message/node_directory.hpp"

namespace janus::detail {

// IntensityWindow counts the failures of children within the supervisor's period. The window is
// extended by the backoff delays inside it. Otherwise the backoff would spread the failures so far
// apart that a child that never works would be restarted forever. Times are in milliseconds.
class IntensityWindow {
public:
    explicit IntensityWindow(Intensity limit) : limit_(limit) {}

    // Records a failure, and returns true if it exceeds the limit.
    bool failed(std::int64_t now);
    // Records the delay before a restart.
    void delayed(std::int64_t now, std::int64_t delay);

private:
    // The window can grow, so entries cannot be dropped by age. Only the newest max_restarts + 1
    // failures, and the delays since the first of them, can affect the result and are kept.
    struct Delay {
        std::int64_t at;
        std::int64_t length;
    };

    std::int64_t window(std::int64_t now) const;

    Intensity limit_;
    std::deque<std::int64_t> failures_;
    std::deque<Delay> delays_;
};

// -- the exponential backoff of restarts, in milliseconds

// Returns the delay before the n-th consecutive restart, where n counts from 1.
std::int64_t restart_delay(Backoff const& backoff, std::int64_t n, Random& random);

// Returns how long a child must run before its count of consecutive restarts is reset.
std::int64_t reset_after(Backoff const& backoff, std::int64_t last_delay);

// -- the loss of a node

/// The time within which all members learn of an eviction, and report the exits that it causes.
inline constexpr Duration node_loss_spread = seconds(2);

/// Returns whether an actor ended because it ran on a lost node, was linked to an actor there, or
/// did not catch the failure of an ask to that node.
inline bool is_caused_by_node_loss(ExitReason const& reason)
{
    return reason == node_lost() || reason == ExitReason{ExitReason::error{String("NodeLost")}};
}

// NodeLosses groups the exits that the loss of one node causes, so that a supervisor counts them as
// one failure. It goes by time and not by node, because an exit that comes through a link or a
// failed ask does not say which node was lost.
class NodeLosses {
public:
    /// Returns the number of losses so far.
    std::uint64_t count() const noexcept { return count_; }

    /// Records that a lost node has ended a child, which was started when `count` returned
    /// `count_at_start`. Returns false if the exit belongs to the previous loss. That is never so
    /// for a child that was started after that loss, so a crash loop still reaches the limit.
    bool record_exit(std::uint64_t count_at_start, Duration now)
    {
        if (count_at_start < count_ && now - last_loss_at_ <= node_loss_spread) {
            return false;
        }
        ++count_;
        last_loss_at_ = now;
        return true;
    }

private:
    std::uint64_t count_ = 0;
    Duration last_loss_at_;
};

// -- the rules for the simulator
// The declared policies of a supervisor and its children, as plain values for the simulator's
// reference model. Times are in milliseconds.

struct ChildRules {
    std::string id;
    Restart restart = Restart::permanent;
    bool significant = false;
    bool is_pool = false;
    bool restarts_on_pledge = false;
    std::int64_t shutdown = 5'000; // milliseconds; 0 kills at once, and -1 waits forever
    std::int64_t start_timeout = 10'000;
};

ChildRules rules_of(ChildSpec const& spec);

struct SupervisorRules {
    Strategy strategy = Strategy::one_for_one;
    AutoShutdown auto_shutdown = AutoShutdown::never;
    std::int64_t max_restarts = 5;
    std::int64_t period = 30'000;
    std::int64_t base = 50;
    std::int64_t cap = 30'000;
    double jitter = 0.2;
    std::int64_t reset_after = 0; // 0 means max(10 s, twice the last delay)
};

} // namespace janus::detail
