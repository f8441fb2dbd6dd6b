#pragma once
// PostAlarm activates an inactive grain whose outbox is not empty. It exists until an activation
// has succeeded, and backs off while activations fail. Only the turns of the grain's cell use it.

#include <optional>

#include "parts/posts/post_timing.hpp"
#include "seams/backoff.hpp"

namespace janus::detail {

class PostAlarm {
public:
    explicit PostAlarm(GrainContext const& grain) : grain_(grain) { back_off(); }

    /// Sets the alarm again, with a longer delay.
    void back_off() { countdown_.emplace(grain_.cell(), backoff_.next(grain_.runtime().random())); }
    /// Returns true once when the grain should be activated.
    bool take_activation_request()
    {
        bool const is_due = countdown_ && countdown_->has_ended();
        if (is_due) {
            countdown_.reset();
        }
        return is_due;
    }

private:
    // The minimum keeps a grain that crashes right after its activation from using a whole core.
    static constexpr Duration min_delay = milliseconds(50);
    static constexpr Duration max_delay = minutes(1);

    GrainContext const& grain_;
    RetryBackoff backoff_{min_delay, max_delay};
    std::optional<Countdown> countdown_;
};

} // namespace janus::detail
