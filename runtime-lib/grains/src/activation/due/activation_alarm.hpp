#pragma once
// ActivationAlarm activates an inactive grain when one of its parts needs it. It exists until an
// activation has succeeded, and backs off while they fail. Only the turns of the grain's cell use
// it.

#include <algorithm>
#include <optional>

#include "activation/hibernation.hpp"
#include "commit/grain_context.hpp"
#include "message/countdown.hpp"
#include "seams/backoff.hpp"
#include <memory>

namespace janus::detail {

class ActivationAlarm {
public:
    explicit ActivationAlarm(GrainContext const& grain) : grain_(grain) {}
    /// Continues the alarm of a grain that had released its cell. Any thread may call it.
    ActivationAlarm(GrainContext const& grain, std::unique_ptr<PendingAlarm> kept)
        : grain_(grain), due_(milliseconds(kept->due)), resumed_from_(std::move(kept))
    {}
    /// Arms such an alarm in the grain's first turn, and does nothing afterwards.
    void resume()
    {
        if (resumed_from_) {
            Duration const time = due_;
            set(resumed_from_->fired ? Duration() : time - grain_.now());
            due_ = time; // rounding must not add up
        }
    }

    /// Makes the alarm fire after `delay`, but not during a backoff.
    void set(Duration delay)
    {
        delay = std::min(std::max(delay, backoff_end_ - grain_.now()), max_timer_delay);
        due_ = grain_.now() + delay + milliseconds(1); // `now` is rounded down
        resumed_from_.reset();
        countdown_.reset();
        if (delay > Duration()) {
            countdown_.emplace(grain_.cell(), delay);
        }
    }
    /// Reports that an incarnation has failed before it could do its work. Call `set` afterwards.
    void back_off() { backoff_end_ = grain_.now() + backoff_.next_without_jitter(); }
    bool is_backing_off() const { return grain_.now() < backoff_end_; }
    bool has_backed_off() const { return backoff_end_ != Duration(); }
    /// Returns when the alarm fires, as a time of `GrainContext::now`.
    Duration due() const { return due_; }
    bool has_fired() const { return !countdown_ || countdown_->has_ended(); }

private:
    GrainContext const& grain_;
    // A transient failure is retried soon, and a permanent one costs one log entry per minute.
    RetryBackoff backoff_{seconds(1), minutes(1)};
    Duration backoff_end_;
    std::optional<Countdown> countdown_;
    Duration due_;
    std::unique_ptr<PendingAlarm> resumed_from_; // see ResumeTimer
};

} // namespace janus::detail
