#pragma once
// StartupWait holds the recovered work of an active grain until `main` has set its variables; see
// node/startup.hpp. The quarantine holds only the work that is overdue. Only the grain's turns use
// it.

#include <optional>

#include "commit/grain_context.hpp"
#include "message/countdown.hpp"
#include "node/startup.hpp"
#include "quarantine/attempt.hpp"

namespace janus::detail {

class StartupWait {
public:
    /// Begins to wait if the work, which has existed since this wall time, must do so.
    void begin(GrainContext const& grain, Timestamp since)
    {
        if (is_recovered(grain, since)) {
            wait_if_held(grain);
        }
    }
    /// Ends the wait if `main` is ready. Call it whenever the grain is woken.
    void poll(GrainContext const& grain)
    {
        if (pause_ && pause_->has_ended()) {
            wait_if_held(grain);
        }
    }
    bool is_waiting() const { return pause_.has_value(); }

private:
    // Only the grains that a caller has activated poll, so they are few.
    static constexpr Duration poll_interval = milliseconds(50);

    void wait_if_held(GrainContext const& grain)
    {
        pause_.reset();
        if (poll_wait_for_main(grain.runtime())) {
            pause_.emplace(grain.cell(), poll_interval);
        }
    }

    std::optional<Countdown> pause_;
};

} // namespace janus::detail
