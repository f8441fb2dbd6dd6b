#pragma once
// IdleTracker decides what an active grain does when its mailbox is empty. The grain either waits,
// hibernates or is deactivated. Times are those of `GrainContext::now`. Only the grain's turns use
// it.

#include <janus/detail/message/timer.hpp>

#include "actor/activation.hpp"
#include "commit/grain_context.hpp"

namespace janus::detail {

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

} // namespace janus::detail
