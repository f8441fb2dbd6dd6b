#pragma once
// StartupWait holds the stored work of a grain that a caller has activated on a starting node. The
// work of inactive grains needs no such wait, because a starting node does not scan for it. Only
// the grain's turns use it.

#include <optional>

#include "commit/grain_context.hpp"
#include "message/countdown.hpp"
#include "message/runtime.hpp"
#include "node/startup.hpp"

namespace janus::detail {

class StartupWait {
public:
    /// Begins to wait if the node is starting.
    void begin(GrainContext const& grain)
    {
        end();
        if (grain.runtime().is_starting) {
            pause_.emplace(grain.cell(), startup_poll_interval);
        }
    }
    /// Ends the wait if the node serves. Call it whenever the grain is woken.
    void poll(GrainContext const& grain)
    {
        if (pause_ && pause_->has_ended()) {
            begin(grain);
        }
    }
    /// Ends the wait, because `main` may need the work.
    void end() { pause_.reset(); }
    bool is_waiting() const { return pause_.has_value(); }

private:
    std::optional<Countdown> pause_;
};

} // namespace janus::detail
